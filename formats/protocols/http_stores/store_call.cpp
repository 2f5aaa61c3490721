#include "formats/protocols/http_stores/store_call.hpp"

#include <algorithm>

#include "core/cut.hpp"
#include "formats/protocols/values.hpp"
#include "formats/text/gzip.hpp"

namespace lockstep::protocols {
namespace {

/// DynamoDB's requests and Kubernetes' objects are smaller. Of S3's objects, the beginning is
/// enough.
constexpr std::size_t longest_store_body = 4 << 20;

void append_to_body(WholeHttpMessage& message, std::string_view bytes) {
  message.body += bytes.substr(0, longest_store_body - message.body.size());
}

}  // namespace

const StoreApi* store_api_of(const WholeHttpMessage& head, const EventSink& sink,
                             const StoreApi* known) {
  for (const StoreApi* api : {&dynamodb_api, &s3_api, &kubernetes_api, &consul_api}) {
    if (sink.wants(api->protocol) && api->matches(head, api == known)) return api;
  }
  return nullptr;
}

void set_no_effect(Event& event) {
  event.result.status = EventResult::Status::ok;
  for (DataAccess& access : event.accesses) access.has_effect = false;
}

Event StoreCall::described() const {
  Event event{.protocol = api_.protocol,
              .statement = request_.target,
              .clock = event_ != nullptr ? event_->clock : sink_.clock()};
  api_.describe(request_, event);
  event.text = cut(event.text, longest_text);
  event.shape = cut(event.shape, longest_text);
  if (event.action != Event::Action::other || event.accesses.empty()) return event;
  const bool writes = std::ranges::any_of(event.accesses, &DataAccess::writes);
  event.action = writes ? Event::Action::write : Event::Action::read;
  return event;
}

void StoreCall::add_to_request(std::string_view body, bool is_complete) {
  append_to_body(request_, body);
  if (event_ == nullptr) {
    // A client that expects "100 Continue" sends no body until the server has answered.
    const bool waits = !is_complete && api_.needs_body && request_.header("expect").empty();
    if (waits && reply_.status == 0) return;
    event_ = &sink_.add(described());
    event_->transaction = event_->index;
  } else if (is_complete && !is_answered_) {
    Event whole = described();
    event_->action = whole.action;
    event_->text = std::move(whole.text);
    event_->accesses = std::move(whole.accesses);
  }
}

void StoreCall::add_to_reply(std::string_view body, bool is_complete) {
  if (reply_.status == 0) return;
  add_to_request({}, false);
  append_to_body(reply_, body);
  const bool is_endless = event_->action == Event::Action::subscribe && reply_.status == 200;
  if (!is_answered_ && (is_complete || is_endless)) answer();
  if (is_endless && !is_failed_) api_.read_changes(reply_, *event_, sink_);
}

void StoreCall::abort() {
  if (is_answered_ || event_ == nullptr) return;
  is_answered_ = true;
  event_->result = {EventResult::Status::error, "Aborted", "the reply was cut off"};
  sink_.complete(*event_);
}

void StoreCall::read_result(const WholeHttpMessage& reply, Event& event) const {
  const bool is_ok = reply.status < 300;
  event.result = {.status = is_ok ? EventResult::Status::ok : EventResult::Status::error,
                  .code = std::to_string(reply.status),
                  .text = is_ok ? "OK" : "HTTP " + std::to_string(reply.status)};
  for (DataAccess& access : event.accesses) access.has_effect = is_ok;
  api_.read_reply(reply, event);
  event.result.text = cut(event.result.text, longest_text);
}

void StoreCall::answer() {
  is_answered_ = true;
  if (reply_.header("content-encoding") == "gzip" && event_->action != Event::Action::subscribe)
    reply_.body = gunzip(reply_.body, longest_store_body).value_or("");
  read_result(reply_, *event_);
  if (event_->result.is_ok()) event_->committed_by = event_->index;
  if (is_failed_) {
    Event as_seen = *event_;
    read_result(api_.error(), as_seen);
    event_->result = std::move(as_seen.result);
  }
  sink_.complete(*event_);
}

}  // namespace lockstep::protocols
