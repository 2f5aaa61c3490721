// lockstep __complete WORD...: completes the last word, for the shell scripts in this directory.
// The first output line is "files" if a path is valid too, and otherwise "words". Each other line
// has a replacement for the whole word, a tab, and a description.
#include <algorithm>

#include "backends/backend.hpp"
#include "backends/limits.hpp"
#include "cli/catalog/catalog.hpp"
#include "cli/help/content.hpp"
#include "cli/libraries/columns.hpp"
#include "cli/libraries/setup.hpp"
#include "cli/verbs.hpp"
#include "engine/named_scenarios.hpp"
#include "engine/resolved_scenario.hpp"
#include "formats/scenario/lesson.hpp"
#include "formats/wording/plain.hpp"
#include "harness/assess/experiments/envelope.hpp"
#include "harness/matrix/columns.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "workloads/workload.hpp"

namespace lockstep {
namespace {

class Completer {
 public:
  /// `before` has the words between "lockstep" and `word`.
  Completer(const grammar::Words& before, std::string word) : word_(std::move(word)) {
    const std::size_t position = grammar::command_position(before);
    if (position < before.size()) command_ = grammar::find_command(before[position]);
    options_ = grammar::bind_options(command_, request_);
    for (std::size_t i = 0; i < before.size(); ++i) {
      if (i != position || command_ == nullptr) read(before[i]);
    }
  }

  std::string complete() {
    const std::size_t equals = word_.find('=');
    if (pending_ != nullptr) {
      offer_values(*pending_);
    } else if (word_.starts_with("--") && equals != std::string::npos) {
      kept_ = equals + 1;
      if (const auto* option = find_option(options_, word_.substr(0, equals)))
        offer_values(*option);
    } else if (word_.starts_with('-')) {
      for (const grammar::Option& option : options_) {
        for (const std::string& flag : option.flags()) offer(flag, option.help);
      }
    } else if (command_ != nullptr) {
      offer_argument();
    } else if (arguments_.empty()) {
      for (const grammar::CommandGroup& group : grammar::command_groups()) {
        for (const grammar::Command& command : group.commands) offer(command.name, command.summary);
      }
    }
    std::string out = takes_path_ ? "files\n" : "words\n";
    for (const help::Term& offered : offers_)
      out += printable(offered.name) + '\t' + printable(offered.text) + '\n';
    return out;
  }

 private:
  void read(const std::string& word) {
    if (pending_ != nullptr) {
      if (pending_->name() == "--workload") workload_ = word;
      pending_ = nullptr;
    } else if (!word.starts_with('-')) {
      arguments_.push_back(word);
    } else if (word.starts_with("--workload=")) {
      workload_ = word.substr(word.find('=') + 1);
    } else if (const auto* option = find_option(options_, word)) {
      if (!option->value.empty()) pending_ = option;
    }
  }

  void offer(std::string_view value, std::string_view description = {}) {
    const std::string whole = word_.substr(0, kept_).append(value);
    if (whole.starts_with(word_) && std::ranges::count(offers_, whole, &help::Term::name) == 0) {
      offers_.push_back({whole, std::string(description)});
    }
  }

  void offer_argument() {
    if (command_->name == "list" && arguments_.size() == 1)
      return offer_entries(arguments_.front());
    std::size_t index = 0;
    for (const grammar::Option& option : options_) {
      if (!option.is_argument()) continue;
      if (index == arguments_.size() || option.is_variadic) return offer_values(option);
      ++index;
    }
  }

  void offer_values(const grammar::Option& option) {
    takes_path_ = option.is_path;
    const std::size_t comma = word_.rfind(',');
    if (option.is_comma_separated && comma != std::string::npos) kept_ = comma + 1;
    if (option.name() == "--set") offer_settings();
    for (const std::string& topic : option.topics) offer_topic(topic);
    for (const std::string& value : option.choices) offer(value);
    for (const std::string& value : option.suggestions) offer(value);
  }

  void offer_entries(const std::string& topic) {
    for (const catalog::Entry& entry : catalog::entries_of(topic)) {
      offer(entry.name, entry.summary);
    }
  }

  void offer_topic(const std::string& topic) {
    if (topic == "lessons") {
      for (const Lesson& one : all_lessons()) offer(one.name, one.title);
    } else if (topic == "services") {
      for (const auto& service : deployment::service_kinds()) offer(service.names.front());
    } else if (topic == "libraries") {
      for (const deployment::Library& one : list_shipped_libraries()) offer(one.name, one.title);
    } else if (topic == "library-faults") {
      for (const FaultColumn& column : fault_columns()) offer(column.name, column.heading);
    } else if (topic == "matrix-faults") {
      offer_entries("columns");
      for (const auto& name : matrix_fault_names()) offer(name);
    } else if (topic == "axes") {
      for (const std::string& name : axis_words()) offer(name + '=');
      offer_settings();
    } else if (topic == "help") {
      for (const std::string& name : help::help_words()) offer(name);
    } else {
      offer_entries(topic);
    }
  }

  /// Offers the settings of the lock and workload on the command line.
  void offer_settings() {
    Scenario scenario;
    scenario.lock = arguments_.empty() ? "" : arguments_[0].substr(0, arguments_[0].find(':'));
    if (const NamedScenario* saved = find_named_scenario(scenario.lock)) scenario = saved->scenario;
    if (!workload_.empty()) scenario.workload = workload_;
    const Backend* lock = find_backend(scenario.lock);
    if (lock == nullptr) return;
    offer_parameters(lock->parameters);
    if (const Workload* workload = find_workload(scenario.workload))
      offer_parameters(workload->parameters);
  }

  void offer_parameters(const std::vector<Parameter>& parameters) {
    const bool has_name = word_.find('=', kept_) != std::string::npos;
    for (const Parameter& parameter : parameters) {
      const std::string name = std::string(parameter.name) + '=';
      if (!has_name) {
        offer(name, parameter.meaning);
      } else if (std::holds_alternative<bool>(parameter.fallback)) {
        for (const char* value : {"true", "false"}) offer(name + value);
      } else {
        for (const std::string_view value : choices_of(parameter)) offer(name + std::string(value));
      }
    }
  }

  std::string word_;
  std::size_t kept_ = 0;  // the length of the part of word_ that precedes the value
  Request request_;
  const grammar::Command* command_ = nullptr;
  std::vector<grammar::Option> options_;
  const grammar::Option* pending_ = nullptr;  // the option whose value comes next
  grammar::Words arguments_;
  std::string workload_;
  bool takes_path_ = false;
  std::vector<help::Term> offers_;
};

}  // namespace

Checked<ExitCode> complete_word(const CompleteRequest& request, VerbContext context) {
  grammar::Words words = request.words;
  if (words.empty()) words.emplace_back();
  const std::string last = words.back();
  words.pop_back();
  context.terminal.out << Completer(words, last).complete();
  return ExitCode::met;
}

}  // namespace lockstep
