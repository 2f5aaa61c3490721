#include "formats/logs/known_programs.hpp"

#include <fmt/core.h>

#include <map>
#include <stdexcept>

#include "formats/syntax/toml.hpp"
#include "formats/syntax/toml_depth.hpp"
#include "log_format_files.hpp"

namespace lockstep {
namespace {

Place start_of(const toml::source_region& source) {
  return {source.begin.line, source.begin.column, 0};
}

FileResult<void> read_list(const toml::node& node, bool is_messages, KnownProgram& program) {
  const toml::array* const list = node.as_array();
  if (list == nullptr) return misread(start_of(node.source()), "expected a list of strings");
  for (const toml::node& item : *list) {
    const std::string text = item.value_or(std::string());
    if (text.empty())
      return misread(start_of(item.source()), "expected a string that is not empty");
    if (!is_messages) {
      program.markers.push_back(text);
      continue;
    }
    auto pattern = LinePattern::parse(text);
    if (!pattern) return misread(start_of(item.source()), pattern.error());
    program.messages.push_back(std::move(*pattern));
  }
  return {};
}

FileResult<void> read_key(std::string_view key, const toml::node& node, KnownProgram& program) {
  const std::map<std::string_view, std::string*> texts = {
      {"name", &program.name}, {"source", &program.source}, {"versions", &program.versions},
      {"lock", &program.lock}, {"note", &program.note},     {"sample", &program.sample}};
  const Place at = start_of(node.source());
  if (key == "messages" || key == "markers") return read_list(node, key == "messages", program);
  if (const auto text = texts.find(key); text != texts.end()) {
    if (!node.is_string()) return misread(at, fmt::format("{} must be a string", key));
    *text->second = node.value_or(std::string());
  } else if (key == "reentrant" || key == "whole_log") {
    if (!node.is_boolean()) return misread(at, fmt::format("{} must be true or false", key));
    (key == "reentrant" ? program.reentrant : program.whole_log) = node.value_or(false);
  } else if (key == "owner") {
    const std::string owner = node.value_or(std::string());
    program.per_process = owner == "process";
    if (!program.per_process && owner != "thread") {
      return misread(at, R"(owner must be "process" or "thread")");
    }
  } else {
    return misread(at, fmt::format("a log format has no key \"{:.60}\"", key),
                   "the keys are name, messages, lock, owner, reentrant, whole_log, markers, note, "
                   "source, versions and sample");
  }
  return {};
}

}  // namespace

FileResult<KnownProgram> read_known_program(std::string_view text) {
  if (const FileResult<void> depth = check_toml_key_depth(text); !depth)
    return misread(depth.error());
  const toml::parse_result parsed = toml::parse(text);
  if (!parsed) {
    return misread(start_of(parsed.error().source()), std::string(parsed.error().description()));
  }
  KnownProgram program;
  for (const auto& [key, node] : parsed.table()) {
    if (const FileResult<void> read = read_key(key.str(), node, program); !read) {
      return misread(read.error());
    }
  }
  if (program.name.empty() || program.messages.empty()) {
    return misread(whole_file, "a log format needs a name and messages",
                   R"(for example: name = "Billing", messages = ["take: now running {key}"])");
  }
  return program;
}

const std::vector<KnownProgram>& known_programs() {
  static const std::vector<KnownProgram> programs = [] {
    std::vector<KnownProgram> all;
    for (const auto& file : log_format_files::files) {
      FileResult<KnownProgram> program = read_known_program(file.text);
      if (!program) {
        throw std::runtime_error(fmt::format("data/logs/{}: {}", file.name, program.error().text));
      }
      all.push_back(std::move(*program));
    }
    return all;
  }();
  return programs;
}

}  // namespace lockstep
