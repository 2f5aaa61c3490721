#include "formats/text/checksum.hpp"

#include <fmt/core.h>

#include <fstream>

#include "core/digest.hpp"

namespace lockstep {
namespace {

constexpr std::size_t checksum_block = std::size_t{1} << 16;

}  // namespace

std::string checksum_of(std::string_view content) {
  Digest digest;
  for (std::size_t at = 0; at < content.size(); at += checksum_block) {
    digest.fold(content.substr(at, checksum_block));
  }
  return fmt::format("{:016x}", digest.value());
}

std::string checksum_of_file(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  std::string block(checksum_block, '\0');
  Digest digest;
  while (in.read(block.data(), checksum_block).gcount() > 0) {
    digest.fold(std::string_view(block.data(), static_cast<std::size_t>(in.gcount())));
  }
  return in.eof() ? fmt::format("{:016x}", digest.value()) : std::string();
}

}  // namespace lockstep
