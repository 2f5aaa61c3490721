// The generator is a provider of OpenSSL 3, as provider-rand(7ssl) describes it.
#include "programs/net/tls_library.hpp"

#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/provider.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>

#include <climits>
#include <span>
#include <utility>

#include "core/random.hpp"

namespace lockstep::programs {
namespace {

constexpr const char* generator_name = "lockstep";
thread_local std::uint64_t random_counter = 0;

void* new_generator(void* provider, void*, const OSSL_DISPATCH*) {
  return provider;
}

void free_generator(void*) {}

int start_generator(void*, unsigned, int, const unsigned char*, std::size_t, const OSSL_PARAM*) {
  return 1;
}

int needs_no_work(void*) {
  return 1;
}

int generate_bytes(void*, unsigned char* out, std::size_t size, unsigned, int, const unsigned char*,
                   std::size_t) {
  for (unsigned char& byte : std::span(out, size))
    byte = static_cast<unsigned char>(mix64(++random_counter));
  return 1;
}

int describe_generator(void*, OSSL_PARAM* wanted) {
  for (const auto& [name, value] : {std::pair(OSSL_RAND_PARAM_STATE, EVP_RAND_STATE_READY),
                                    std::pair(OSSL_RAND_PARAM_STRENGTH, 256),
                                    std::pair(OSSL_RAND_PARAM_MAX_REQUEST, INT_MAX)}) {
    OSSL_PARAM* const parameter = OSSL_PARAM_locate(wanted, name);
    if (parameter != nullptr) OSSL_PARAM_set_int(parameter, value);
  }
  return 1;
}

OSSL_DISPATCH dispatch_entry(int id, auto* function) {
  return {id, reinterpret_cast<void (*)()>(function)};
}

const OSSL_ALGORITHM* provided_algorithms(void*, int operation, int* no_cache) {
  static const OSSL_DISPATCH functions[] = {
      dispatch_entry(OSSL_FUNC_RAND_NEWCTX, new_generator),
      dispatch_entry(OSSL_FUNC_RAND_FREECTX, free_generator),
      dispatch_entry(OSSL_FUNC_RAND_INSTANTIATE, start_generator),
      dispatch_entry(OSSL_FUNC_RAND_UNINSTANTIATE, needs_no_work),
      dispatch_entry(OSSL_FUNC_RAND_ENABLE_LOCKING, needs_no_work),
      dispatch_entry(OSSL_FUNC_RAND_GENERATE, generate_bytes),
      dispatch_entry(OSSL_FUNC_RAND_GET_CTX_PARAMS, describe_generator),
      {}};
  static const OSSL_ALGORITHM generators[] = {{generator_name, "", functions, nullptr}, {}};
  *no_cache = 0;
  return operation == OSSL_OP_RAND ? generators : nullptr;
}

int start_provider(const OSSL_CORE_HANDLE*, const OSSL_DISPATCH*, const OSSL_DISPATCH** out,
                   void** provider) {
  static OSSL_DISPATCH functions[] = {
      dispatch_entry(OSSL_FUNC_PROVIDER_QUERY_OPERATION, provided_algorithms), {}};
  *out = functions;
  *provider = functions;  // There is no state, but null would mean a failure.
  return 1;
}

}  // namespace

OSSL_LIB_CTX* tls_library() {
  static OSSL_LIB_CTX* const library = [] {
    OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, nullptr);
    OSSL_LIB_CTX* const made = OSSL_LIB_CTX_new();
    OSSL_PROVIDER_add_builtin(made, generator_name, start_provider);
    OSSL_PROVIDER_load(made, generator_name);
    OSSL_PROVIDER_load(made, "default");
    RAND_set_DRBG_type(made, generator_name, nullptr, nullptr, nullptr);
    return made;
  }();
  return library;
}

TlsRandomScope::TlsRandomScope(std::uint64_t& counter) : counter_(counter) {
  random_counter = counter;
  ERR_clear_error();  // SSL_get_error would report the error of another connection.
}

TlsRandomScope::~TlsRandomScope() {
  counter_ = random_counter;
}

}  // namespace lockstep::programs
