// ./dev installs the libraries that CMake looks for, and no others.
#include <gmock/gmock.h>

#include <regex>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

using Names = std::set<std::string>;

/// The libraries that the program uses: Debian's package, and the name in find_package.
const std::map<std::string, std::string> dependencies = {
    {"libboost-dev", "Boost"},       {"libcereal-dev", "cereal"},
    {"libcli11-dev", "CLI11"},       {"libexpected-dev", "tl-expected"},
    {"libfmt-dev", "fmt"},           {"liblua5.1-0-dev", "Lua51"},
    {"libprotobuf-dev", "Protobuf"}, {"libpugixml-dev", "pugixml"},
    {"libsimdjson-dev", "simdjson"}, {"libsqlite3-dev", "SQLite3"},
    {"libssl-dev", "OpenSSL"},       {"libtomlplusplus-dev", "tomlplusplus"},
    {"libyaml-cpp-dev", "yaml-cpp"}, {"nlohmann-json3-dev", "nlohmann_json"},
    {"zlib1g-dev", "ZLIB"},
};

std::string file(const std::string& path) {
  return read_file(std::string(LOCKSTEP_SOURCE_DIR) + "/" + path);
}

/// What the first group of `pattern` is, everywhere in `text`.
Names all_of(const std::string& text, const std::string& pattern) {
  const std::regex regex(pattern);
  Names names;
  for (std::sregex_iterator at(text.begin(), text.end(), regex), end; at != end; ++at) {
    names.insert((*at)[1].str());
  }
  return names;
}

TEST(Packages, DevInstallsTheseLibraries) {
  Names expected{"g++", "cmake", "ninja-build", "protobuf-compiler", "libmimalloc-dev"};
  expected.insert("libzydis-dev");
  expected.insert("tzdata");  // It is read at run time.
  // CMake finds these with find_path or find_library.
  expected.insert(
      {"libkainjow-mustache-dev", "libpg-query-dev", "libuchardet-dev", "libutf8proc-dev"});
  expected.insert("libnghttp2-dev");
  expected.insert("libbson-dev");
  expected.insert({"libbrotli-dev", "libzstd-dev"});
  expected.insert({"libboost-iostreams-dev", "libcctz-dev", "libpsl-dev", "libsqlitecpp-dev"});
  for (const auto& [debian, cmake] : dependencies) expected.insert(debian);
  EXPECT_EQ(all_of(file("tools/scripts/needs.sh"), R"(\n(\S+) *\| program)"), expected);
}

TEST(Packages, CMakeFindsTheseLibraries) {
  Names expected;
  for (const auto& [debian, cmake] : dependencies) expected.insert(cmake);
  EXPECT_EQ(all_of(file("CMakeLists.txt") + file("cmake/LockstepProto.cmake"),
                   R"(\nfind_package\((\S+))"),
            expected);
}

}  // namespace
}  // namespace lockstep::house
