#pragma once
// The commands and their options, as data. The parser, the help, the man page, shell completion and
// the reference all read these definitions.

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/requests.hpp"

namespace lockstep::grammar {

using Words = std::vector<std::string>;

/// Stores one value. Returns an error that follows the option's name, or "" if the value is valid.
using Setter = std::function<std::string(const std::string& value)>;
/// The field of a request that an option fills.
using Target = std::variant<bool*, std::string*, std::optional<std::string>*, Words*, unsigned*,
                            std::uint64_t*, std::optional<std::uint64_t>*, Setter>;

inline constexpr std::uint64_t max_runs = 1'000'000'000'000;

/// A flag, an option with a value, or a positional argument.
struct Option {
  std::string names;  // "-n,--runs"; "!" marks a flag that clears; empty for an argument
  std::string value;  // the value's name, such as "N"; empty for a flag
  Target target;
  std::string help;

  std::string default_text{};
  bool is_required = false;
  bool is_comma_separated = false;
  bool is_last_wins = false;
  bool is_variadic = false;  // takes all the words that follow
  bool is_path = false;
  bool rejects_empty = false;
  std::uint64_t min = 1;
  std::uint64_t max = max_runs;
  Words choices{};      // if not empty, the parser rejects other values
  Words suggestions{};  // values for shell completion
  Words topics{};       // topics of the catalog with more such values

  /// Overrides the default that help shows, which is otherwise the target's initial value.
  Option& by_default(std::string text) { return with(default_text, std::move(text)); }
  Option& required() { return with(is_required, true); }
  Option& comma_separated() { return with(is_comma_separated, true); }
  Option& last_wins() { return with(is_last_wins, true); }
  Option& variadic() { return with(is_variadic, true); }
  Option& path() { return with(is_path, true); }
  /// Rejects "", which an unset shell variable gives, and which would silently discard the output.
  Option& output_path() { return path().with(rejects_empty, true); }
  Option& range(std::uint64_t from, std::uint64_t to) { return with(min, from).with(max, to); }
  Option& one_of(Words values) { return with(choices, std::move(values)); }
  Option& suggest(Words values) { return with(suggestions, std::move(values)); }
  Option& listed_in(Words values) { return with(topics, std::move(values)); }

  bool is_argument() const { return names.empty(); }
  bool is_repeatable() const {
    return is_comma_separated || std::holds_alternative<Words*>(target);
  }
  /// {"-n", "--runs"}.
  Words flags() const;
  /// "--runs", or "<LOCK>" for an argument.
  std::string name() const;

 private:
  template <class T>
  Option& with(T& field, T content) {
    field = std::move(content);
    return *this;
  }
};

struct OptionGroup {
  std::string title;
  std::vector<Option> options;
};
using OptionGroups = std::vector<OptionGroup>;

struct Example {
  std::string purpose;
  std::string command;
};

struct Command {
  std::string name;
  std::string summary;
  std::string description{};
  std::vector<Example> examples{};
  /// Makes `request` a request for this command, and returns the options that point into it.
  OptionGroups (*bind)(Request& request) = nullptr;
};

struct CommandGroup {
  std::string title;
  std::vector<Command> commands;
  bool is_brief = false;  // the overview shows only the names
};

CommandGroup start_commands();
CommandGroup test_commands();
CommandGroup debug_commands();
CommandGroup compare_commands();
CommandGroup search_commands();
CommandGroup learn_commands();
CommandGroup setup_commands();
Command check_command();

const std::vector<CommandGroup>& command_groups();
const std::vector<Command>& all_commands();
/// Returns null for an unknown name.
const Command* find_command(std::string_view name);

OptionGroup global_options(Request& request);
/// The options of `command`, which may be null, and the global ones. They point into `request`.
std::vector<Option> bind_options(const Command* command, Request& request);
/// Returns null if no option has this flag.
const Option* find_option(const std::vector<Option>& options, const std::string& flag);
/// The index of the first word that is neither an option nor the value of a global option, or
/// `words.size()`.
std::size_t command_position(const Words& words);

/// Skips empty parts.
Words split_at_commas(std::string_view text);

}  // namespace lockstep::grammar
