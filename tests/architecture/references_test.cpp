// References can be followed: cited pages and source files exist.
#include <gmock/gmock.h>

#include <cctype>
#include <filesystem>
#include <map>
#include <regex>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

namespace fs = std::filesystem;
using testing::IsEmpty;
using testing::SizeIs;

// These are output files of the program, or a pattern for names.
const std::set<std::string> not_in_the_repository = {"summary.md", "locks/other.md",
                                                     "NNNN-what-was-decided.md"};

// The sources, the documents and the data files.
std::vector<Source> read_citing_files() {
  const fs::path root = LOCKSTEP_SOURCE_DIR;
  std::vector<Source> all = read_sources(root.string());
  const auto add = [&](const fs::path& path) {
    if (path.extension() != ".md" && path.extension() != ".toml") return;
    all.push_back({path.lexically_relative(root).generic_string(), read_file(path.string()), {}});
  };
  for (const auto& entry : fs::directory_iterator(root)) {
    // Other top-level files may be untracked notes, which can cite anything.
    if (entry.path().stem() == "README" || entry.path().stem() == "CONTRIBUTING") add(entry.path());
  }
  for (const char* folder :
       {"bench", "docs", "data/lessons", "data/scenarios", "data/verdicts", "tools"}) {
    for (const auto& entry : fs::recursive_directory_iterator(root / folder)) add(entry.path());
  }
  return all;
}

bool is_path_character(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
         std::string_view("_-./@%~").find(c) != std::string_view::npos;
}

// Code that generates pages, or tests them, names them relative to their directory in the manual.
const std::map<std::string, std::string> generated_into = {
    {"cli/browse/lesson_pages.cpp", "docs/lessons"},
    {"tools/reference/", "docs/reference"},
    {"tools/reference/command_pages.cpp", "docs/reference/commands"},
    {"tests/cli/help/", "docs/reference"},
};

// A path is relative to the root, to docs/, or to the directory of the file that cites it.
bool page_exists(const std::string& page, const std::string& named_by) {
  const fs::path root = LOCKSTEP_SOURCE_DIR;
  for (const auto& [code, directory] : generated_into) {
    if (named_by.starts_with(code) && fs::is_regular_file(root / directory / page)) return true;
  }
  const fs::path own_folder = root / fs::path(named_by).parent_path();
  return fs::is_regular_file(root / page) || fs::is_regular_file(root / "docs" / page) ||
         fs::is_regular_file(own_folder / page);
}

std::vector<Finding> check_pages(const Source& source) {
  constexpr std::string_view extension = ".md";
  const std::string& text = source.text;
  std::vector<Finding> findings;
  for (auto at = text.find(extension); at != std::string::npos; at = text.find(extension, at + 1)) {
    const std::size_t end = at + extension.size();
    if (end < text.size() && std::isalnum(static_cast<unsigned char>(text[end])) != 0) continue;
    std::size_t begin = at;
    while (begin > 0 && is_path_character(text[begin - 1])) --begin;
    std::string page = text.substr(begin, end - begin);
    const bool is_address = page.starts_with("//");  // It follows "https:".
    const bool is_pattern = begin == at || text[at - 1] == '/';
    if (is_address || is_pattern) continue;
    if (page.front() == '/') page.erase(0, 1);  // follows LOCKSTEP_SOURCE_DIR
    if (not_in_the_repository.contains(page) || page_exists(page, source.path)) continue;
    findings.push_back({source.path, line_at(text, begin), page + " is not in the repository"});
  }
  return findings;
}

TEST(References, CitedPagesExist) {
  std::vector<Finding> findings;
  for (const Source& source : read_citing_files()) {
    for (Finding& finding : check_pages(source)) findings.push_back(std::move(finding));
  }
  EXPECT_EQ(told(findings), "");
}

TEST(References, TheMapOfChangesNamesFilesThatExist) {
  const std::string page = read_file(LOCKSTEP_SOURCE_DIR "/docs/architecture.md");
  const std::string map = page.substr(0, page.find("## Layers"));
  const std::regex path("`(\\w+/[^`<]*)");
  std::vector<std::string> paths;
  for (std::sregex_iterator at(map.begin(), map.end(), path), end; at != end; ++at) {
    const std::string text = (*at)[1].str();
    // Of a pattern such as `nemesis/<fault>.cpp`, only the directory exists.
    const bool is_pattern = *at->suffix().first == '<';
    paths.push_back(is_pattern ? text.substr(0, text.rfind('/')) : text);
  }
  ASSERT_THAT(paths, SizeIs(testing::Gt(20U)));
  std::erase_if(paths, [](const std::string& name) {
    return fs::exists(fs::path(LOCKSTEP_SOURCE_DIR) / name);
  });
  EXPECT_THAT(paths, IsEmpty());
}

TEST(References, AMissingPageIsReported) {
  const auto findings_in = [](const std::string& text) {
    return check_pages({"core/sample.hpp", text, {}});
  };
  const std::string gone = std::string("research/gone") + ".md";
  EXPECT_THAT(findings_in("/// As rare as it is (" + gone + ", section B).\n"), SizeIs(1));
  EXPECT_THAT(findings_in("/// As rare as it is (docs/verdicts.md).\n"), IsEmpty());
  EXPECT_THAT(findings_in("/// https://example.org/" + gone + "\n"), IsEmpty());
  EXPECT_THAT(findings_in("/// All of docs/lessons/*.md.\n"), IsEmpty());
}

}  // namespace
}  // namespace lockstep::house
