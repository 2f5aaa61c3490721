#pragma once
// The protected resource as a worker sees it: http://resource/<name>, whose body is a number. GET
// reads it, PUT writes it; a fencing token goes into the header Fencing-Token, the version that was
// read into If-Match.

#include <deque>
#include <functional>
#include <memory>
#include <string>

#include "programs/program.hpp"
#include "programs/workers/resource_log.hpp"
#include "programs/workers/worker_session.hpp"

namespace lockstep::workers {

/// One connection of a worker: HTTP/1.1 (RFC 9112), without chunks.
class HttpResource final : public programs::Codec {
 public:
  /// `session` returns that of the node's current process, or null if there is none.
  HttpResource(std::function<WorkerSession*()> session, ResourceLog& log)
      : session_(std::move(session)), log_(log) {}

  Frame take(std::string& bytes) override;
  std::string bytes_of(const Frame& frame) override;
  void set_sender(std::uint64_t thread) override { thread_ = thread; }
  bool is_over() const override { return is_over_; }

 private:
  struct Asked {
    ResourceRequest request;
    bool last = false;  // it wants the connection to end with the answer
    std::string wrong;  // what the worker is told instead of an answer: "405 Method Not Allowed"
  };

  std::function<WorkerSession*()> session_;
  ResourceLog& log_;
  std::shared_ptr<void> open_ = std::make_shared<bool>();  // the log sees when this is destroyed
  std::deque<Asked> asked_;                                // and not answered yet
  std::uint64_t thread_ = 0;
  bool is_over_ = false;
};

}  // namespace lockstep::workers
