#include "programs/net/tls_end.hpp"

#include <openssl/pem.h>
#include <openssl/ssl.h>

#include <algorithm>
#include <span>
#include <utility>

#include "programs/net/tls_library.hpp"

namespace lockstep::programs {
namespace {

/// Where a client can begin TLS, and how its stream begins in that case.
struct TlsUpgrade {
  std::uint64_t at;
  char first_byte;
};
constexpr TlsUpgrade tls_upgrades[] = {
    {0, SSL3_RT_HANDSHAKE},
    {8, 0},    // after PostgreSQL's SSLRequest
    {16, 0},   // after its refused GSSENCRequest, and its SSLRequest
    {36, 32},  // after MySQL's SSLRequest, which is a packet of 32 bytes
};

bool is_client_hello(std::string_view bytes) {
  return bytes.size() > SSL3_RT_HEADER_LENGTH && bytes.starts_with("\x16\x03") &&
         bytes[SSL3_RT_HEADER_LENGTH] == SSL3_MT_CLIENT_HELLO;
}

TlsEnd& end_of(SSL* session) {
  return *static_cast<TlsEnd*>(SSL_get_app_data(session));
}

/// `header` is the size of the lengths and types that come before the extension's content.
std::string hello_extension(SSL* session, unsigned type, std::size_t header) {
  const unsigned char* bytes = nullptr;
  std::size_t size = 0;
  if (SSL_client_hello_get0_ext(session, type, &bytes, &size) != 1 || size < header) return {};
  return {bytes + header, bytes + size};
}

std::shared_ptr<EVP_PKEY> parse_private_key(const std::string& pem) {
  const std::shared_ptr<BIO> source(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())),
                                    BIO_free);
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };
  return {PEM_read_bio_PrivateKey_ex(source.get(), nullptr, no_passphrase, nullptr, tls_library(),
                                     nullptr),
          EVP_PKEY_free};
}

}  // namespace

/// It accepts whatever the programs accept. A resumed session would depend on the host's clock.
SSL_CTX* TlsEnd::context() {
  static SSL_CTX* const shared = [] {
    SSL_CTX* const made = SSL_CTX_new_ex(tls_library(), nullptr, TLS_method());
    SSL_CTX_set_security_level(made, 0);
    SSL_CTX_set_dh_auto(made, 1);
    SSL_CTX_set_mode(made, SSL_MODE_NO_AUTO_CHAIN);
    SSL_CTX_set_options(made, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
    SSL_CTX_set_session_cache_mode(made, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(made, 0);
    SSL_CTX_set_cert_verify_callback(made, [](X509_STORE_CTX*, void*) { return 1; }, nullptr);
    SSL_CTX_set_client_hello_cb(made, on_hello, nullptr);
    SSL_CTX_set_alpn_select_cb(made, choose_protocol, nullptr);
    SSL_CTX_set_client_cert_cb(made, on_certificate_request);
    return made;
  }();
  return shared;
}

TlsEnd::TlsEnd(std::string key) : key_text_(std::move(key)) {}

TlsEnd::TlsEnd(const TlsSignal& hello) : tls_begins_(0) {
  open_session();
  SSL* const session = session_.get();
  SSL_set_connect_state(session);
  SSL_set_max_proto_version(session, hello.version);
  std::string name = hello.server_name;
  if (!name.empty())
    SSL_ctrl(session, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name, name.data());
  SSL_set_alpn_protos(session, reinterpret_cast<const unsigned char*>(hello.protocols.data()),
                      static_cast<unsigned>(hello.protocols.size()));
  advance();
}

void TlsEnd::open_session() {
  session_.reset(SSL_new(context()), SSL_free);
  SSL_set_ex_data(session_.get(), 0, this);
  SSL_set_bio(session_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
}

/// Suspends the client's handshake until the real server has finished its own.
int TlsEnd::on_hello(SSL* session, int*, void*) {
  TlsEnd& end = end_of(session);
  if (!end.server_.chain.empty()) return SSL_CLIENT_HELLO_SUCCESS;
  if (std::exchange(end.has_sent_hello_, true)) return SSL_CLIENT_HELLO_RETRY;
  const std::string versions = hello_extension(session, TLSEXT_TYPE_supported_versions, 1);
  end.signals_.push_back(
      {.version = versions.find("\x03\x04") != std::string::npos
                      ? TLS1_3_VERSION
                      : static_cast<int>(SSL_client_hello_get0_legacy_version(session)),
       .protocols = hello_extension(session, TLSEXT_TYPE_application_layer_protocol_negotiation, 2),
       .server_name = hello_extension(session, TLSEXT_TYPE_server_name, 5)});
  return SSL_CLIENT_HELLO_RETRY;
}

int TlsEnd::choose_protocol(SSL* session, const unsigned char** out, unsigned char* size,
                            const unsigned char*, unsigned, void*) {
  const std::string& chosen = end_of(session).server_.protocols;
  *out = reinterpret_cast<const unsigned char*>(chosen.data());
  *size = static_cast<unsigned char>(chosen.size());
  return chosen.empty() ? SSL_TLSEXT_ERR_NOACK : SSL_TLSEXT_ERR_OK;
}

/// MySQL always asks, and accepts a client without a certificate.
int TlsEnd::on_certificate_request(SSL* session, X509**, EVP_PKEY**) {
  end_of(session).server_.asks_for_certificate = true;
  return 0;
}

void TlsEnd::look_for_hello(std::uint64_t at, std::string_view bytes) {
  if (at == 0 && !bytes.empty()) first_byte_ = bytes.front();
  const auto* const upgrade = std::ranges::find_if(tls_upgrades, [&](const TlsUpgrade& one) {
    return one.first_byte == first_byte_ && one.at >= at && one.at < at + bytes.size() &&
           is_client_hello(bytes.substr(one.at - at));
  });
  if (upgrade == std::end(tls_upgrades)) return;
  key_ = parse_private_key(key_text_);
  if (!key_) return;
  tls_begins_ = decrypted_ = upgrade->at;
  open_session();
  SSL_set_accept_state(session_.get());
}

/// Decrypts those of the bytes that are new. Returns those that come before TLS.
std::string TlsEnd::feed(std::uint64_t at, std::string_view bytes) {
  if (!session_) look_for_hello(at, bytes);
  if (session_ && at <= decrypted_ && decrypted_ < at + bytes.size()) {
    const std::string_view fresh = bytes.substr(decrypted_ - at);
    BIO_write(SSL_get_rbio(session_.get()), fresh.data(), static_cast<int>(fresh.size()));
    decrypted_ += fresh.size();
    advance();
  }
  return std::string(bytes.substr(0, tls_begins_ - std::min(at, tls_begins_)));
}

std::string TlsEnd::from_program(std::string_view bytes) {
  std::string plaintext = feed(written_, bytes);
  written_ += bytes.size();
  for (; !records_.empty() && records_.front().end <= written_; records_.pop_front())
    plaintext += records_.front().plaintext;
  return plaintext;
}

std::string TlsEnd::preview(std::size_t unread, std::string_view bytes) {
  const std::size_t known = records_.size();
  std::string plaintext = feed(written_ + unread, bytes);
  for (std::size_t i = known; i < records_.size(); ++i) plaintext += records_[i].plaintext;
  return plaintext;
}

/// After a failure, the program closes its socket, which ends the other handshake too.
bool TlsEnd::shake_hands() {
  SSL* const session = session_.get();
  const int result = SSL_do_handshake(session);
  if (SSL_is_server(session) == 1) {
    if (SSL_get0_peer_certificate(session) != nullptr) problem_ = Problem::client_certificate;
    return result == 1;
  }
  if (result != 1) {
    if (server_.asks_for_certificate && SSL_get_error(session, result) == SSL_ERROR_SSL)
      problem_ = Problem::client_certificate;
    return false;
  }
  const STACK_OF(X509)* const chain = SSL_get_peer_cert_chain(session);
  for (int i = 0; i < sk_X509_num(chain); ++i)
    X509_up_ref(server_.chain.emplace_back(sk_X509_value(chain, i), X509_free).get());
  const unsigned char* protocol = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(session, &protocol, &size);
  server_.protocols.assign(protocol, protocol + size);
  server_.version = SSL_version(session);
  signals_.push_back(server_);
  return true;
}

bool TlsEnd::is_at_client() const {
  return SSL_is_server(session_.get()) == 1;
}

void TlsEnd::advance() {
  const TlsRandomScope random(random_counter_);
  is_established_ = is_established_ || shake_hands();
  if (!is_established_) return;
  SSL* const session = session_.get();
  char plaintext[SSL3_RT_MAX_PLAIN_LENGTH];
  std::size_t size = 0;
  while (SSL_read_ex(session, plaintext, sizeof plaintext, &size) == 1)
    records_.push_back({decrypted_ - BIO_ctrl_pending(SSL_get_rbio(session)), {plaintext, size}});
  if (SSL_get_error(session, 0) == SSL_ERROR_ZERO_RETURN &&
      !std::exchange(has_program_closed_, true))
    signals_.push_back({.kind = TlsSignal::Kind::closing});
  if (!from_peer_.empty()) SSL_write_ex(session, from_peer_.data(), from_peer_.size(), &size);
  from_peer_.clear();
  if (std::exchange(must_close_, false)) SSL_shutdown(session);
}

/// The client gets the real certificate, so its verification and SCRAM's channel binding, which is
/// a hash of that certificate (tls-server-end-point in RFC 5929), have their real results.
void TlsEnd::imitate(const TlsSignal& server) {
  SSL* const session = session_.get();
  server_ = server;
  if (server.chain.empty() ||
      SSL_use_cert_and_key(session, server.chain.front().get(), key_.get(), nullptr, 1) != 1) {
    problem_ = Problem::wrong_key;
    return;
  }
  for (const std::shared_ptr<X509>& issuer : std::span(server.chain).subspan(1))
    SSL_ctrl(session, SSL_CTRL_CHAIN_CERT, 1, issuer.get());
  SSL_set_min_proto_version(session, server.version);
  SSL_set_max_proto_version(session, server.version);
  if (server.asks_for_certificate) SSL_set_verify(session, SSL_VERIFY_PEER, nullptr);
}

void TlsEnd::from_peer(std::string_view plaintext) {
  (session_ ? from_peer_ : clear_for_program_) += plaintext;
  if (session_) advance();
}

void TlsEnd::from_peer(const TlsSignal& signal) {
  if (signal.kind == TlsSignal::Kind::accepted) imitate(signal);
  must_close_ |= signal.kind == TlsSignal::Kind::closing;
  advance();
}

std::string TlsEnd::take_bytes_for_program() {
  std::string bytes = std::exchange(clear_for_program_, {});
  char part[4096];
  std::size_t size = 0;
  while (session_ && BIO_read_ex(SSL_get_wbio(session_.get()), part, sizeof part, &size) == 1)
    bytes.append(part, size);
  return bytes;
}

std::vector<TlsSignal> TlsEnd::take_signals_for_peer() {
  if (decrypted_ > written_) return {};  // They may come from a preview.
  return std::exchange(signals_, {});
}

}  // namespace lockstep::programs
