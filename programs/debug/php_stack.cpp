#include "programs/debug/php_stack.hpp"

#include "programs/kernel/symbols.hpp"

namespace lockstep::programs {
namespace {

// Offsets in the structures of Zend/zend_globals.h and Zend/zend_compile.h, as of PHP 8.2.
constexpr std::uint64_t current_call_in_globals = 488;
constexpr std::uint64_t function_in_call = 24;
constexpr std::uint64_t caller_in_call = 48;
constexpr std::uint64_t name_in_function = 8;
constexpr std::uint64_t line_in_instruction = 24;
constexpr std::uint64_t length_in_string = 16;
constexpr std::uint64_t bytes_in_string = 24;
/// This offset changes with most versions. The function's first and last line follow the file.
constexpr std::uint64_t first_place_of_file = 128;
constexpr std::uint64_t last_place_of_file = 192;
constexpr std::uint8_t user_function = 2;
constexpr int most_php_frames = 200;

std::string zend_string_at(const Thread& thread, std::uint64_t pointer) {
  const auto string = thread.peek<std::uint64_t>(pointer);
  const std::string text = thread.text(string + bytes_in_string);
  return text.size() == thread.peek<std::uint64_t>(string + length_in_string) ? text : "";
}

}  // namespace

std::vector<SourceLine> frames_of_php(const Thread& thread) {
  std::vector<SourceLine> frames;
  const std::uint64_t globals = address_of_symbol(thread.process->pid, "executor_globals");
  auto call = thread.peek<std::uint64_t>(globals + current_call_in_globals);
  for (int count = 0; call != 0 && count < most_php_frames;
       ++count, call = thread.peek<std::uint64_t>(call + caller_in_call)) {
    const auto function = thread.peek<std::uint64_t>(call + function_in_call);
    if (thread.peek<std::uint8_t>(function) != user_function) continue;
    const int line = thread.peek<int>(thread.peek<std::uint64_t>(call) + line_in_instruction);
    for (std::uint64_t at = function + first_place_of_file; at <= function + last_place_of_file;
         at += 8) {
      const std::string file = zend_string_at(thread, at);
      if (file.starts_with('/') && thread.peek<int>(at + 8) <= line &&
          line <= thread.peek<int>(at + 12))
        frames.push_back({file, line, zend_string_at(thread, function + name_in_function)});
    }
  }
  return frames;
}

}  // namespace lockstep::programs
