#include "tests/conformance/redis/servers.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <optional>
#include <stdexcept>
#include <utility>

#include "backends/redis/resp_reader.hpp"
#include "backends/redis/server.hpp"

namespace lockstep::redis {
namespace {

constexpr Duration round_trip = 20ms;
constexpr int missing_reply_timeout_ms = 20'000;

Task<void> serve_alone(Env& env) {
  ServerOptions options;
  options.settings = Settings(server_parameters());
  options.servers = {env.id()};
  return serve(env, std::move(options));
}

Task<void> stay_up(Env& env) {
  co_await env.sleep_for(24h);
}

/// False when the value at the reader's position is not complete.
bool skip_value(RespReader& reader) {
  const auto head = reader.line();
  if (!head || head->empty()) return false;
  if (head->ends_with("-1")) return true;
  const char type = head->front();
  std::size_t size = RespReader::number_in(*head);
  if (type == '$' || type == '=') return reader.text_of(size).has_value();
  if (std::string_view("*%~>").find(type) == std::string_view::npos) return true;
  for (size *= type == '%' ? 2 : 1; size > 0; --size) {
    if (!skip_value(reader)) return false;
  }
  return true;
}

/// Returns how many bytes were added: 0 at the end of the connection, nothing after the timeout.
std::optional<std::size_t> read_more(int socket, std::string& buffer, int timeout_ms) {
  pollfd readable{socket, POLLIN, 0};
  if (::poll(&readable, 1, timeout_ms) <= 0) return std::nullopt;
  std::array<char, 16'384> chunk{};
  const ssize_t size = ::recv(socket, chunk.data(), chunk.size(), 0);
  if (size <= 0) return 0;
  buffer.append(chunk.data(), static_cast<std::size_t>(size));
  return size;
}

}  // namespace

SimulatedServer::SimulatedServer()
    : codec_([this](const std::string& what) { unsupported.push_back(what); }),
      world_(sim::World::Options{}) {
  constexpr Duration since_1970 = 1'700'000'000s;
  server_ = &world_.add("redis", serve_alone, since_1970);
  client_ = &world_.add("client", stay_up, since_1970);
  pass(round_trip);
}

Task<void> SimulatedServer::listen(Line& line) {
  const Deadline until = client_->steady_now() + round_trip;
  const auto opened = co_await client_->connect(server_->id(), until);
  line.connection = opened.value().get();
  for (;;) {
    const auto frame = co_await line.connection->receive();
    if (!frame) break;
    line.received.push_back(codec_.bytes_of(*frame));
  }
  line.connection = nullptr;
  line.received.emplace_back(connection_closed);
}

void SimulatedServer::send(int connection, std::string bytes) {
  const auto [place, is_new] = lines_.try_emplace(connection);
  Line& line = place->second;
  if (is_new) {
    client_->spawn(listen(line));
    pass(round_trip);
  }
  if (!line.connection) throw std::runtime_error("the simulated server has closed the connection");
  while (Frame frame = codec_.take(bytes)) (void)line.connection->send(std::move(frame));
  pass(round_trip);
}

Received SimulatedServer::receive(int connection) {
  const auto found = lines_.find(connection);
  return found == lines_.end() ? Received() : std::exchange(found->second.received, {});
}

std::string SimulatedServer::call(const Words& words) {
  std::string bytes;
  append_resp(bytes, words);
  send(1, std::move(bytes));
  std::string replies;
  for (const std::string& value : receive(1)) replies += value;
  return replies;
}

RealServer::RealServer() : process_({"--protected-mode", "no"}), control_(process_.port()) {}

RealServer::~RealServer() {
  close_all();
}

/// The first PING may be handled before other input of the same turn of the event loop. The second
/// one is handled after that input, and after the replies to it were written.
void RealServer::synchronize() {
  control_.call({"PING"});
  control_.call({"PING"});
}

void RealServer::send(int connection, std::string_view bytes) {
  Line& line = lines_[connection];
  if (line.socket < 0) {
    line.socket = real::connect_to(process_.port());
    synchronize();
  }
  if (::send(line.socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) != std::ssize(bytes)) {
    throw std::runtime_error("cannot send to redis-server");
  }
  synchronize();
}

Received RealServer::receive(int connection, std::size_t count) {
  Received values;
  while (values.size() < count) {
    Line& line = lines_.at(connection);
    if (RespReader reader(line.buffer); skip_value(reader)) {
      values.push_back(line.buffer.substr(0, reader.at()));
      line.buffer.erase(0, reader.at());
      continue;
    }
    const auto added = read_more(line.socket, line.buffer, missing_reply_timeout_ms);
    if (added == 0) values.emplace_back(connection_closed);
    if (added.value_or(0) == 0) break;
  }
  return values;
}

std::string RealServer::leftovers() {
  std::string all;
  for (auto& [number, line] : lines_) {
    read_more(line.socket, line.buffer, 0);
    all += line.buffer;
  }
  return all;
}

void RealServer::close_all() {
  for (const auto& [number, line] : lines_) ::close(line.socket);
  lines_.clear();
}

void RealServer::reset() {
  close_all();
  synchronize();
  control_.call({"CONFIG", "SET", "requirepass", "", "notify-keyspace-events", "",
                 "maxmemory-policy", "noeviction", "min-replicas-to-write", "0"});
  control_.call({"FLUSHALL"});
  control_.call({"SCRIPT", "FLUSH"});
  control_.call({"FUNCTION", "FLUSH"});
}

}  // namespace lockstep::redis
