#pragma once
// The protected resource as a worker sees it: http://resource/<name>, whose body is a number. GET
// reads it and PUT writes it. The Fencing-Token header carries the fencing token, and If-Match
// carries the version that a write is based on.

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "programs/program.hpp"
#include "programs/workers/resource_log.hpp"
#include "programs/workers/worker_session.hpp"

namespace lockstep::workers {

/// Translates one HTTP/1.1 connection of a worker to and from the messages of the resource.
class HttpResource final : public programs::Codec {
 public:
  /// `session` returns the session of the node's current process, or null if there is none.
  HttpResource(std::function<WorkerSession*()> session, ResourceLog& log);
  ~HttpResource() override;

  /// An invalid request becomes a plain read, so that its error takes one round trip, too.
  Frame take(std::string& bytes) override;
  std::string bytes_of(const Frame& frame) override;
  void set_sender(std::uint64_t thread) override { thread_ = thread; }
  bool is_over() const override { return is_over_; }

 private:
  class RequestReader;  // keeps Boost.Beast out of this header

  struct PendingRequest {
    ResourceRequest request;
    bool closes_connection = false;
    std::string error_response;  // sent instead of the resource's answer; empty for valid requests
  };

  std::function<WorkerSession*()> session_;
  ResourceLog& log_;
  std::unique_ptr<RequestReader> reader_;
  std::shared_ptr<void> open_ = std::make_shared<bool>();  // the log sees when this is destroyed
  std::deque<PendingRequest> pending_;                     // oldest first
  std::uint64_t thread_ = 0;
  bool is_over_ = false;
};

}  // namespace lockstep::workers
