#pragma once
// Reads a visit that a browser or a proxy has saved
// (http://www.softwareishard.com/blog/har-12-spec/).

#include <cstdint>
#include <filesystem>
#include <string>

#include "formats/text/file_error.hpp"
#include "programs/deployment/recorded/exchange.hpp"
#include "programs/deployment/recorded/recorded_request.hpp"

namespace lockstep::deployment {

constexpr std::uintmax_t largest_har_file = 256 << 20;

struct Visit {
  std::string origin{};   // of the application
  Exchanges exchanges{};  // with it, in the order in which they began
  UnsentRequests unsent{};
  std::size_t repeated_files = 0;  // requests for a static file that an earlier one stands for
};

/// Without an `origin`, the application is the one on this port of the local host, or else the site
/// that got most of the requests which change data. No error quotes the file.
FileResult<Visit> read_har(const std::filesystem::path& file, const std::string& origin,
                           std::uint16_t port);
/// The same for the bytes of a file in that directory.
FileResult<Visit> visit_in(std::string bytes, const std::filesystem::path& directory,
                           const std::string& origin, std::uint16_t port);

}  // namespace lockstep::deployment
