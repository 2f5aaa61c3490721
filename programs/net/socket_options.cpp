#include "programs/net/socket_options.hpp"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <cstring>

#include "programs/kernel/clocks.hpp"

namespace lockstep::programs {
namespace {

struct NumericOption {
  int level;
  int name;
  int fallback;
  int least = INT_MIN;
  int most = INT_MAX;
};
// From tcp(7), socket(7) and ip(7). The limits are in include/net/tcp.h.
constexpr NumericOption numeric_options[] = {
    {IPPROTO_TCP, TCP_KEEPIDLE, 7200, 1, 32'767},
    {IPPROTO_TCP, TCP_KEEPINTVL, 75, 1, 32'767},
    {IPPROTO_TCP, TCP_KEEPCNT, 9, 1, 127},
    {IPPROTO_TCP, TCP_SYNCNT, 6, 1, 127},
    {IPPROTO_TCP, TCP_USER_TIMEOUT, 0, 0},
    {IPPROTO_TCP, TCP_MAXSEG, 1448},
    {SOL_SOCKET, SO_RCVBUF, 212'992},
    {SOL_SOCKET, SO_SNDBUF, 212'992},
    {SOL_SOCKET, SO_RCVLOWAT, 1},
    {SOL_SOCKET, SO_SNDLOWAT, 1},
    {IPPROTO_IP, IP_TTL, 64},
};

const NumericOption* find_numeric_option(int level, int name) {
  const auto* const found = std::ranges::find_if(numeric_options, [&](const NumericOption& each) {
    return each.level == level && each.name == name;
  });
  return found == std::end(numeric_options) ? nullptr : found;
}

std::size_t size_of_option(int level, int name) {
  if (level == SOL_SOCKET && name == SO_LINGER) return sizeof(linger);
  if (level == SOL_SOCKET && (name == SO_RCVTIMEO || name == SO_SNDTIMEO)) return sizeof(timeval);
  if (level == IPPROTO_TCP && name == TCP_INFO) return sizeof(tcp_info);
  return sizeof(int);
}

template <class Value>
Value decode_option(const std::string& bytes) {
  Value value{};
  std::memcpy(&value, bytes.data(), std::min(sizeof value, bytes.size()));
  return value;
}

}  // namespace

int SocketOptions::set(int level, int name, std::string value) {
  if (level == SOL_SOCKET && value.size() < size_of_option(level, name)) return EINVAL;
  const NumericOption* const option = find_numeric_option(level, name);
  const int wanted = decode_option<int>(value);
  if (option != nullptr && (wanted < option->least || wanted > option->most)) return EINVAL;
  values_[{level, name}] = std::move(value);
  return 0;
}

std::string SocketOptions::get(int level, int name) const {
  const auto found = values_.find({level, name});
  if (found != values_.end()) return found->second;
  std::string bytes(size_of_option(level, name), '\0');
  if (const NumericOption* const option = find_numeric_option(level, name)) {
    std::memcpy(bytes.data(), &option->fallback, sizeof option->fallback);
  }
  return bytes;
}

int SocketOptions::number(int level, int name) const {
  return decode_option<int>(get(level, name));
}

Duration SocketOptions::timeout(int name) const {
  return to_duration(decode_option<timeval>(get(SOL_SOCKET, name)));
}

Duration SocketOptions::connect_timeout() const {
  const Duration user_timeout = tcp().user_timeout;
  if (user_timeout > 0s) return user_timeout;
  Duration total{};
  Duration backoff = 1s;
  for (int sent = 0; sent <= number(IPPROTO_TCP, TCP_SYNCNT); ++sent) {
    total += std::exchange(backoff, std::min<Duration>(backoff * 2, 120s));
  }
  return total;
}

bool SocketOptions::resets_on_close() const {
  const auto value = decode_option<linger>(get(SOL_SOCKET, SO_LINGER));
  return value.l_onoff != 0 && value.l_linger == 0;
}

sim::TcpOptions SocketOptions::tcp() const {
  sim::TcpOptions options;
  options.keepalive = is_on(SOL_SOCKET, SO_KEEPALIVE);
  options.keepalive_idle = std::chrono::seconds(number(IPPROTO_TCP, TCP_KEEPIDLE));
  options.probe_interval = std::chrono::seconds(number(IPPROTO_TCP, TCP_KEEPINTVL));
  options.probe_count = number(IPPROTO_TCP, TCP_KEEPCNT);
  options.user_timeout = std::chrono::milliseconds(number(IPPROTO_TCP, TCP_USER_TIMEOUT));
  return options;
}

}  // namespace lockstep::programs
