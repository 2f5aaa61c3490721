#pragma once
// One call to a store whose API is HTTP, in either version of HTTP. Only the requests show which
// store it is.

#include <optional>
#include <string>
#include <string_view>

#include "formats/protocols/decoder.hpp"
#include "formats/protocols/http_message.hpp"

namespace lockstep::protocols {

struct StoreApi {
  Protocol protocol;
  /// It gets no body. `is_known` says that the connection has had a request of this API.
  bool (*matches)(const WholeHttpMessage& request, bool is_known);
  /// Whether the shape depends on the body, so that the event must wait for it.
  bool needs_body;
  /// Sets the name, shape, text and accesses, and the action unless the accesses imply it.
  void (*describe)(const WholeHttpMessage& request, Event& event);
  /// Corrects a result that follows from the status alone, in which all accesses have an effect if
  /// the status is below 300.
  void (*read_reply)(const WholeHttpMessage& reply, Event& event);
  /// What the store answers if it does not know whether the call took effect.
  WholeHttpMessage (*error)();
  /// Takes whole notifications from the endless reply to an event that subscribes.
  void (*read_changes)(WholeHttpMessage& reply, const Event& event, EventSink& sink) = nullptr;
};

extern const StoreApi dynamodb_api;
extern const StoreApi s3_api;
extern const StoreApi kubernetes_api;
extern const StoreApi consul_api;

/// Null for any other request. `known` is the API of an earlier request on the connection, or null.
const StoreApi* store_api_of(const WholeHttpMessage& head, const EventSink& sink,
                             const StoreApi* known);

class StoreCall {
 public:
  StoreCall(EventSink& sink, const StoreApi& api, WholeHttpMessage head)
      : sink_(sink), api_(api), request_(std::move(head)) {}

  /// Call it at least once, even without a body.
  void add_to_request(std::string_view body, bool is_complete);
  void begin_reply(WholeHttpMessage head) { reply_ = std::move(head); }
  void add_to_reply(std::string_view body, bool is_complete);
  /// The server has ended the call without a complete reply.
  void abort();
  /// The client gets the API's error. The accesses still show what the server did.
  void fail() { is_failed_ = true; }

  const StoreApi& api() const { return api_; }
  const std::string& method() const { return request_.method; }
  /// Null while it waits for the body.
  const Event* event() const { return event_; }
  bool is_answered() const { return is_answered_; }
  bool is_failed() const { return is_failed_; }

 private:
  Event described() const;
  void read_result(const WholeHttpMessage& reply, Event& event) const;
  void answer();

  EventSink& sink_;
  const StoreApi& api_;
  WholeHttpMessage request_;
  WholeHttpMessage reply_;
  Event* event_ = nullptr;
  bool is_answered_ = false;
  bool is_failed_ = false;
};

/// The store has answered that a condition does not hold, or that a key is missing.
void set_no_effect(Event& event);

}  // namespace lockstep::protocols
