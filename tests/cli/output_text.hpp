#pragma once
// Extracts data from the output of commands, and compares wording with golden files.

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "tests/cli/driver.hpp"
#include "tests/support/golden.hpp"

namespace lockstep {

/// Runs the command with --json. Output that is not JSON throws, which fails the test.
inline nlohmann::json run_json(std::vector<std::string> args) {
  args.emplace_back("--json");
  const Ran ran = lockstep_with(args);
  EXPECT_NE(ran.out, "") << ran.err;
  return nlohmann::json::parse(ran.out);
}

/// The string field `name` of each object in `array`.
inline std::vector<std::string> field_of_each(const nlohmann::json& array, const char* name) {
  std::vector<std::string> values;
  for (const nlohmann::json& object : array) values.push_back(object.at(name).get<std::string>());
  return values;
}

/// The overlaps that `lockstep check` finds, each as "earlier owner|later owner|lock".
inline std::vector<std::string> overlaps_in(std::vector<std::string> args) {
  args.insert(args.begin(), "check");
  const nlohmann::json result = run_json(args);
  std::vector<std::string> overlaps;
  for (const nlohmann::json& overlap : result.at("overlaps")) {
    const auto text = [&](const char* name) { return overlap.at(name).get<std::string>(); };
    overlaps.push_back(text("earlier") + "|" + text("later") + "|" + text("key"));
  }
  return overlaps;
}

inline std::vector<std::string> split_at(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find(separator, begin), text.size());
    parts.emplace_back(text.substr(begin, end - begin));
    begin = end + separator.size();
  }
  return parts;
}

inline std::string joined_by(const std::vector<std::string>& parts, std::string_view separator) {
  std::string text;
  for (std::size_t i = 0; i < parts.size(); ++i) text.append(i == 0 ? "" : separator) += parts[i];
  return text;
}

inline std::string first_line(std::string_view text) {
  return split_at(text, "\n").front();
}

inline std::vector<std::string> paragraphs_in(std::string_view text) {
  return split_at(text, "\n\n");
}

/// The first line of `lockstep check` below its status.
inline std::string first_evidence_line(std::string_view text) {
  return first_line(paragraphs_in(text).at(1));
}

inline std::size_t count_occurrences(std::string_view text, std::string_view part) {
  return split_at(text, part).size() - 1;
}

/// The text after each `begin`, up to the next `end`.
inline std::vector<std::string> substrings_between(std::string_view text, std::string_view begin,
                                                   std::string_view end) {
  std::vector<std::string> parts = split_at(text, begin);
  parts.erase(parts.begin());
  for (std::string& part : parts) part.resize(std::min(part.find(end), part.size()));
  return parts;
}

/// Replaces each number with "#", for output that contains real times or speeds.
inline std::string mask_numbers(std::string_view text) {
  std::string masked;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto is_digit = [&](std::size_t at) {
      return at < text.size() && text[at] >= '0' && text[at] <= '9';
    };
    const bool is_separator = (text[i] == '.' || text[i] == ',') && is_digit(i + 1);
    if (masked.ends_with('#') && (is_digit(i) || is_separator)) continue;
    masked += is_digit(i) ? '#' : text[i];
  }
  return masked;
}

/// The text of an HTML fragment, without tags, scripts and styles. Each block is one line.
inline std::string visible_text(std::string_view html) {
  std::string text;
  const auto separate = [&](char separator) {
    if (text.ends_with(' ')) text.pop_back();
    if (!text.empty() && !text.ends_with('\n')) text += separator;
  };
  for (std::size_t i = 0; i < html.size(); ++i) {
    const std::string_view rest = html.substr(i);
    if (html[i] == ' ' || html[i] == '\n') {
      separate(' ');
    } else if (html[i] != '<') {
      text += html[i];
    } else {
      if (rest.starts_with("<script")) i = html.find("</script", i);
      if (rest.starts_with("<style")) i = html.find("</style", i);
      i = std::min(html.find('>', i), html.size());
      for (const char* tag : {"</div>", "</b>", "</td>", "</th>", "</button>"}) {
        if (rest.starts_with(tag)) separate(' ');
      }
      for (const char* tag : {"</p>", "</li>", "</h1>", "</h2>", "</tr>", "</summary>"}) {
        if (rest.starts_with(tag)) separate('\n');
      }
    }
  }
  return text;
}

/// Compares with tests/data/golden/cli/<name>.txt. The test's ScratchFolder is written as "DIR".
inline void expect_cli_golden(const std::string& name, std::string_view text) {
  std::string portable = joined_by(split_at(text, scratch_folder().string()), "DIR");
  if (!portable.ends_with('\n')) portable += '\n';
  expect_golden("cli/" + name, portable);
}

}  // namespace lockstep
