#include "core/packages.hpp"

#include <algorithm>
#include <span>
#include <string_view>

namespace lockstep {
namespace {

constexpr std::string_view go_modules = "/pkg/mod/";
constexpr std::string_view crates = "/.cargo/registry/src/";
constexpr std::string_view package_directories[] = {
    "/node_modules/", "/share/nodejs/", "-packages/", "/gems/", "/vendor/", go_modules, crates};
constexpr std::string_view standard_directories[] = {"/lib/python", "/lib/ruby/", "/.cargo/",
                                                     "/go/src/", "/rustc/"};

/// The path below the directory of packages; empty if there is none.
std::string path_below_packages(const std::string& file) {
  for (const std::string_view directory : package_directories) {
    const std::size_t at = file.rfind(directory);
    if (at == std::string::npos) continue;
    const std::string rest = file.substr(at + directory.size());
    // Cargo has one directory for each registry.
    return directory == crates ? rest.substr(rest.find('/') + 1) : rest;
  }
  return "";
}

bool is_in_go_module(const std::string& file) {
  return file.find(go_modules) != std::string::npos;
}

}  // namespace

bool is_in_library(const std::string& file) {
  return !path_below_packages(file).empty() ||
         std::ranges::any_of(standard_directories, [&](std::string_view part) {
           return file.find(part) != std::string::npos;
         });
}

std::string package_of(const std::string& file) {
  const std::string rest = path_below_packages(file);
  if (is_in_go_module(file)) return rest.substr(0, rest.find('@'));
  const std::size_t after_scope = rest.starts_with('@') ? rest.find('/') + 1 : 0;
  const std::string name = rest.substr(0, rest.find('/', after_scope));
  return name.ends_with(".py") ? name.substr(0, name.size() - 3) : name;
}

std::string path_in_package(const std::string& file) {
  std::string rest = path_below_packages(file);
  if (rest.empty()) return file;
  if (!is_in_go_module(file)) return rest;
  // The host and the owner come before the name, and the version after it.
  const std::size_t version = rest.find('@');
  const std::size_t below = rest.find('/', version);
  if (below == std::string::npos) return rest;
  const std::size_t name = rest.rfind('/', version) + 1;
  return rest.substr(name, version - name) + rest.substr(below);
}

void add_outer_frame(SourceLine frame, bool is_own, CallStack& stack) {
  if (!is_own && frame.library.empty()) frame.library = package_of(frame.file);
  // Python gives a comprehension a frame of its own, on the line of the function that has it.
  std::vector<SourceLine>& known = is_own ? stack.frames : stack.installed;
  if (!known.empty() && known.back().function.starts_with('<') && known.back().file == frame.file &&
      known.back().line == frame.line) {
    known.back().function = frame.function;
    return;
  }
  const bool is_inside_own_code = stack.frames.empty();
  if (is_own) {
    if (is_inside_own_code && !stack.installed.empty())
      frame.library = stack.installed.back().library;
    stack.frames.push_back(std::move(frame));
  } else if (!frame.library.empty()) {
    frame.is_installed = true;
    stack.installed.push_back(std::move(frame));
    if (is_inside_own_code) stack.called = stack.installed.size();
  } else if (is_inside_own_code && stack.installed.empty()) {
    stack.standard_call = frame.function;
  }
}

void add_requester(std::vector<CallStack> threads, CallStack& sender) {
  if (sender.installed.empty()) return;
  std::erase_if(threads, [&](const CallStack& one) {
    const auto called = std::span(one.installed).first(one.called);
    return one.frames.empty() ||
           std::ranges::count(called, sender.installed.back().library, &SourceLine::library) == 0;
  });
  if (threads.size() == 1) sender.requester = std::move(threads);
}

}  // namespace lockstep
