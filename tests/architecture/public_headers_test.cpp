// What other people's projects include: one namespace, macros of one name, and nothing private.
#include <gmock/gmock.h>

#include <iterator>
#include <regex>
#include <sstream>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

using testing::IsEmpty;
using Names = std::set<std::string>;

const std::string root = LOCKSTEP_SOURCE_DIR "/";

Names listed_headers() {
  std::istringstream list(read_file(root + "cmake/public_headers.txt"));
  return {std::istream_iterator<std::string>(list), {}};
}

/// The headers that are installed, by path.
const std::map<std::string, Source>& public_headers() {
  static const std::map<std::string, Source> all = [] {
    std::map<std::string, Source> found;
    for (const std::string& path : listed_headers()) {
      found.emplace(path, make_source(path, read_file(root + path)));
    }
    return found;
  }();
  return all;
}

TEST(PublicHeaders, LeadToNothingPrivate) {
  const std::regex include("(?:^|\n)#include \"([^\"]+)\"");
  std::vector<std::string> found;
  for (const auto& [path, source] : public_headers()) {
    for (std::sregex_iterator at(source.text.begin(), source.text.end(), include), end; at != end;
         ++at) {
      const std::string name = (*at)[1].str();
      const bool is_listed =
          public_headers().contains(name) || public_headers().contains("include/" + name);
      if (!is_listed && name != "lockstep/version.hpp") found.push_back(path + ": " + name);
    }
  }
  EXPECT_THAT(found, IsEmpty());
}

TEST(PublicHeaders, HaveOneNamespaceAndMacrosOfItsName) {
  const std::regex space("(?:^|\n)(?:inline )?namespace ([\\w:]*)");
  const std::regex macro("(?:^|\n)#define (\\w+)");
  std::vector<std::string> found;
  for (const auto& [path, source] : public_headers()) {
    const auto check = [&](const std::regex& pattern, const auto& fits) {
      for (std::sregex_iterator at(source.code.begin(), source.code.end(), pattern), end; at != end;
           ++at) {
        if (!fits((*at)[1].str())) found.push_back(path + ": " + (*at)[1].str());
      }
    };
    bool ours = false;  // the first one; all others are inside of it
    check(space, [&](const std::string& name) {
      const bool fits = ours || name == "lockstep" || name.starts_with("lockstep::");
      ours = ours || fits;
      return fits;
    });
    check(macro, [](const std::string& name) {
      return name.starts_with("LOCKSTEP_") || name.starts_with("EXPECT_LOCK_") ||
             name.starts_with("TOML_");  // formats/syntax/toml.hpp configures toml++
    });
  }
  EXPECT_THAT(found, IsEmpty());
}

// Prose first: why the header exists and how it is used.
TEST(PublicHeaders, BeginWithWhatTheyAreFor) {
  std::vector<std::string> found;
  for (const auto& [path, source] : public_headers()) {
    if (!source.text.starts_with("#pragma once\n// ")) found.push_back(path);
  }
  EXPECT_THAT(found, IsEmpty());
}

}  // namespace
}  // namespace lockstep::house
