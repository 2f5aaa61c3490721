#include "cli/check/input.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "cli/check/log_options.hpp"
#include "cli/support/spread.hpp"
#include "formats/wording/plain.hpp"

namespace lockstep {
namespace {

/// Parses --dates and --word.
Checked<GapOptions> gap_terms_of(const CheckRequest& request) {
  GapOptions terms;
  if (request.dates) {
    if (*request.dates != "day-first" && *request.dates != "month-first") {
      return wrong_usage("--dates must be day-first or month-first", "--dates " + *request.dates);
    }
    terms.day_first = *request.dates == "day-first";
  }
  for (const std::string& word : request.words) {
    const std::size_t sign = word.rfind('=');
    if (sign == std::string::npos || sign == 0 || sign + 1 == word.size()) {
      return wrong_usage("--word must have the form WORD=MEANING", "--word " + word,
                         "for example: --word 'Aufruf=invoke'");
    }
    terms.words[word.substr(0, sign)] = word.substr(sign + 1);
  }
  return terms;
}

bool is_lock_event(const Op& op) {
  return op.process == nemesis_process || op.f == "acquire" || op.f == "release";
}

/// Chooses the model if there is no --model: owner-mutex, if the history has lock operations.
/// Removes all other operations from `file`, and adds a note about that.
Checked<const Model*> default_model_for(HistoryFile& file) {
  const auto other = std::find_if_not(file.history.begin(), file.history.end(), is_lock_event);
  if (other == file.history.end()) return find_model("owner-mutex");
  const bool locks = std::any_of(file.history.begin(), file.history.end(), [](const Op& op) {
    return op.process != nemesis_process && is_lock_event(op);
  });
  if (locks) {
    add_note(file, fmt::format("only acquire and release are checked; to check {}, add --model",
                               other->f));
    HistoryFile rest;
    for (std::size_t i = 0; i < file.history.size(); ++i) {
      if (!is_lock_event(file.history[i])) continue;
      rest.history.push_back(std::move(file.history[i]));
      rest.places.push_back(file.places[i]);
    }
    file.history = std::move(rest.history);
    file.places = std::move(rest.places);
    return find_model("owner-mutex");
  }
  const bool compares =
      std::any_of(other, file.history.end(), [](const Op& op) { return op.f == "cas"; });
  return wrong_usage(
      fmt::format("cannot choose a model for a history with operations such as {}",
                  printable(other->f)),
      {},
      fmt::format("add --model {}register, or run 'lockstep list models' to see the others",
                  compares ? "cas-" : ""));
}

/// Whether the model accepts a history that consists of only this operation.
bool model_accepts(const Model& model, const Op& op) {
  History alone{op, op};
  alone[0].type = OpType::invoke;
  alone[1].type = OpType::ok;
  const auto operations = operations_of(alone);
  return operations && !operations->empty() &&
         model.check(*operations, {.permits = 1, .witness = false, .core = false}).has_value();
}

/// A plugin's model may have its own operation names, such as "enter" or "lock". A model that
/// accepts every name does not count as understanding any of them.
std::function<bool(const Op&)> understood_by(const Model* model) {
  if (model == nullptr) return {};
  return [model](const Op& op) {
    Op nameless = op;
    nameless.f = "?";
    return model_accepts(*model, op) && !model_accepts(*model, nameless);
  };
}

/// The models interpret 0 as "no token", but a counter that was reset also returns 0.
void note_missing_tokens(HistoryFile& file) {
  const auto operations = operations_of(file.history);
  if (!operations) return;
  const auto missing =
      std::count_if(operations->begin(), operations->end(), [](const Operation& one) {
        return one.outcome() == OpType::ok && one.f() == "acquire" && one.token() == 0;
      });
  if (missing == 0) return;
  add_note(file,
           fmt::format("{} returned no token or token 0, so only the other tokens are compared",
                       counted(static_cast<std::uint64_t>(missing), "acquire")));
}

/// Whether the request only asks if two clients held a lock at once.
bool can_be_brief(const CheckRequest& request, const Model* model) {
  return request.exports.empty() && request.output.empty() && !request.initial && !request.key &&
         !request.witness && (model == nullptr || model->name == "owner-mutex");
}

bool has_times(const History& history) {
  return std::any_of(history.begin(), history.end(),
                     [](const Op& op) { return op.time != WorldTime{}; });
}

}  // namespace

std::string CheckCase::where(const Place& at) const {
  if (recorded.sources.size() < 2 || at == whole_file) return to_text(at);
  return recorded.sources[at.file].path + ":" + to_text(at);
}

std::string CheckCase::names() const {
  std::string names;
  for (const std::string& file : request.files) names += (names.empty() ? "" : ", ") + file;
  return names;
}

std::string CheckCase::formats() const {
  std::vector<std::string> formats;
  for (const SourceFile& source : recorded.sources) {
    if (std::find(formats.begin(), formats.end(), source.format) == formats.end()) {
      formats.push_back(source.format);
    }
  }
  return listed(formats);
}

tl::unexpected<Complaint> CheckCase::error_at(const HistoryError& error,
                                              const std::string& advice) const {
  const Place at = file().places[error.position];
  return bad_file(recorded.sources[at.file].path, {}, FileError{at, error.text, advice});
}

SameClock CheckCase::same_clock() const {
  return [&clocks = file().clocks](const Operation& a, const Operation& b) {
    const auto one = clocks.find(a.process());
    const auto other = clocks.find(b.process());
    const bool known = one != clocks.end() && other != clocks.end();
    return known ? one->second == other->second : a.process() == b.process();
  };
}

Checked<const Model*> chosen_model(const CheckRequest& request) {
  if (request.model.empty()) return nullptr;
  if (const Model* model = find_model(request.model)) return model;
  std::vector<std::string> known;
  for (const Model& model : all_models()) known.emplace_back(model.name);
  const std::string near = did_you_mean(request.model, known);
  return wrong_usage(fmt::format("there is no model \"{}\"", request.model),
                     "--model " + request.model,
                     near.empty() ? "run 'lockstep list models'" : near);
}

Checked<Terms> terms_of(const CheckRequest& request, const Model& model) {
  Terms terms;
  terms.witness = request.witness;
  terms.spread = [workers = request.workers](std::size_t count, const auto& task) {
    spread(workers, count, task);
  };
  if (request.steps) terms.budget.steps = *request.steps;
  if (request.permits) terms.permits = static_cast<std::uint32_t>(*request.permits);
  const std::string name(model.name);
  if (name.ends_with("semaphore") && terms.permits.value_or(0) == 0) {
    return wrong_usage("a semaphore model needs the number of permits", "--model " + name,
                       "add --permits with that number, such as --permits 2");
  }
  if (!request.lease) return terms;
  Duration lease{};
  if (!parse_duration(*request.lease, lease) || lease <= Duration::zero()) {
    return wrong_usage("--lease must be a positive duration, such as 10s or 250ms",
                       "--lease " + *request.lease);
  }
  terms.lease = lease;
  return terms;
}

Checked<std::optional<std::int64_t>> time_unit_of(const CheckRequest& request) {
  if (!request.time_unit) return std::nullopt;
  for (const auto& [name, nanoseconds] :
       {std::pair("ns", std::int64_t{1}), std::pair("us", std::int64_t{1'000}),
        std::pair("ms", std::int64_t{1'000'000}), std::pair("s", std::int64_t{1'000'000'000})}) {
    if (*request.time_unit == name) return std::optional(nanoseconds);
  }
  return wrong_usage("--time-unit must be ns, us, ms or s", "--time-unit " + *request.time_unit);
}

Checked<std::optional<Duration>> skew_of(const CheckRequest& request) {
  if (!request.clock_skew) return std::nullopt;
  Duration skew{};
  if (!parse_duration(*request.clock_skew, skew) || skew < Duration::zero()) {
    return wrong_usage("--clock-skew must be a non-negative duration, such as 50ms",
                       "--clock-skew " + *request.clock_skew);
  }
  return std::optional(skew);
}

Checked<CheckCase> read_check_input(const CheckRequest& request, const Model* model) {
  const Checked<std::optional<std::int64_t>> unit = time_unit_of(request);
  if (!unit) return complain(unit.error());
  const Checked<GapOptions> gaps = gap_terms_of(request);
  if (!gaps) return complain(gaps.error());
  Checked<LogOptions> logs = log_options_of(request);
  if (!logs) return complain(logs.error());
  logs->words = gaps->words;
  logs->day_first = gaps->day_first;
  logs->keep_all_holds = !can_be_brief(request, model);
  logs->reentrant = model != nullptr &&
                    (model->name.starts_with("reentrant") || model->name.ends_with("semaphore"));
  const ImportOptions terms{.recording = {.keyed = request.keyed,
                                          .unit = *unit,
                                          .gaps = *gaps,
                                          .is_understood = understood_by(model)},
                            .logs = std::move(*logs),
                            .code_page = request.encoding};
  auto recorded = read_recorded_files(request.files, terms);
  if (!recorded) {
    const UnreadableFile& why = recorded.error();
    return bad_file(why.source.path, why.source.content, why.error);
  }
  if (model == nullptr) {
    const Checked<const Model*> guessed = default_model_for(recorded->file);
    if (!guessed) return complain(guessed.error());
    model = *guessed;
  }
  if (model->name == "lease" && !has_times(recorded->file.history)) {
    return bad_file(request.files.front(), {},
                    {whole_file, "the lease model needs timestamps, but this history has none",
                     "record the time of each call and reply, or use --model owner-mutex"});
  }
  if (model->name.ends_with("fenced-mutex")) note_missing_tokens(recorded->file);
  const OmittedCounts& left_out = recorded->left_out;
  const DiscardedCounts discarded{left_out.events, left_out.operations, left_out.holds};
  return CheckCase{request, *model, std::move(*recorded), discarded, {}};
}

}  // namespace lockstep
