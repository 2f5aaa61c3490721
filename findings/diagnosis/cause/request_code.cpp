#include "findings/diagnosis/cause/request_code.hpp"

#include <algorithm>
#include <set>
#include <span>

#include "core/events.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep {
namespace {

using Frames = std::vector<SourceLine>;

constexpr std::size_t most_shown_frames = 8;

/// From the call that sends to the program's outermost function. A framework around the program is
/// left out.
Frames frames_of(const CallStack& stack) {
  const auto called = std::span(stack.installed).first(stack.called);
  Frames frames(called.begin(), called.end());
  frames.insert(frames.end(), stack.frames.begin(), stack.frames.end());
  return frames;
}

/// Requests of one kind have the same text, apart from their values.
std::string kind_of_request(const Outcome& outcome, std::size_t key) {
  if (key >= first_traced_message)
    return without_ids(outcome.trace.entries.at(key - first_traced_message).text);
  const Event& event = outcome.record.events->events.at(key);
  return event.shape + event.script;
}

/// How many of the innermost frames also send another kind of request. Requests whose stacks are
/// equal throughout, as in a pipeline, do not show where the helpers end.
std::size_t count_helpers(const Outcome& outcome, std::size_t key, const auto& frames_in) {
  const Frames frames = frames_in(outcome.stacks.at(key));
  std::set<std::string> own_kinds;
  for (const auto& [other_key, other] : outcome.stacks) {
    if (frames_in(other) == frames) own_kinds.insert(kind_of_request(outcome, other_key));
  }
  std::size_t most = 0;
  for (const auto& [other_key, other] : outcome.stacks) {
    if (own_kinds.contains(kind_of_request(outcome, other_key))) continue;
    const Frames other_frames = frames_in(other);
    const auto first_own = std::ranges::mismatch(frames, other_frames).in1;
    if (first_own != frames.end())
      most = std::max(most, static_cast<std::size_t>(first_own - frames.begin()));
  }
  return most;
}

bool quotes_command(const SourceLine& frame, const std::string& command) {
  const std::string text = protocols::to_lower(frame.text);
  return std::ranges::any_of(std::string_view("\"'`"), [&](char quote) {
    return text.find(quote + command + quote) != std::string::npos ||
           text.find(quote + command + " ") != std::string::npos;
  });
}

/// A client library has a method for each command, such as `delete` for DEL.
bool is_named_after(const SourceLine& frame, const std::string& command) {
  std::string name = protocols::to_lower(frame.function.substr(frame.function.rfind('.') + 1));
  std::string wanted = command;
  std::erase(name, '_');
  std::erase(wanted, '_');
  constexpr std::size_t longest_ending = 3;
  return !wanted.empty() && name.starts_with(wanted) &&
         name.size() <= wanted.size() + longest_ending;
}

/// The position of the first frame that is no helper. If the run has only one kind of request, the
/// line that spells it out is still known.
std::size_t first_deciding(const Frames& frames, std::size_t helpers, const std::string& command) {
  const auto spelled =
      std::find_if(frames.begin() + static_cast<std::ptrdiff_t>(helpers), frames.end(),
                   [&](const SourceLine& one) { return quotes_command(one, command); });
  return spelled == frames.end() ? helpers : static_cast<std::size_t>(spelled - frames.begin());
}

/// The lock library is the package that the program calls. If that is also the client library, as
/// redis-py is, the files that implement the command belong to the transport.
Frames library_frames(const Frames& frames, std::size_t first, const std::string& command) {
  const auto own = std::ranges::find(frames, false, &SourceLine::is_installed);
  auto from = std::min(frames.begin() + static_cast<std::ptrdiff_t>(first), own);
  if (from == own) return {};
  const std::string& package = std::prev(own)->library;
  for (auto frame = frames.begin(); frame != own && package == frames.front().library; ++frame) {
    if (is_named_after(*frame, command))
      from = std::max(from, std::find_if(frame, own, [&](const SourceLine& outer) {
                        return outer.file != frame->file;
                      }));
  }
  Frames kept;
  std::copy_if(from, own, std::back_inserter(kept),
               [&](const SourceLine& frame) { return frame.library == package; });
  return kept;
}

/// A driver may queue a request until it is connected, and then sends it without its caller. Other
/// requests of that kind stand in for it, if all of them come from one place.
std::size_t key_with_caller(const Outcome& outcome, std::size_t key) {
  if (!outcome.stacks.at(key).frames.empty()) return key;
  std::size_t found = key;
  for (const auto& [other_key, other] : outcome.stacks) {
    if (other.frames.empty() ||
        kind_of_request(outcome, other_key) != kind_of_request(outcome, key))
      continue;
    if (found != key && outcome.stacks.at(found).frames.front() != other.frames.front()) return key;
    found = other_key;
  }
  return found;
}

void set_code(Frames library, const Frames& own, std::size_t first_own, StepDetail& detail) {
  detail.stack = std::move(library);
  // The outermost one stays, because it is the function that the program has called.
  while (detail.stack.size() >= most_shown_frames) detail.stack.erase(detail.stack.end() - 2);
  if (own.empty()) return;
  detail.code = own[first_own];
  for (const SourceLine& frame : std::span(own).subspan(first_own)) {
    if (detail.stack.size() < most_shown_frames) detail.stack.push_back(frame);
  }
}

}  // namespace

void add_code(const Outcome& outcome, std::size_t key, const std::string& command,
              StepDetail& detail) {
  if (!outcome.stacks.contains(key)) return;
  key = key_with_caller(outcome, key);
  const CallStack& stack = outcome.stacks.at(key);
  // A thread that sends all requests of its library says nothing about any of them.
  const bool is_transport =
      !stack.requester.empty() && std::ranges::any_of(outcome.stacks, [&](const auto& other) {
        return kind_of_request(outcome, other.first) != kind_of_request(outcome, key) &&
               !other.second.installed.empty() &&
               other.second.installed.front() == stack.installed.front();
      });
  if (is_transport) return add_code(stack.requester.front(), detail);
  const std::string word = protocols::to_lower(command);
  const Frames frames = frames_of(stack);
  const std::size_t first = first_deciding(frames, count_helpers(outcome, key, frames_of), word);
  const auto own_frames = [](const CallStack& one) { return one.frames; };
  set_code(library_frames(frames, first, word), stack.frames,
           first_deciding(stack.frames, count_helpers(outcome, key, own_frames), word), detail);
}

void add_code(const CallStack& waiting, StepDetail& detail) {
  set_code(library_frames(frames_of(waiting), 0, ""), waiting.frames, 0, detail);
}

}  // namespace lockstep
