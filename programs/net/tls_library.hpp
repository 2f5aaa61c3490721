#pragma once
// OpenSSL without the host's configuration and entropy, so that its bytes are the same in each run.
// Its connections keep nothing secret, and must never leave the simulation.

#include <openssl/types.h>

#include <cstdint>

namespace lockstep::programs {

/// It lives as long as the process, and all threads share it.
OSSL_LIB_CTX* tls_library();

/// While it exists, this thread's calls of the library take their random bytes from a counter.
class TlsRandomScope {
 public:
  explicit TlsRandomScope(std::uint64_t& counter);
  ~TlsRandomScope();
  TlsRandomScope(const TlsRandomScope&) = delete;
  TlsRandomScope& operator=(const TlsRandomScope&) = delete;

 private:
  std::uint64_t& counter_;
};

}  // namespace lockstep::programs
