#include "cli/check/log_options.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "formats/history/detect.hpp"
#include "formats/import/recorded_files.hpp"
#include "formats/text/decoding.hpp"
#include "formats/text/shell_word.hpp"

namespace lockstep {
namespace {

FileResult<std::string> read_option_file(const std::string& path) {
  return read_file(path).map(
      [](const std::string& bytes) { return decode_text(bytes).value_or(bytes); });
}

/// A value of the form @FILE names a file with one pattern per line.
Checked<std::vector<LinePattern>> patterns_of(const std::string& option,
                                              const std::vector<std::string>& values) {
  std::vector<std::string> texts;
  for (const std::string& value : values) {
    const FileResult<std::string> text =
        value.starts_with('@') ? read_option_file(value.substr(1)) : value;
    if (!text)
      return wrong_usage("cannot read this pattern file", fmt::format("{} {}", option, value));
    std::istringstream lines(*text);
    for (std::string line; std::getline(lines, line);) {
      texts.push_back(line.substr(0, line.find('\r')));
    }
  }
  auto patterns = parse_line_patterns(texts);
  if (!patterns) return wrong_usage(patterns.error(), option);
  if (patterns->empty() && !values.empty()) {
    return wrong_usage("this file contains no patterns", option + " " + values.front());
  }
  return std::move(*patterns);
}

/// Splits FILE=VALUE if FILE is one of the files to check. The file is empty otherwise.
std::pair<std::string, std::string> split_file(const CheckRequest& request,
                                               const std::string& text) {
  for (const std::string& path : request.files) {
    for (const auto& file : input_files(path).value_or(std::vector<std::filesystem::path>())) {
      const std::string prefix = file.string() + "=";
      if (text.starts_with(prefix)) return {file, text.substr(prefix.size())};
    }
  }
  return {"", text};
}

Checked<void> read_time_options(const CheckRequest& request, LogOptions& options) {
  for (const std::string& text : request.time_formats) {
    const auto [file, value] = split_file(request, text);
    const auto format = TimeFormat::parse(value);
    if (!format) {
      return wrong_usage(
          format.error(), "--time-format " + text,
          "the fields are %Y %y %m %b %d %H %I %M %S %f %p %z, as in '%d.%m.%Y %H:%M:%S,%f'");
    }
    options.time_formats.insert_or_assign(file, *format);
  }
  for (const std::string& text : request.time_zones) {
    const auto [file, value] = split_file(request, text);
    const std::optional<TimeZone> zone = TimeZone::parse(value);
    if (!zone) {
      return wrong_usage(value.find('=') == std::string::npos
                             ? "this time zone is unknown"
                             : "this file is not one of the input files",
                         "--time-zone " + text,
                         "use a name such as Europe/Berlin or UTC, or an offset such as +05:30");
    }
    options.time_zones.insert_or_assign(file, *zone);
  }
  return {};
}

}  // namespace

Checked<LogOptions> log_options_of(const CheckRequest& request) {
  LogOptions options;
  Checked<std::vector<LinePattern>> lines = patterns_of("--line", request.lines);
  if (!lines) return complain(lines.error());
  options.lines = std::move(*lines);
  if (!options.lines.empty() &&
      request.fields.size() + request.messages.size() + request.log_formats.size() > 0) {
    return wrong_usage("--line cannot be combined with --field, --message or --log-format",
                       "--line", "remove one of these options");
  }
  Checked<std::vector<LinePattern>> messages = patterns_of("--message", request.messages);
  if (!messages) return complain(messages.error());
  options.programs.push_back({.messages = std::move(*messages)});
  for (const std::string& path : request.log_formats) {
    const FileResult<std::string> text = read_option_file(path);
    FileResult<KnownProgram> program = text.and_then(read_known_program);
    if (!program) return bad_file(path, text.value_or(""), program.error());
    options.programs.push_back(std::move(*program));
  }
  for (const std::string& text : request.fields) {
    std::optional<UserField> field = parse_user_field(text);
    if (!field) {
      return wrong_usage("--field must have the form NAME=lock, NAME=owner or NAME=host",
                         "--field " + text, "for example: --field account_id=lock");
    }
    options.fields.push_back(std::move(*field));
  }
  if (const Checked<void> read = read_time_options(request, options); !read)
    return complain(read.error());
  return options;
}

std::string arguments_with(const CheckRequest& request, const std::vector<std::string>& more) {
  std::string text;
  for (const std::string& file : request.files) text += " " + shell_path(file);
  for (const std::string& word : more) text += " " + shell_word(word);
  const auto add = [&](const std::string& option, const std::vector<std::string>& values) {
    for (const std::string& value : values) {
      if (!value.empty())
        text += " " + option + (value.starts_with('-') ? "=" : " ") + shell_word(value);
    }
  };
  add("--message", request.messages);
  add("--log-format", request.log_formats);
  add("--word", request.words);
  add("--field", request.fields);
  add("--time-format", request.time_formats);
  add("--time-zone", request.time_zones);
  add("--dates", {request.dates.value_or("")});
  add("--encoding", {request.encoding});
  add("--clock-skew", {request.clock_skew.value_or("")});
  add("--model", {request.model});
  add("--permits", {request.permits ? std::to_string(*request.permits) : ""});
  add("--lease", {request.lease.value_or("")});
  add("--initial", {request.initial.value_or("")});
  add("--key", {request.key.value_or("")});
  return text;
}

}  // namespace lockstep
