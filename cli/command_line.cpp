// Only this file includes CLI11, which is slow to compile.
#include "cli/command_line.hpp"

#include <fmt/core.h>

#include <CLI/CLI.hpp>
#include <algorithm>

#include "cli/grammar/values.hpp"
#include "formats/text/suggest.hpp"

namespace lockstep {
namespace {

/// Returns an error for options that exclude each other, or "".
template <class Command>
std::string conflict_in(const Command& command) {
  if constexpr (std::is_same_v<Command, LessonRequest>) {
    if (command.all && command.markdown) return "--all cannot be used with --markdown";
    if (command.all && !command.name.empty()) return "--all cannot be used with a lesson's name";
  }
  return {};
}

/// CLI11 assigns the words to options. The values are validated and stored afterward.
class CommandParser {
 public:
  /// Without a command, it accepts only the global options.
  explicit CommandParser(const grammar::Command* command)
      : name_(command == nullptr ? "" : command->name),
        options_(grammar::bind_options(command, request_)) {
    app_.allow_extras();
    for (const grammar::Option& option : options_) declare(option);
  }

  Checked<Request> parse(const std::vector<std::string>& args) {
    try {
      app_.parse(std::vector<std::string>(args.rbegin(), args.rend()));
    } catch (const CLI::CallForHelp&) {
      return help_request();
    } catch (const CLI::RequiredError&) {
      return finish();  // It names the mistyped or missing option.
    } catch (const CLI::ArgumentMismatch&) {
      return usage_error(args.back() + " needs a value");
    } catch (const CLI::ParseError& error) {
      return usage_error(error.what());
    }
    return finish();
  }

 private:
  void declare(const grammar::Option& option) {
    if (const auto* flag = std::get_if<bool*>(&option.target)) app_.add_flag(option.names, **flag);
    if (option.value.empty()) return;
    CLI::Option* parsed = app_.add_option(option.is_argument() ? option.value : option.names);
    parsed->take_all()->required(option.is_required);
    if (option.is_variadic) parsed->expected(1, -1)->allow_extra_args();
    with_values_.emplace_back(&option, parsed);
  }

  Request help_request() {
    // An invalid value must not hide the help.
    grammar::store_words(*find_option(options_, "--color"), app_.get_option("--color")->results());
    return {.verb = HelpRequest{name_}, .colours = request_.colours};
  }

  Checked<Request> finish() {
    for (const std::string& word : app_.remaining()) {
      if (word != "--") return unexpected_word(word);
    }
    if (name_.empty()) return usage_error("a command is required");
    for (const auto& [option, parsed] : with_values_) {
      const std::string error = option->is_required && parsed->empty()
                                    ? "is required"
                                    : grammar::store_words(*option, parsed->results());
      if (!error.empty()) return usage_error(fmt::format("{} {}", option->name(), error));
    }
    const std::string conflict =
        std::visit([](const auto& command) { return conflict_in(command); }, request_.verb);
    if (!conflict.empty()) return usage_error(conflict);
    request_.command = name_;
    return request_;
  }

  tl::unexpected<Complaint> unexpected_word(const std::string& word) const {
    if (!word.starts_with('-')) {
      const bool has_locks = grammar::find_option(options_, "--locks") != nullptr;
      return usage_error(fmt::format("unexpected argument \"{}\"", word),
                         has_locks ? "to choose locks, use --locks" : "");
    }
    const std::string flag = word.substr(0, word.find('='));
    if (name_.empty()) {
      return usage_error(fmt::format("{} is not a global option; put the command first", flag));
    }
    std::vector<std::string> known;
    for (const grammar::Option& option : options_) {
      for (const std::string& name : option.flags()) {
        if (name.starts_with("--") && name != flag) known.push_back(name);
      }
    }
    return usage_error(
        fmt::format("lockstep {} has no option {}", name_, flag),
        belongs_to_sweep(flag) ? "'lockstep sweep' has this option" : did_you_mean(flag, known));
  }

  /// The commands run, test and sweep take the same targets, and are easy to confuse.
  bool belongs_to_sweep(const std::string& flag) const {
    if (name_ != "run" && name_ != "test") return false;
    Request sweep;
    const auto options = grammar::bind_options(grammar::find_command("sweep"), sweep);
    return grammar::find_option(options, flag) != nullptr;
  }

  tl::unexpected<Complaint> usage_error(std::string what, std::string advice = {}) const {
    if (advice.empty())
      advice = fmt::format("run 'lockstep help{}{}'", name_.empty() ? "" : " ", name_);
    return wrong_usage(std::move(what), {}, std::move(advice));
  }

  std::string name_;
  Request request_;
  std::vector<grammar::Option> options_;  // They point into request_.
  CLI::App app_;
  std::vector<std::pair<const grammar::Option*, const CLI::Option*>> with_values_;
};

}  // namespace

Checked<Request> read_command_line(std::vector<std::string> args) {
  if (!args.empty() && args.front() == "--version") return Request{VersionRequest{}};
  if (args.size() == 2 && args.front() == "__check-awaits")
    return Request{CheckAwaitsRequest{args.back()}};
  if (!args.empty() && args.front() == "__complete") {
    args.erase(args.begin());
    return Request{CompleteRequest{std::move(args)}};
  }
  const auto name = args.begin() + static_cast<std::ptrdiff_t>(grammar::command_position(args));
  if (name == args.end()) return CommandParser(nullptr).parse(args);
  if (const grammar::Command* command = grammar::find_command(*name)) {
    args.erase(name);
    return CommandParser(command).parse(args);
  }
  // In `lockstep --seed 1 run`, the mistake is not the "1".
  const auto is_command = [](const std::string& word) {
    return grammar::find_command(word) != nullptr;
  };
  if (name != args.begin() && std::any_of(name, args.end(), is_command))
    return CommandParser(nullptr).parse(args);
  const std::string near = did_you_mean(*name, names_in(grammar::all_commands()));
  return wrong_usage(fmt::format("unknown command \"{}\"", *name), {},
                     near.empty() ? "run 'lockstep help all' to list the commands" : near);
}

}  // namespace lockstep
