#include "programs/workers/masked_outcome.hpp"

#include <utility>

#include "core/unit_log.hpp"
#include "formats/protocols/secret_fields.hpp"
#include "programs/workers/entered_mask.hpp"

namespace lockstep::workers {
namespace {

/// The words that the programs use as names. A visitor may have entered the same word.
WordSet names_in_events(const EventLog& log) {
  WordSet names;
  for (const Event& event : log.events) {
    if (is_over_http(event.protocol)) continue;
    add_words_of(is_sql(event.protocol) ? event.shape : event.name, names);
    for (const DataAccess& access : event.accesses)
      add_words_of(EnteredMask::kind_of_key(access.object), names);
  }
  return names;
}

class OutcomeMasker {
 public:
  explicit OutcomeMasker(const SecretMask& mask, WordSet names = {})
      : mask_(mask), names_(std::move(names)) {}

  template <class... Parts>
  void hide(Parts&... parts) const {
    (visit(parts), ...);
  }

 private:
  void visit(std::string& text) const {
    if (text.empty()) return;
    if (mask_.entered() != nullptr) text = mask_.entered()->in_text(std::move(text), names_);
    text = mask_.in_text(std::move(text));
  }
  void hide_key(std::string& key) const { key = mask_.in_key(std::move(key)); }
  void hide_keys(std::vector<std::string>& keys) const {
    for (std::string& key : keys) hide_key(key);
  }
  void hide_keys(std::set<std::string>& keys) const {
    for (const std::string& key : std::exchange(keys, {})) keys.insert(mask_.in_key(key));
  }
  /// For a part with the name of a key, and with other texts.
  template <class... Parts>
  void hide_named(std::string& key, Parts&... parts) const {
    hide_key(key);
    hide(parts...);
  }
  template <class Item>
  void visit(std::vector<Item>& items) const {
    for (Item& item : items) visit(item);
  }
  template <class Item>
  void visit(std::optional<Item>& item) const {
    if (item) visit(*item);
  }

  void visit(Datum& one) const { hide(one.bytes, one.items); }
  void visit(Field& one) const { hide_named(one.name, one.value); }
  void visit(DataAccess& one) const {
    hide_named(one.object, one.where, one.values, one.earlier_than);
  }
  void visit(LockOperation& one) const { hide_named(one.lock, one.owner, one.arguments); }
  void visit(SessionFact& one) const { hide_named(one.key, one.names); }
  void visit(EventResult& one) const {
    hide_keys(one.columns);
    hide(one.text, one.rows, one.headers);
  }
  void visit(ObservedGrant& one) const {
    hide_key(one.lock);
    hide_key(one.key);
  }
  /// The name of an endpoint has nothing that a visitor has entered.
  void visit(LoadEvidence& one) const {
    one.name = mask_.in_text(one.name);
    for (std::string& step : one.steps) step = mask_.in_text(step);
    hide(one.first_reply, one.failures);
  }
  void visit(InvariantEvidence& one) const { hide_keys(one.objects); }
  void visit(Event& one) const {
    one.shape = mask_.in_shape_of(one);
    one.database = mask_.in_text(one.database);
    hide(one.statement, one.parameters, one.text, one.accesses, one.locks, one.result, one.facts);
    if (one.name != "AUTH" && one.name != "HELLO") return;
    const std::string login = "AUTH ";
    for (Datum& word : one.parameters)
      word.bytes = mask_.in_text(login + word.bytes).substr(login.size());
  }
  void visit(DataItem& one) const {
    hide_key(one.object);
    for (auto& [name, value] : std::exchange(one.fields, {})) {
      if (one.is_of_key && name == key_field) {
        hide_key(value);
      } else if (one.object != responses_object || name != request_field) {
        hide(value);
      }
      one.fields[mask_.in_key(name)] = std::move(value);
    }
  }
  void visit(EventLog& log) const {
    for (Event& event : log.events) visit(event);
    hide(log.grants, log.loads, log.invariants);
    if (!log.units) return;
    hide(log.units->data_error);
    hide_keys(log.units->unwatched);
    for (UnitRun& run : log.units->units) hide_keys(run.changed);
  }

  void visit(Op& one) const { hide_named(one.key, one.owner, one.error); }
  void visit(Belief& one) const { hide_named(one.lock, one.owner); }
  void visit(ServiceEvent& one) const { hide_named(one.lock, one.owner); }
  void visit(ResourceEvent& one) const { hide_key(one.access.resource); }
  void visit(SuspectedWait& one) const { hide(one.sign); }
  void visit(Starvation& one) const { hide_key(one.lock); }
  void visit(WireStatement& one) const { hide_named(one.object, one.text, one.reply); }
  void visit(LoadRequest& one) const { hide(one.text, one.reply); }
  void visit(InvariantResult& one) const {
    one.name = mask_.in_text(one.name);
    hide(one.values, one.queries, one.duplicate, one.missing);
  }
  void visit(ServerLine& one) const { hide(one.text); }
  void visit(ServerFailure& one) const { hide(one.text); }
  void visit(ApplicationLog& log) const {
    hide(log.statements, log.inferred, log.requests, log.invariants, log.recovery.symptom);
  }
  void visit(Record& record) const {
    hide(record.history, record.beliefs, record.service, record.resource, record.suspected_waits,
         record.starvation, record.application, record.cluster.lines, record.cluster.failure);
  }

  void visit(Evidence& one) const { hide(one.text); }
  void visit(Verdict& one) const { hide(one.explanation, one.witness); }
  void visit(NodeLog& one) const { hide(one.text); }
  void visit(TraceEntry& one) const { hide(one.text); }
  void visit(ProgramError& one) const { hide(one.text); }

  const SecretMask& mask_;
  WordSet names_;
};

}  // namespace

void hide_secrets_in(Outcome& outcome, EventLog& log, SecretMask mask) {
  for (const Event& event : log.events) mask.reveal_names_in(event);
  // The compared data must not depend on which fields a run has read. Its text hides them by name.
  if (log.units) OutcomeMasker(mask).hide(log.units->data);
  // Only a run with a trace is shown.
  if (!outcome.trace.entries.empty()) {
    for (const Event& event : log.events) mask.add_fields(secret_fields_of(event));
  }
  if (mask.is_empty()) return;
  OutcomeMasker(mask, mask.entered() != nullptr ? names_in_events(log) : WordSet())
      .hide(log, outcome.record, outcome.verdicts, outcome.failure, outcome.gave_up,
            outcome.trace.entries, outcome.program_errors, outcome.program_warnings, outcome.logs);
}

}  // namespace lockstep::workers
