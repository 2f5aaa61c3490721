#pragma once
// Ends TLS at a program's socket, so that the network, its taps and its faults see plaintext.
// docs/decisions/0035-end-tls-at-both-programs.md gives the reasons.

#include <openssl/types.h>

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/digest.hpp"

namespace lockstep::programs {

/// What the two ends tell each other over the network, so that a handshake needs both programs.
struct TlsSignal {
  enum class Kind : std::uint8_t { hello, accepted, closing };

  Kind kind = Kind::hello;
  int version = 0;          // the client's highest, or the server's choice
  std::string protocols{};  // of ALPN: the client's list, or the server's choice
  std::string server_name{};
  std::vector<std::shared_ptr<X509>> chain{};  // the server's own certificate comes first
  bool asks_for_certificate = false;

  void fold(Digest& digest) const { digest.fold(static_cast<std::uint64_t>(kind)); }
  std::string describe() const { return kind == Kind::closing ? "(TLS close)" : "(TLS handshake)"; }
};

class TlsEnd {
 public:
  /// The end at a client, with the server's key in PEM format. Bytes pass unchanged until the
  /// client begins a handshake, and also afterwards if the key cannot be read.
  explicit TlsEnd(std::string key);
  /// The end at a server. It begins a handshake at once.
  explicit TlsEnd(const TlsSignal& hello);
  TlsEnd(const TlsEnd&) = delete;
  TlsEnd& operator=(const TlsEnd&) = delete;

  /// Returns the plaintext of the next bytes that the program has written.
  std::string from_program(std::string_view bytes);
  /// The same for bytes that it is about to write, after `unread` bytes that `from_program` has
  /// yet to get. It changes nothing that the other functions return.
  std::string preview(std::size_t unread, std::string_view bytes);
  void from_peer(std::string_view plaintext);
  void from_peer(const TlsSignal& signal);

  std::string take_bytes_for_program();
  /// They must be sent after all plaintext so far.
  std::vector<TlsSignal> take_signals_for_peer();
  /// Why the programs would not behave as they do without Lockstep.
  enum class Problem : std::uint8_t { none, client_certificate, wrong_key };
  Problem problem() const { return problem_; }
  /// Call it only after a handshake has begun.
  bool is_at_client() const;

 private:
  /// The plaintext of a record, and the position in the program's stream at which that ends.
  struct Record {
    std::uint64_t end = 0;
    std::string plaintext;
  };

  static SSL_CTX* context();
  static int on_hello(SSL* session, int*, void*);
  static int choose_protocol(SSL* session, const unsigned char** out, unsigned char* size,
                             const unsigned char*, unsigned, void*);
  static int on_certificate_request(SSL* session, X509**, EVP_PKEY**);

  void open_session();
  void look_for_hello(std::uint64_t at, std::string_view bytes);
  std::string feed(std::uint64_t at, std::string_view bytes);
  bool shake_hands();
  void advance();
  void imitate(const TlsSignal& server);

  std::string key_text_;
  std::shared_ptr<EVP_PKEY> key_;
  std::shared_ptr<SSL> session_;
  std::uint64_t random_counter_ = 0;
  char first_byte_ = 0;
  // These three are positions in the program's stream.
  std::uint64_t tls_begins_ = UINT64_MAX;
  std::uint64_t decrypted_ = 0;
  std::uint64_t written_ = 0;
  std::deque<Record> records_;
  std::string from_peer_;  // plaintext that waits for the handshake
  std::string clear_for_program_;
  std::vector<TlsSignal> signals_;
  TlsSignal server_{.kind = TlsSignal::Kind::accepted};
  bool has_sent_hello_ = false;
  bool is_established_ = false;
  bool has_program_closed_ = false;
  bool must_close_ = false;
  Problem problem_ = Problem::none;
};

}  // namespace lockstep::programs
