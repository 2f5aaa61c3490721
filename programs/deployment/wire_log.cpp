#include "programs/deployment/wire_log.hpp"

#include <algorithm>
#include <deque>
#include <utility>

#include "backends/redis/as_typed.hpp"
#include "core/cut.hpp"
#include "programs/deployment/text.hpp"
#include "sim/world.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::size_t longest_statement = 400;
/// Fewer refusals are an application that found its job done, not one that waits.
constexpr std::size_t refusals_of_a_waiter = 3;
/// A grant whose reply was lost may keep the waiters out for a whole lease.
constexpr Duration longest_awaited_lease = 60s;
constexpr Duration longest_retry_interval = 10s;

struct Protocol {
  std::string_view name;
  std::unique_ptr<Decoder> (*make_decoder)();
};
constexpr Protocol protocols[] = {{"redis", make_redis_decoder},
                                  {"postgres", make_postgres_decoder},
                                  {"mysql", make_mysql_decoder}};

}  // namespace

class WireLog::ConnectionTap final : public programs::Tap {
 public:
  ConnectionTap(WireLog& log, Env& client, std::string server, const Protocol& protocol)
      : log_(log),
        client_(static_cast<sim::Node&>(client)),
        world_(client_.world()),
        server_(std::move(server)),
        is_redis_(protocol.name == "redis"),
        decoder_(protocol.make_decoder()),
        number_(++log.connections_) {}
  ConnectionTap(const ConnectionTap&) = delete;
  ConnectionTap& operator=(const ConnectionTap&) = delete;
  ~ConnectionTap() override { log_.closed_[number_] = world_.now(); }

  void sent(std::string_view bytes) override {
    for (const WireRequest& request : decoder_->read_requests(bytes)) {
      Meaning meaning = is_redis_ ? meaning_of_command(request, log_.scripts_, client_.wall_now())
                                  : follow_transaction(SqlText(request.front()));
      const std::size_t index = log_.statements_.size();
      if (meaning.call.action == LockCall::Action::acquire) {
        log_.waiters_[meaning.call.lock].attempts.push_back(index);
        log_.on_step(client_, "acquiring");
      }
      if (meaning.kind == WireStatementKind::commit) log_.on_step(client_, "committing");
      unanswered_.push_back(index);
      log_.statements_.push_back(
          {.sent = world_.now(),
           .client = client_.name(),
           .server = server_,
           .connection = number_,
           .kind = meaning.kind,
           .object = std::move(meaning.object),
           .text = cut(is_redis_ ? redis::as_typed(request) : request.front(), longest_statement)});
      log_.calls_.push_back(std::move(meaning.call));
      if (is_in_transaction_ && meaning.kind == WireStatementKind::write)
        uncommitted_.push_back(index);
    }
  }

  void received(std::string_view bytes) override {
    for (const WireReply& reply : decoder_->read_replies(bytes)) {
      if (unanswered_.empty()) return;
      const std::size_t index = unanswered_.front();
      unanswered_.pop_front();
      if (is_redis_ && reply.text == "QUEUED") {
        queued_.push_back(index);
        continue;
      }
      // The reply to EXEC has those of the queued commands, unless the transaction was aborted.
      const std::vector<std::size_t> queued = std::exchange(queued_, {});
      for (std::size_t i = 0; i < queued.size(); ++i) {
        answer(queued[i], i < reply.items.size() ? reply.items[i] : WireReply{"aborted", true});
      }
      answer(index, reply);
    }
  }

 private:
  Meaning follow_transaction(const SqlText& sql) {
    const std::string verb = sql.verb();
    if (verb == "SET" && sql.has("AUTOCOMMIT")) autocommits_ = !sql.has("0") && !sql.has("OFF");
    is_in_transaction_ |= verb == "BEGIN" || verb == "START" || !autocommits_;
    Meaning meaning = meaning_of_sql(sql, is_in_transaction_);
    if (meaning.call.action == LockCall::Action::end_transaction) is_in_transaction_ = false;
    return meaning;
  }

  void answer(std::size_t index, const WireReply& reply) {
    WireStatement& statement = log_.statements_[index];
    LockCall& call = log_.calls_[index];
    statement.answered = world_.now();
    statement.reply = cut(reply.text, longest_statement);
    statement.failed = reply.is_error;
    call.succeeded = call.is_granted_by(reply);
    const bool is_write = statement.kind == WireStatementKind::write && !reply.is_error;
    if (reply.is_empty || reply.is_error) {
      std::erase(uncommitted_, index);
    } else if (is_write && std::ranges::count(uncommitted_, index) == 0) {
      statement.committed = statement.answered;
    }
    if (call.action == LockCall::Action::end_transaction) {
      // PostgreSQL answers ROLLBACK to the COMMIT of a transaction that has failed.
      const bool commits = statement.kind == WireStatementKind::commit && !reply.is_error &&
                           reply.text != "ROLLBACK";
      std::erase_if(uncommitted_, [&](std::size_t write) {
        if (write < index && commits) log_.statements_[write].committed = statement.answered;
        return write < index;
      });
    }
    if (!reply.is_error) log_.note_reply(index, client_);
  }

  WireLog& log_;
  sim::Node& client_;
  sim::World& world_;
  std::string server_;
  bool is_redis_;
  std::unique_ptr<Decoder> decoder_;
  std::uint64_t number_;
  bool autocommits_ = true;
  bool is_in_transaction_ = false;
  std::deque<std::size_t> unanswered_;
  std::vector<std::size_t> queued_;       // between MULTI and EXEC
  std::vector<std::size_t> uncommitted_;  // SQL writes
};

std::unique_ptr<programs::Tap> WireLog::tap(Env& client, const std::string& server,
                                            const std::string& protocol) {
  const auto* const known = std::ranges::find(protocols, protocol, &Protocol::name);
  if (known == std::end(protocols)) return nullptr;
  return std::make_unique<ConnectionTap>(*this, client, server, *known);
}

void WireLog::note_reply(std::size_t index, Env& client) {
  using Action = LockCall::Action;
  const LockCall& call = calls_[index];
  const auto waiters = waiters_.find(call.lock);
  if (waiters == waiters_.end()) {
    const WireStatementKind kind = statements_[index].kind;
    if (kind == WireStatementKind::read) on_step(client, "read");
    if (kind == WireStatementKind::write) on_step(client, "wrote");
    return;
  }
  if (!call.succeeded) return;
  if (call.action == Action::acquire) on_step(client, "granted");
  if (call.action == Action::release || call.action == Action::remove) {
    waiters->second.expiry = {};
    on_step(client, "releasing");
  }
  if (call.action != Action::acquire && call.action != Action::extend) return;
  waiters->second = {
      .attempts = {},
      .expiry = call.lease > 0s ? statements_[index].sent + call.lease : WorldTime{}};
}

std::vector<std::size_t> WireLog::stuck_attempts(WorldTime healed, WorldTime now) const {
  std::vector<std::size_t> stuck;
  for (const auto& [lock, waiters] : waiters_) {
    if (waiters.expiry > now || waiters.attempts.empty()) continue;
    if (calls_[waiters.attempts.back()].lease > longest_awaited_lease) continue;
    const WireStatement& last = statements_[waiters.attempts.back()];
    const bool is_blocked = last.answered == never && !closed_.contains(last.connection);
    const bool keeps_trying =
        waiters.attempts.size() >= refusals_of_a_waiter && now - last.sent < longest_retry_interval;
    const bool began_early = statements_[waiters.attempts.front()].sent <= healed + 1s;
    if (!began_early || (!is_blocked && !keeps_trying)) continue;
    std::ranges::copy_if(waiters.attempts, std::back_inserter(stuck),
                         [&](std::size_t index) { return statements_[index].answered > healed; });
  }
  return stuck;
}

std::string describe_message(std::string_view bytes) {
  const std::string_view line = bytes.substr(0, bytes.find("\r\n"));
  const std::size_t version = line.find(" HTTP/1.");
  std::optional<std::string> text;
  if (line.starts_with("HTTP/1.") || version != std::string_view::npos) text = line;
  if (!text) text = redis::as_typed(bytes);
  if (!text) text = describe_postgres(bytes);
  if (!text) text = describe_mysql(bytes);
  return cut(text ? *text : bytes, longest_statement);
}

}  // namespace lockstep::deployment
