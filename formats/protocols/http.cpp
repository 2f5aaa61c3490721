// HTTP/1.0 and HTTP/1.1 (RFC 9112).
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/status.hpp>
#include <deque>
#include <limits>
#include <utility>

#include "core/cut.hpp"
#include "core/without_ids.hpp"
#include "formats/protocols/conversation.hpp"
#include "formats/protocols/decoder.hpp"
#include "formats/protocols/http_message.hpp"
#include "formats/protocols/http_stores/store_call.hpp"
#include "formats/protocols/values.hpp"

namespace lockstep::protocols {
namespace {

namespace http = boost::beast::http;
using BeastError = boost::beast::error_code;
using BeastText = boost::beast::string_view;

constexpr std::size_t longest_kept_body = 4096;
constexpr std::uint32_t longest_head = 1 << 20;

/// Keeps the head of one message, and the beginning of its body.
template <bool IsRequest>
class HttpMessage final : public http::basic_parser<IsRequest> {
 public:
  HttpMessage() {
    this->body_limit(std::numeric_limits<std::uint64_t>::max());
    this->header_limit(longest_head);
  }

  /// Returns false if the bytes are not HTTP.
  bool read(std::string_view& buffer, bool stops_after_head = false) {
    while (!buffer.empty() && !(stops_after_head ? this->is_header_done() : this->is_done())) {
      BeastError error;
      buffer.remove_prefix(this->put(boost::asio::buffer(buffer.data(), buffer.size()), error));
      if (error) return error == http::error::need_more;
    }
    return true;
  }

  std::string method;
  std::string target;
  int status = 0;
  std::string reason;
  std::vector<Field> headers;
  std::string body;
  std::size_t kept_body = longest_kept_body;

  WholeHttpMessage whole() const {
    WholeHttpMessage message{method, target, status, {}, body};
    for (const Field& header : headers)
      message.headers.emplace_back(header.name, header.value.bytes);
    return message;
  }

 private:
  void on_request_impl(http::verb, BeastText name, BeastText path, int, BeastError&) override {
    method = std::string(name);
    target = std::string(path);
  }
  void on_response_impl(int code, BeastText text, int, BeastError&) override {
    status = code;
    reason = std::string(text);
  }
  void on_field_impl(http::field, BeastText name, BeastText value, BeastError&) override {
    headers.push_back({to_lower(std::string(name)), string_value(std::string(value))});
  }
  std::size_t on_body_impl(BeastText bytes, BeastError&) override {
    body.append(bytes.data(), std::min(bytes.size(), kept_body - body.size()));
    return bytes.size();
  }
  std::size_t on_chunk_body_impl(std::uint64_t, BeastText bytes, BeastError& error) override {
    return on_body_impl(bytes, error);
  }
  void on_header_impl(BeastError&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, BeastError&) override {}
  void on_chunk_header_impl(std::uint64_t, BeastText, BeastError&) override {}
  void on_finish_impl(BeastError&) override {}
};

/// The JSON member "TTL", in seconds, with which the APIs of etcd and Consul ask for a lease.
Duration ttl_in_body(std::string_view body) {
  constexpr std::string_view name = "\"TTL\":";
  const std::size_t at = body.find(name);
  if (at == std::string_view::npos) return {};
  body.remove_prefix(std::min(body.find_first_not_of(" \"", at + name.size()), body.size()));
  const std::string_view digits = body.substr(0, body.find_first_not_of("0123456789"));
  return std::chrono::seconds(parse_number<std::uint32_t>(digits).value_or(0));
}

Event event_of_request(const HttpMessage<true>& request) {
  const std::string path = request.target.substr(0, request.target.find('?'));
  const bool is_safe = is_one_of(request.method, {"GET", "HEAD", "OPTIONS"});
  return {.protocol = Protocol::http,
          .action = Event::Action::request,
          .name = request.method,
          .statement = request.target,
          .parameters = {string_value(request.body)},
          .shape = request.method + " " + without_ids(path),
          .text = cut(request.method + " " + request.target, longest_text),
          .accesses = {{.kind = is_safe ? DataAccess::Kind::read : DataAccess::Kind::overwrite,
                        .object = path,
                        .ttl = ttl_in_body(request.body)}}};
}

std::string closing_response(const WholeHttpMessage& response, bool has_body) {
  const BeastText reason = http::obsolete_reason(static_cast<http::status>(response.status));
  std::string bytes = "HTTP/1.1 " + std::to_string(response.status) + " " + std::string(reason);
  for (const auto& [name, value] : response.headers)
    bytes.append("\r\n").append(name).append(": ").append(value);
  return bytes + "\r\nContent-Length: " + std::to_string(response.body.size()) +
         "\r\nConnection: close\r\n\r\n" + (has_body ? response.body : "");
}

class HttpDecoder final : public Decoder {
 public:
  explicit HttpDecoder(EventSink& sink) : sink_(sink) {}

  bool read_requests(std::string_view& buffer) override {
    while (!buffer.empty()) {
      if (!sending_) {
        if (!request_->read(buffer, true)) return false;
        if (!request_->is_header_done()) break;
        begin_exchange();
      }
      if (!request_->read(buffer)) return false;
      read_request_body();
      if (!request_->is_done()) break;
      request_ = std::make_unique<HttpMessage<true>>();
      sending_ = nullptr;
    }
    return true;
  }

  bool read_replies(std::string_view& buffer) override {
    while (!buffer.empty()) {
      if (unanswered_.empty()) return false;
      Exchange& exchange = *unanswered_.front();
      if (!response_->got_some()) response_->skip(exchange.method == "HEAD");
      if (exchange.call) response_->kept_body = largest_message;
      const bool had_head = response_->is_header_done();
      if (!response_->read(buffer)) return false;
      if (exchange.call && response_->is_header_done()) read_store_reply(*exchange.call, had_head);
      if (!response_->is_done()) break;
      const bool switches = response_->status == 101 || exchange.method == "CONNECT";
      if (response_->status >= 200 || switches) {
        answer();
      } else {
        sink_.mention(status_line());
        if (altered_ && response_->status == 100) *altered_ += "HTTP/1.1 100 Continue\r\n\r\n";
      }
      response_ = std::make_unique<HttpMessage<false>>();
      if (switches) return false;
    }
    return true;
  }

  /// A response without a length ends with the connection. One that is cut off has its status.
  void end() override {
    if (!unanswered_.empty() && response_->is_header_done()) answer();
    unanswered_.clear();
  }

  std::optional<Protocol> store() const override {
    return api_ != nullptr ? std::optional(api_->protocol) : std::nullopt;
  }

  /// The error closes the connection, so nothing of the server follows it.
  bool fail_call(const Event& event, std::size_t) override {
    if (unanswered_.size() != 1 || altered_ || response_->got_some()) return false;
    std::optional<StoreCall>& call = unanswered_.front()->call;
    if (!call || call->event() != &event) return false;
    call->fail();
    altered_.emplace();
    return true;
  }

  std::optional<std::string> take_altered_replies() override {
    return altered_ ? std::exchange(altered_, "") : std::nullopt;
  }

 private:
  /// It has either a plain request's event or a store's call.
  struct Exchange {
    std::string method;
    Event* event = nullptr;
    std::optional<StoreCall> call{};
  };

  void begin_exchange() {
    sending_ = unanswered_.emplace_back(std::make_shared<Exchange>(Exchange{request_->method}));
    WholeHttpMessage head = request_->whole();
    const StoreApi* const api = store_api_of(head, sink_, api_);
    if (api == nullptr) return;
    api_ = api;
    sending_->call.emplace(sink_, *api, std::move(head));
    request_->kept_body = largest_message;
  }

  void read_request_body() {
    if (sending_->call) {
      sending_->call->add_to_request(std::exchange(request_->body, {}), request_->is_done());
    } else if (sending_->event == nullptr) {
      // A server may answer before it has the body, so the event begins with the head.
      sending_->event = &sink_.add(event_of_request(*request_));
    } else if (request_->is_done()) {
      sending_->event->parameters = {string_value(request_->body)};
      sending_->event->accesses.front().ttl = ttl_in_body(request_->body);
    }
  }

  void read_store_reply(StoreCall& call, bool had_head) {
    if (response_->status < 200) return;
    const std::string body = std::exchange(response_->body, {});
    if (!had_head) call.begin_reply(response_->whole());
    const bool was_answered = call.is_answered();
    call.add_to_reply(body, response_->is_done());
    if (altered_ && call.is_failed() && call.is_answered() && !was_answered)
      *altered_ += closing_response(call.api().error(), call.method() != "HEAD");
  }

  std::string status_line() const {
    return cut(std::to_string(response_->status) + " " + response_->reason, longest_text);
  }

  void answer() {
    const std::shared_ptr<Exchange> exchange = std::move(unanswered_.front());
    unanswered_.pop_front();
    if (exchange->call) {
      if (response_->need_eof()) exchange->call->add_to_reply({}, true);
      return exchange->call->abort();
    }
    Event& event = *exchange->event;
    const bool is_ok = response_->status < 400;
    event.result = {.status = is_ok ? EventResult::Status::ok : EventResult::Status::error,
                    .code = std::to_string(response_->status),
                    .text = status_line(),
                    .rows = {{string_value(response_->body)}},
                    .headers = response_->headers};
    event.accesses.front().has_effect = is_ok;
    if (is_ok) event.committed_by = event.index;
    sink_.complete(event);
  }

  EventSink& sink_;
  std::unique_ptr<HttpMessage<true>> request_ = std::make_unique<HttpMessage<true>>();
  std::unique_ptr<HttpMessage<false>> response_ = std::make_unique<HttpMessage<false>>();
  std::shared_ptr<Exchange> sending_;
  std::deque<std::shared_ptr<Exchange>> unanswered_;
  const StoreApi* api_ = nullptr;  // of the last call to a store
  std::optional<std::string> altered_;
};

}  // namespace

Match is_http_request(std::string_view bytes) {
  const std::string_view line = bytes.substr(0, bytes.find_first_of("\r\n"));
  const bool is_text = !line.empty() && line.front() >= 'A' && line.front() <= 'Z' &&
                       std::ranges::none_of(line, [](unsigned char c) { return c < ' '; });
  if (!is_text || line.size() > longest_head) return Match::no;
  if (bytes.find('\n') == std::string_view::npos) return Match::too_early;
  return line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0") ? Match::yes : Match::no;
}

std::optional<WholeHttpMessage> take_http_request(std::string& bytes) {
  HttpMessage<true> request;
  request.kept_body = bytes.size();
  std::string_view rest = bytes;
  if (!request.read(rest)) return WholeHttpMessage();
  if (!request.is_done()) return std::nullopt;
  bytes.erase(0, bytes.size() - rest.size());
  return request.whole();
}

WholeHttpMessage take_http_response(std::string_view& bytes, const std::string& method) {
  for (;;) {
    HttpMessage<false> response;
    response.kept_body = bytes.size();
    response.skip(method == "HEAD");
    if (!response.read(bytes) || !response.is_done() || response.status >= 200)
      return response.whole();
  }
}

std::unique_ptr<Decoder> make_http_decoder(EventSink& sink) {
  return std::make_unique<HttpDecoder>(sink);
}

}  // namespace lockstep::protocols
