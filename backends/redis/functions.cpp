#include "backends/redis/functions.hpp"

#include <algorithm>
#include <optional>

#include "backends/redis/text.hpp"

namespace lockstep::redis {
namespace {

using NameOrError = tl::expected<std::string, std::string>;

NameOrError refuse_library(const std::string& why) {
  return tl::unexpected("ERR " + why);
}

/// The name in the first line: "#!lua name=mylib".
NameOrError library_name(std::string_view source) {
  if (!source.starts_with("#!")) return refuse_library("Missing library metadata");
  const std::size_t end = source.find('\n');
  const auto parts = split_arguments(source.substr(0, end));
  if (end == std::string_view::npos || !parts) return refuse_library("Invalid library metadata");
  constexpr std::string_view prefix = "name=";
  std::optional<std::string> name;
  for (std::size_t i = 1; i < parts->size(); ++i) {
    const std::string& part = (*parts)[i];
    if (!lowercase(part).starts_with(prefix)) {
      return refuse_library("Invalid metadata value given: " + part);
    }
    if (name)
      return refuse_library("Invalid metadata value, name argument was given multiple times");
    name = part.substr(prefix.size());
  }
  if (!name) return refuse_library("Library name was not given");
  if (!is_function_name(*name)) {
    return refuse_library(
        "Library names can only contain letters, numbers, or underscores(_) and must be at least "
        "one character long");
  }
  const std::string engine = parts->front().substr(2);
  if (!equal_ignoring_case(engine, "lua"))
    return refuse_library("Engine '" + engine + "' not found");
  return *name;
}

const Script* function_in(const std::vector<Script>& functions, const std::string& name) {
  const auto found = std::ranges::find_if(functions, [&name](const Script& function) {
    return equal_ignoring_case(function.sha, name);
  });
  return found == functions.end() ? nullptr : &*found;
}

}  // namespace

tl::expected<std::string, std::string> FunctionLibraries::load(const std::string& source,
                                                               bool replace, ScriptHost& host) {
  auto name = library_name(source);
  if (!name) return name;
  if (!replace && libraries_.contains(*name)) {
    return refuse_library("Library '" + *name + "' already exists");
  }
  auto functions = engine_.load_library(std::string_view(source).substr(source.find('\n')), host);
  if (!functions) return tl::unexpected(functions.error());
  if (functions->empty()) return refuse_library("No functions registered");
  for (const auto& [other_name, other] : libraries_) {
    for (const Script& function : *functions) {
      if (other_name == *name || !function_in(other.functions, function.sha)) continue;
      return refuse_library("Function " + function.sha + " already exists");
    }
  }
  libraries_[*name] = {source, *std::move(functions)};
  return name;
}

const Script* FunctionLibraries::find(const std::string& function) const {
  for (const auto& [name, library] : libraries_) {
    if (const Script* const found = function_in(library.functions, function)) return found;
  }
  return nullptr;
}

std::vector<std::string> FunctionLibraries::sources() const {
  std::vector<std::string> all;
  for (const auto& [name, library] : libraries_) all.push_back(library.source);
  return all;
}

}  // namespace lockstep::redis
