#pragma once
// Sends one HTTP request from a simulated node to a real program.

#include <string>

#include "core/application_log.hpp"
#include "programs/deployment/deployment.hpp"
#include "programs/program.hpp"

namespace lockstep::deployment {

struct HttpCall {
  NodeId node{};
  std::uint16_t port = 0;
  std::string bytes{};
  Duration timeout{};
};

struct HttpAnswer {
  RequestResult result = RequestResult::unknown;
  std::string text{};
  bool was_served = false;  // It has a status below 500.
};

/// The bytes of the load's request, with its placeholders filled in.
std::string http_request_of(const Load& load, const Variables& values, std::uint16_t port);

/// A status below 400 has succeeded. One below 500 has failed, and so has a refused connection.
Task<HttpAnswer> send_http(Env& env, programs::Run& run, HttpCall call);

}  // namespace lockstep::deployment
