#include "cli/browse/browser.hpp"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>
#include <vector>

#include "formats/text/percent_encoding.hpp"

extern char** environ;

namespace lockstep {
namespace {

/// Splits $BROWSER at whitespace, without a shell. The default is xdg-open.
std::vector<std::string> browser_command() {
  const char* wanted = std::getenv("BROWSER");
  std::istringstream text(wanted != nullptr && *wanted != '\0' ? wanted : "xdg-open");
  std::vector<std::string> words;
  for (std::string word; text >> word;) words.push_back(word);
  return words;
}

}  // namespace

bool open_browser(const std::string& url) {
  std::vector<std::string> words = browser_command();
  words.push_back(url);
  std::vector<char*> pointers;
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  pid_t child = 0;
  const int failed = posix_spawnp(&child, pointers[0], &actions, nullptr, pointers.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  return failed == 0;
}

std::string file_url(const std::string& path) {
  return "file://" + percent_encoded(path, "/");
}

}  // namespace lockstep
