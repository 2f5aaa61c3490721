// The members of Network that open connections and carry their bytes.
#include <fcntl.h>

#include <algorithm>
#include <cerrno>

#include "core/cut.hpp"
#include "programs/kernel/kernel.hpp"
#include "programs/net/network.hpp"
#include "programs/net/wire.hpp"
#include "sim/channel.hpp"
#include "sim/world.hpp"

namespace lockstep::programs {
namespace {

constexpr unsigned max_listen_backlog = 4096;  // net.core.somaxconn

/// Bytes between two real programs. None: the sender will send no more (shutdown).
struct Bytes {
  std::string bytes;
  std::string text{};  // from the tap, if there is one
  void fold(Digest& digest) const { digest.fold(std::string_view(bytes)); }
  std::string describe() const { return text.empty() ? cut(bytes, longest_traced_bytes) : text; }
};

}  // namespace

Frame frame_of_bytes(std::string bytes, std::string text) {
  return make_frame(Bytes{std::move(bytes), std::move(text)});
}

const std::string* bytes_in(const Frame& frame) {
  const Bytes* const content = content_of<Bytes>(frame);
  return content == nullptr ? nullptr : &content->bytes;
}

int Network::listen(Socket& socket, int backlog) {
  if (socket.datagrams) return EOPNOTSUPP;
  if (socket.connection) return EINVAL;
  socket.max_backlog = std::min(static_cast<unsigned>(backlog), max_listen_backlog);
  if (socket.listens) return 0;
  if (socket.own.port == 0) socket.own.port = free_port();
  if (is_address_in_use(socket)) return EADDRINUSE;
  socket.listens = true;
  const auto [acceptor, is_new] = acceptors_.try_emplace(socket.own.port, nullptr);
  if (!is_new) return 0;
  kernel_.env().listen(socket.own.port);
  acceptor->second = welcome(socket.own.port);
  acceptor->second.frame().resume();
  return 0;
}

Network::Endpoints Network::endpoints_of(NodeId from, Ports ports) const {
  const NodeId self = kernel_.env().id();
  if (from != self) {
    const Endpoints remote{{ip_of(self), ports.to}, {ip_of(from), ports.from}};
    if (std::ranges::count(kernel_.shared_run().proxies, from) == 0 || listener_for(remote))
      return remote;
    const Endpoints local{{loopback_ip, ports.to}, {loopback_ip, ports.from}};
    if (listener_for(local)) return local;
    return {{loopback_ip, ports.to, true}, {loopback_ip, ports.from, true}};
  }
  for (const auto& client : sockets_) {
    const bool fits = client->own.port == ports.from && client->peer.port == ports.to;
    if (fits && !client->datagrams) return {client->peer, client->own};
  }
  return {{loopback_ip, ports.to}, {loopback_ip, ports.from}};
}

/// A listener on the exact address comes before one on all addresses. Listeners that share a port
/// through SO_REUSEPORT share the connections.
Socket* Network::listener_for(const Endpoints& ends) const {
  std::vector<Socket*> exact;
  std::vector<Socket*> wildcard;
  for (const auto& socket : sockets_) {
    if (!socket->listens || !socket->receives_at(ends.own)) continue;
    (socket->own.ip == any_ip ? wildcard : exact).push_back(socket.get());
  }
  const std::vector<Socket*>& best = exact.empty() ? wildcard : exact;
  if (best.empty()) return nullptr;
  return best[mix64(std::uint64_t{ends.peer.ip} << 16 | ends.peer.port) % best.size()];
}

sim::Admission Network::admit(NodeId from, Ports ports, std::size_t queued) const {
  const Socket* const listener = listener_for(endpoints_of(from, ports));
  if (listener == nullptr) return sim::Admission::refuse;
  // Linux queues one connection more than the backlog (sk_acceptq_is_full in include/net/sock.h).
  const bool is_full = listener->backlog.size() + queued > listener->max_backlog;
  return is_full ? sim::Admission::drop : sim::Admission::accept;
}

Task<void> Network::welcome(std::uint16_t port) {
  for (;;) {
    ConnectionPtr connection = co_await kernel_.env().accept(port);
    const Endpoints ends = endpoints_of(connection->peer(), connection->ports());
    Socket* const listener = listener_for(ends);
    if (!listener) continue;  // it was closed just now
    if (connection->peer() != kernel_.env().id()) kernel_.start().on_contact();
    kernel_.start().note_input("accepted", port, ends.peer.ip, ends.peer.port);
    Descriptor theirs;
    Socket& socket = make(theirs);
    socket.unaccepted = std::move(theirs);
    socket.connection = std::move(connection);
    if (const auto& tap = kernel_.shared_run().tap) {
      socket.tap =
          tap(kernel_.env(), {socket.connection->peer(), socket.connection->ports(), true});
    }
    socket.own = ends.own;
    socket.peer = ends.peer;
    socket.family = listener->family;
    socket.options = listener->options;
    socket.apply_options();
    socket.settled = true;
    watch_socket(wires_, socket, EPOLLIN);
    listener->backlog.push_back(&socket);
    (void)::send(listener->wire.number(), "!", 1, MSG_NOSIGNAL);
    socket.task = pump(socket);
    socket.task.frame().resume();
    kernel_.wake_ready_threads();
  }
}

int Network::connect(Socket& socket, const Address& to, const Descriptor& own, bool blocks) {
  const Address peer{to.ip == any_ip ? loopback_ip : to.ip, to.port, to.is_ipv6};
  if (socket.datagrams) {
    socket.peer = peer;
    bind_automatically(socket, peer);
    return 0;
  }
  // A second connect returns the result of the first, which hiredis relies on. A third retries.
  if (socket.error != 0) return socket.take_error(own);
  if (socket.connection || socket.listens) return EISCONN;
  if (!std::exchange(socket.settled, false) && socket.task.frame()) return EALREADY;
  const bool to_itself = is_loopback(peer.ip);
  const auto& hosts = kernel_.shared_run().hosts();
  const auto host = std::find_if(hosts.begin(), hosts.end(),
                                 [&](const Host& each) { return ip_of(each.node) == to.ip; });
  if (!to_itself && host == hosts.end()) return EHOSTUNREACH;
  if (!to_itself && is_loopback(socket.own.ip)) return EINVAL;
  socket.peer = peer;
  bind_automatically(socket, peer);
  const NodeId target = to_itself ? node_behind_localhost(peer) : host->node;
  const auto server = std::ranges::find(hosts, target, &Host::node);
  if (server != hosts.end() && server->codec) socket.codec = server->codec(kernel_.env());
  if (!blocks) {  // it must not be writable before it is connected: a small buffer is filled
    socket.connecting = Descriptor(::fcntl(own.number(), F_DUPFD_CLOEXEC, 0));
    set_buffer(own.number(), 0);
    const char filler[256] = {};
    while (::send(own.number(), filler, sizeof filler, MSG_DONTWAIT | MSG_NOSIGNAL) > 0) {
    }
  }
  if (target != kernel_.env().id()) kernel_.start().on_contact();
  if (const auto& tap = kernel_.shared_run().tap) {
    socket.tap = tap(kernel_.env(), {target, {peer.port, socket.own.port}});
  }
  socket.task = dial(socket, target);
  socket.task.frame().resume();
  return EINPROGRESS;
}

NodeId Network::node_behind_localhost(const Address& to) const {
  const std::vector<Forward>& forwards = kernel_.shared_run().forwards;
  const auto forward = std::ranges::find(forwards, to.port, &Forward::port);
  const bool is_local = forward == forwards.end() || listener_for({to, {}}) != nullptr;
  return is_local ? kernel_.env().id() : forward->node;
}

Task<void> Network::dial(Socket& socket, NodeId to) {
  const Ports ports{socket.peer.port, socket.own.port};
  const Deadline until = kernel_.clocks().deadline_after(socket.options.connect_timeout());
  auto made = co_await kernel_.env().connect(to, ports, until);
  if (!made) {
    settle(socket, made.error().code == ErrorCode::refused ? ECONNREFUSED : ETIMEDOUT);
    co_return;
  }
  socket.connection = std::move(*made);
  // A server may call itself with another certificate, as that of Kubernetes does.
  if (const auto& key_of = kernel_.shared_run().tls_key_of; key_of && to != kernel_.env().id()) {
    std::string key = key_of(to);
    if (!key.empty()) socket.tls = std::make_unique<TlsEnd>(std::move(key));
  }
  socket.apply_options();
  settle(socket, 0);
  co_await pump(socket);
}

void Network::settle(Socket& socket, int error) {
  note_input(socket, socket.tls ? "connected with TLS" : "connected", error);
  socket.error = error;
  socket.settled = true;
  if (socket.connecting && error != 0) {
    socket.connecting.close();
    return break_connection(socket, error);  // The unread filler makes polls see POLLERR.
  }
  if (socket.connecting) {
    char filler[4096];
    while (::read(socket.wire.number(), filler, sizeof filler) > 0) {
    }
    set_buffer(socket.connecting.number(), wire_buffer_size);
    socket.connecting.close();
  }
  watch_socket(wires_, socket, EPOLLIN);
  kernel_.wake_ready_threads();
}

void Network::break_connection(Socket& socket, int error) {
  note_input(socket, "broken", error);
  socket.error = error;
  ::epoll_ctl(wires_.number(), EPOLL_CTL_DEL, socket.wire.number(), nullptr);
  socket.wire.close();
  socket.tap.reset();
  has_finished_sockets_ = true;
  kernel_.wake_ready_threads();
}

/// What the peer sends comes into the program's receive buffer.
Task<void> Network::pump(Socket& socket) {
  const int wire = socket.wire.number();
  for (;;) {
    const auto frame = co_await socket.connection->receive();
    note_input(socket, frame ? "frame" : "end");
    if (!frame) break;
    const Bytes* const plain = content_of<Bytes>(*frame);
    if (const TlsSignal* const signal = content_of<TlsSignal>(*frame)) {
      if (!socket.tls) socket.tls = std::make_unique<TlsEnd>(*signal);
      socket.tls->from_peer(*signal);
      check_tls(socket);
    } else {
      if (!plain && !socket.codec) continue;  // not for a real program
      const std::string bytes = plain ? plain->bytes : socket.codec->bytes_of(*frame);
      note_input(socket, bytes);
      if (socket.tap && (plain || !bytes.empty())) socket.tap->received(bytes);
      if (plain && bytes.empty()) ::shutdown(wire, SHUT_WR);
      if (socket.tls) {
        socket.tls->from_peer(bytes);
      } else {
        socket.arrived += bytes;
      }
    }
    while (!socket.deliver()) co_await kernel_.env().sleep_for(1ms);  // the program doesn't read
    if (socket.codec && socket.codec->is_over()) ::shutdown(wire, SHUT_WR);
    kernel_.wake_ready_threads();
  }
  const auto& connection = static_cast<const sim::Socket&>(*socket.connection);
  if (connection.has_timed_out() || connection.was_reset()) {
    co_return break_connection(socket, connection.was_reset() ? ECONNRESET : ETIMEDOUT);
  }
  ::shutdown(wire, SHUT_WR);
  kernel_.wake_ready_threads();
}

void Network::send_written(Socket& socket, bool ended) {
  if (!socket.connection) return;
  std::string text;
  if (socket.tap && socket.written.size() > socket.tapped) {
    std::string copy = socket.codec ? socket.written.substr(socket.tapped) : "";
    text = socket.tap->sent(socket.codec ? copy : socket.written, socket.writer);
  }
  bool is_refused = false;
  if (socket.codec) {
    while (Frame frame = socket.codec->take(socket.written)) {
      is_refused |= !socket.connection->send(std::move(frame));
    }
  } else if (!socket.written.empty()) {
    const Frame bytes = make_frame(Bytes{std::exchange(socket.written, {}), std::move(text)});
    is_refused = !socket.connection->send(bytes);
    report_message(socket.connection->peer());
  }
  socket.tapped = socket.written.size();
  if (socket.tls) {
    for (TlsSignal& signal : socket.tls->take_signals_for_peer())
      (void)socket.connection->send(make_frame(std::move(signal)));
  }
  if (ended && !socket.codec) (void)socket.connection->send(make_frame(Bytes{}));
  // A peer that has closed its socket answers data with a reset, and later writes fail with EPIPE.
  // While the pump still has data to deliver, it reports the end of the connection itself.
  if (is_refused && socket.task.frame().done()) break_connection(socket, 0);
}

Task<void> Network::send_later(Socket& socket) {
  while (socket.tap && socket.tap->delays_bytes()) co_await kernel_.env().sleep_for(1ms);
  send_written(socket, false);
}

void Network::check_tls(const Socket& socket) const {
  const TlsEnd::Problem problem = socket.tls->problem();
  if (problem == TlsEnd::Problem::none) return;
  sim::World& world = kernel_.node().world();
  Run& run = kernel_.shared_run();
  const std::string& own = kernel_.env().name();
  const std::string& peer = world.node(socket.connection->peer()).name();
  const bool has_wrong_key = problem == TlsEnd::Problem::wrong_key;
  if (!has_wrong_key && run.attempt != nullptr) {
    run.attempt->must_start_over |=
        run.attempt->encrypted_servers.insert(socket.tls->is_at_client() ? peer : own).second;
  }
  run.give_up("Lockstep cannot read TLS between " + own + " and " + peer + ", because " +
              (has_wrong_key ? "the key does not belong to the server's certificate"
                             : "it uses a client certificate") +
              ". To leave it encrypted, put read_tls = false in lockstep.toml");
  world.stop();
}

void Network::carry_stream(Socket& socket) {
  char bytes[65536];
  ssize_t got = 0;
  while ((got = ::read(socket.wire.number(), bytes, sizeof bytes)) > 0) {
    const std::string_view part(bytes, static_cast<std::size_t>(got));
    if (socket.tls) {
      socket.written += socket.tls->from_program(part);
    } else if (socket.settled) {
      socket.written += part;
    }
  }
  const bool has_unread_data = got < 0 && errno == ECONNRESET;
  if (socket.tls) {
    socket.deliver();  // the next part of the handshake
    check_tls(socket);
  }
  if (socket.is_closed && socket.connection &&
      (has_unread_data || socket.options.resets_on_close())) {
    socket.connection->close_by_reset();
  }
  const bool ended = got == 0 && !socket.is_closed;
  if (ended) watch_socket(wires_, socket, 0);
  if (!ended && !socket.is_closed && socket.tap && socket.tap->delays_bytes()) {
    socket.delayed = send_later(socket);
    return socket.delayed.frame().resume();
  }
  send_written(socket, ended);
}

}  // namespace lockstep::programs
