#include "formats/protocols/etcd_keys.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "core/session_keys.hpp"
#include "formats/proto/etcd.pb.h"
#include "formats/protocols/coordination.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

namespace api = proto::etcd;

constexpr int etcd_value_subject = 3;

/// Only the number of the condition's subject is set.
std::int64_t operand_of(const api::Condition& condition) {
  return condition.version() | condition.created() | condition.modified() | condition.lease();
}

/// Whether the condition holds only if its key exists, or only if it does not. A missing key has
/// zero for its version and revisions.
std::optional<bool> required_presence(const api::Condition& condition) {
  constexpr int equal = 0;
  constexpr int less = 2;
  const int relation = condition.relation();
  if (condition.subject() >= etcd_value_subject ||
      operand_of(condition) != (relation == less ? 1 : 0))
    return std::nullopt;
  return relation != equal && relation != less;
}

/// Writes a request for people, or as a shape.
struct EtcdPrinter {
  bool is_shape;

  std::string key(const std::string& name, const std::string& end = {}) const {
    return (is_shape ? shape_of_key(name) : dotted_bytes(name)) + (end.empty() ? "" : "*");
  }
  std::string value(const std::string& bytes) const {
    return is_shape ? "?" : "\"" + dotted_bytes(bytes) + "\"";
  }
  std::string number(std::int64_t one) const { return is_shape ? "?" : std::to_string(one); }

  std::string print(const api::Condition& one) const {
    constexpr std::string_view subjects[] = {"version", "create", "mod", "value", "lease"};
    constexpr std::string_view relations[] = {"=", ">", "<", "!="};
    if (const std::optional<bool> exists = required_presence(one))
      return (*exists ? "" : "no ") + key(one.key());
    const auto subject = static_cast<std::size_t>(one.subject());
    const auto relation = static_cast<std::size_t>(one.relation());
    if (subject >= std::size(subjects) || relation >= std::size(relations)) return "?";
    return fmt::format(
        "{}({}) {} {}", subjects[subject], key(one.key()), relations[relation],
        subject == etcd_value_subject ? value(one.value()) : number(operand_of(one)));
  }

  std::string print(const api::Operation& one) const {
    if (one.has_get()) {
      const std::int64_t newest = one.get().max_created();
      return "get " + key(one.get().key(), one.get().end()) +
             (newest == 0 ? "" : " created by revision " + number(newest));
    }
    if (one.has_put()) {
      return fmt::format("put {} {}{}", key(one.put().key()), value(one.put().value()),
                         one.put().lease() == 0 ? "" : " with lease");
    }
    if (one.has_remove()) return "delete " + key(one.remove().key(), one.remove().end());
    return "txn" + list(" ", one.txn().then()) + list(" if ", one.txn().conditions()) +
           list(" else ", one.txn().otherwise());
  }

  template <class Items>
  std::string list(const std::string& before, const Items& items) const {
    std::string text;
    for (const auto& item : items) append_item(text, print(item));
    return text.empty() ? text : before + text;
  }
};

/// The keys under "name/" in the order of their creation, if the reply shows how that begins.
std::optional<SessionFact> queue_in(const api::Get& get, const api::Entries& reply) {
  constexpr int by_creation = 2;
  constexpr int descending = 2;
  const std::string& prefix = get.key();
  const bool is_directory =
      prefix.ends_with('/') && get.end() == prefix.substr(0, prefix.size() - 1) + '0';
  const bool shows_an_end =
      get.sorted_by() == by_creation && (get.order() != descending || get.max_created() != 0);
  if (!is_directory || (reply.has_more() && !shows_an_end)) return std::nullopt;
  SessionFact queue{.kind = SessionFact::Kind::listed,
                    .key = parent_of_key(prefix),
                    .revision = get.max_created()};
  std::multimap<std::int64_t, std::string> names;
  for (const api::Entry& entry : reply.entries()) {
    if (entry.key().starts_with(prefix))
      names.emplace(entry.created(), entry.key().substr(prefix.size()));
  }
  for (auto& [created, name] : names) queue.names.push_back(std::move(name));
  return queue;
}

/// Adds the accesses of operations. Those without a reply have no effect.
class EtcdEffects {
 public:
  /// What the enclosing transaction has tested before a branch.
  struct Guard {
    bool exists = false;
    std::set<std::string_view> absent{};
    bool is_refused = false;  // The other branch ran.
  };

  EtcdEffects(Event& event, std::int64_t revision) : event_(event), revision_(revision) {}

  void add(const api::Operation& operation, const api::OperationReply* reply, const Guard& guard) {
    if (operation.has_txn())
      return add_txn(operation.txn(), reply == nullptr ? nullptr : &reply->txn());
    if (operation.has_put()) return add_put(operation.put(), reply != nullptr, guard);
    if (operation.has_remove()) {
      const std::int64_t count = reply == nullptr ? 0 : reply->remove().count();
      event_.accesses.push_back(
          {DataAccess::Kind::remove, operation.remove().key(), count > 0, guard.exists});
      event_.accesses.back().range_end = operation.remove().end();
      if (reply != nullptr) note(fmt::format("{} deleted", count), count > 0);
    } else if (!guard.is_refused) {
      event_.accesses.push_back({.object = operation.get().key()});
      if (reply != nullptr) add_entries(operation.get(), reply->get());
    }
  }

 private:
  /// The first result decides how a program continues.
  void note(std::string_view text, bool has_matched) {
    append_item(event_.result.text, text);
    if (!event_.result.row_count) event_.result.row_count = has_matched ? 1 : 0;
  }

  void add_txn(const api::Txn& txn, const api::TxnReply* reply) {
    if (reply != nullptr) note(reply->succeeded() ? "OK" : "failed", reply->succeeded());
    for (const bool is_then : {true, false}) {
      const bool has_run = reply != nullptr && reply->succeeded() == is_then;
      Guard guard{.exists = txn.conditions_size() > 0, .is_refused = reply != nullptr && !has_run};
      for (const api::Condition& condition : txn.conditions()) {
        if (required_presence(condition) == !is_then && (is_then || txn.conditions_size() == 1))
          guard.absent.insert(condition.key());
      }
      // A fallback that was not needed is no rejected write.
      if (!is_then && !has_run && guard.absent.empty()) continue;
      int i = 0;
      for (const api::Operation& one : is_then ? txn.then() : txn.otherwise())
        add(one, has_run && i < reply->replies_size() ? &reply->replies(i++) : nullptr, guard);
    }
  }

  void add_put(const api::Put& put, bool has_run, const Guard& guard) {
    const bool creates = guard.absent.contains(put.key());
    event_.accesses.push_back(
        {.kind = creates ? DataAccess::Kind::create : DataAccess::Kind::overwrite,
         .object = put.key(),
         .has_effect = has_run,
         .is_conditional = guard.exists,
         .values = {{.value = string_value(put.value())}}});
    if (!creates || put.lease() == 0 || (!has_run && !guard.is_refused)) return;
    event_.facts.push_back(
        {.kind = has_run ? SessionFact::Kind::created : SessionFact::Kind::refused,
         .key = put.key(),
         .session = put.lease(),
         .revision = revision_});
  }

  void add_entries(const api::Get& get, const api::Entries& reply) {
    const bool has_found = get.only_counts() ? reply.count() > 0 : reply.entries_size() > 0;
    event_.accesses.back().has_effect = has_found;
    if (get.only_counts()) return note(std::to_string(reply.count()), has_found);
    const EtcdPrinter printer{false};
    for (const api::Entry& entry : reply.entries())
      note(get.end().empty() ? printer.value(entry.value()) : printer.key(entry.key()), true);
    if (!has_found) note("(none)", false);
    // These options hide keys that exist.
    if ((get.revision() | get.min_modified() | get.max_modified() | get.min_created()) != 0) return;
    if (std::optional<SessionFact> queue = queue_in(get, reply)) {
      event_.facts.push_back(std::move(*queue));
    } else if (!has_found && get.end().empty() && get.max_created() == 0) {
      event_.facts.push_back({SessionFact::Kind::absent, get.key()});
    }
  }

  Event& event_;
  std::int64_t revision_;
};

}  // namespace

void describe_etcd_operation(const api::Operation& operation, Event& event) {
  event.action = Event::Action::read;
  event.text = EtcdPrinter{false}.print(operation);
  event.shape = EtcdPrinter{true}.print(operation);
  EtcdEffects(event, 0).add(operation, nullptr, {});
}

void apply_etcd_reply(const api::Operation& operation, const api::OperationReply& reply,
                      Event& event) {
  event.accesses.clear();
  EtcdEffects(event, reply.txn().header().revision()).add(operation, &reply, {});
}

}  // namespace lockstep::protocols
