#include "programs/debug/stack_formats.hpp"

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string_view>

namespace lockstep::programs {
namespace {

/// Removes ":12" from the end of `place`, and returns that number; 0 if there is none.
int take_last_number(std::string& place) {
  const std::size_t colon = place.rfind(':');
  if (colon == std::string::npos) return 0;
  int number = 0;
  const char* const end = place.data() + place.size();
  const auto [rest, error] = std::from_chars(place.data() + colon + 1, end, number);
  if (error != std::errc() || rest != end) return 0;
  place.resize(colon);
  return number;
}

/// "file:line" or "file:line:column".
SourceLine frame_at(std::string place, std::string function) {
  const int last = take_last_number(place);
  const int before = take_last_number(place);
  return {std::move(place), before != 0 ? before : last, std::move(function)};
}

/// Before version 3.11, Python knows only a thread's pthread_t. That is the address of the record
/// which has the word for pthread_join. The main thread is listed last.
bool is_python_thread(const nlohmann::json& listed, ThreadNumbers thread, bool is_last) {
  constexpr std::uint64_t largest_record = 4096;
  const nlohmann::json& id = listed.at("os_thread_id");
  if (!id.is_null()) return id == thread.on_host || id == thread.in_node;
  if (thread.join_word == 0) return is_last;
  return thread.join_word - listed.at("thread_id").get<std::uint64_t>() < largest_record;
}

}  // namespace

std::vector<SourceLine> frames_of_py_spy(const std::string& json, ThreadNumbers thread) {
  std::vector<SourceLine> frames;
  try {
    const nlohmann::json threads = nlohmann::json::parse(json);
    for (const nlohmann::json& one : threads) {
      if (threads.size() > 1 && !is_python_thread(one, thread, &one == &threads.back())) continue;
      for (const nlohmann::json& frame : one.at("frames")) {
        frames.push_back({frame.at("filename"), frame.at("line"), frame.at("name")});
      }
    }
  } catch (const nlohmann::json::exception&) {
    return {};
  }
  return frames;
}

/// Each line is "function - file:line", outermost first. It shows the thread that ran last. For
/// Ruby 2.6 and later, the line is the last one of the function, and not that of the call.
std::vector<SourceLine> frames_of_rbspy(const std::string& text, ThreadNumbers) {
  constexpr std::string_view separator = " - ";
  std::vector<SourceLine> frames;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t at = line.find(separator);
    if (at == std::string::npos) continue;
    frames.push_back(
        frame_at(line.substr(at + separator.size()), line.substr(0, at) + ends_on_this_line));
  }
  std::ranges::reverse(frames);
  return frames;
}

/// A frame is "#1  0xADDRESS function", followed by an indented line with its place.
std::vector<SourceLine> frames_of_eu_stack(const std::string& text, ThreadNumbers) {
  std::vector<SourceLine> frames;
  std::string function;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    std::string skipped;
    if (line.starts_with('#')) {
      function.clear();
      std::getline(words >> skipped >> skipped >> std::ws, function);
    } else if (std::string place; line.starts_with(' ') && std::getline(words >> std::ws, place)) {
      frames.push_back(frame_at(place, function));
    }
  }
  return frames;
}

}  // namespace lockstep::programs
