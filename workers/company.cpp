#include "workers/company.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "backends/redis/as_typed.hpp"
#include "core/cut.hpp"
#include "core/last_words.hpp"
#include "core/sorting.hpp"
#include "sim/world.hpp"
#include "workers/command.hpp"
#include "workers/http_resource.hpp"
#include "workers/simulated_redis.hpp"

namespace lockstep::workers {
namespace {

/// How long until a program that failed is started again. As Kubernetes has it, it takes longer
/// each time, until the program has been of use.
constexpr Duration first_restart = 1s;
constexpr Duration longest_until_restart = 16s;

constexpr std::size_t longest_text = 300;  // that a trace keeps of what is said, in bytes

/// What a program says is a moment of its node in the trace, beside its messages: what it believes
/// of a lock is a step that it takes, and all else a note.
void trace(const programs::Line& line) {
  auto& node = static_cast<sim::Node&>(line.env);
  if (!node.world().tracing() || line.text.empty()) return;
  const TraceKind kind = is_testimony(line.text) ? TraceKind::step : TraceKind::note;
  node.world().trace(kind, node, node.id(), cut(line.text, longest_text));
}

/// What programs send each other: Redis's protocol as people write it, and of others the beginning.
std::string words_for(std::string_view bytes) {
  return cut(redis::as_typed(bytes).value_or(std::string(bytes)), longest_text);
}

}  // namespace

void Company::arrive(Host host) {
  host_ = std::make_unique<Host>(std::move(host));
  programs_.words_for = words_for;
  programs_.on_line = [this](const programs::Line& line) { hear(line); };
  Result<Service> service = service_in(host_->scenario.lock_settings.text("service"));
  if (!service) return programs_.give_up(service.error().text);
  service_ = std::move(*service);
  introduce_services();
  for (const Place& place : host_->resources) {
    programs_.add_host({place.name, place.node, [this](Env& client) {
                          const auto now = [this, id = client.id()] { return testimony_of(id); };
                          return std::make_unique<HttpResource>(now);
                        }});
  }
  for (const Place& place : host_->clients) programs_.add_host({place.name, place.node});
}

void Company::introduce_services() {
  const auto introduce = [this](const std::string& name, NodeId node) {
    programs::Host known{name, node};
    if (service_.command.empty()) {
      known.codec = [this](Env& client) { return make_redis_codec(programs_, client); };
    }
    programs_.add_host(std::move(known));
  };
  for (const Place& place : host_->servers) introduce(place.name, place.node);
  if (!host_->servers.empty()) introduce(service_.name, host_->servers.front().node);
}

Task<void> Company::serve(Env& server, std::size_t) {
  if (service_.command.empty()) {
    co_await serve_simulated_redis(server);
    co_return;
  }
  programs::Program program = program_of(service_.command);
  const auto ended = co_await programs::run_program(server, programs_, std::move(program));
  if (!ended) {
    static_cast<sim::Node&>(server).world().stop();
  } else {
    note_failure(server, *ended);
  }
}

Task<bool> Company::play(Env& client, std::int64_t process) {
  testimonies_[client.id()] = std::make_unique<Testimony>(client, process, *host_, keys_);
  programs::Program program = program_of(host_->scenario.lock_settings.text("command"));
  program.environment.push_back("LOCKSTEP_NODE=" + client.name());
  program.environment.push_back("LOCKSTEP_RESOURCE=http://resource");
  const auto ended = co_await programs::run_program(client, programs_, std::move(program));
  const std::unique_ptr<Testimony> testimony = std::move(testimonies_[client.id()]);
  testimonies_.erase(client.id());
  const bool well = ended && ended->status == 0 && ended->signal == 0;
  const std::vector<std::uint64_t> left = testimony->end(well);
  abandoned_.insert(abandoned_.end(), left.begin(), left.end());
  if (!ended || well) co_return false;
  note_failure(client, *ended);
  // One that has said nothing yet may have found no server, or no free lock, and given up.
  Duration& restart = restarts_[client.id()];
  restart = testimony->was_useful() ? first_restart
                                    : std::clamp(restart * 2, first_restart, longest_until_restart);
  const sim::World& world = static_cast<sim::Node&>(client).world();
  failures_.push_back({client.name(), "process dead", world.now()});
  co_await client.sleep_for(restart);
  failures_.push_back({client.name(), "up", world.now()});
  co_return true;
}

void Company::note_failure(const Env& env, const programs::Ending& ending) {
  if (!first_failure_.empty()) return;
  first_failure_ = fmt::format("{} {}: {}", env.name(), ending.describe(), last_words_[env.id()]);
}

void Company::hear(const programs::Line& line) {
  trace(line);
  std::string& last_words = last_words_[line.env.id()];
  if (!line.text.empty() && (names_an_error(line.text) || !names_an_error(last_words))) {
    last_words = line.text;
  }
  if (line.is_error) return;
  Testimony* const testimony = testimony_of(line.env.id());
  if (testimony == nullptr) return;
  const std::string wrong = testimony->hear(line.text);
  if (wrong.empty()) return;
  programs_.give_up(line.env.name() + " said " + wrong);
  static_cast<sim::Node&>(line.env).world().stop();
}

Testimony* Company::testimony_of(NodeId client) const {
  const auto at = testimonies_.find(client);
  return at == testimonies_.end() ? nullptr : at->second.get();
}

void Company::leave(Record& record) {
  keys_.settle(record);
  for (const std::uint64_t section : abandoned_) {
    BeliefEnd& end = record.beliefs.at(section - 1).end;
    if (end == BeliefEnd::released) end = BeliefEnd::crashed;
  }
  record.nodes.insert(record.nodes.end(), failures_.begin(), failures_.end());
  sort_stably_by(record.nodes, &NodeSpan::from);
  if (programs_.undecided().empty()) programs_.give_up(why_nothing_happened(record));
}

/// A run in which nobody did anything passes no judgement.
std::string Company::why_nothing_happened(const Record& record) const {
  if (!record.beliefs.empty() || !record.resource.empty()) return {};
  if (!first_failure_.empty()) return first_failure_;
  return "no worker said that it holds a lock, and none used the resource: docs/workers.md has the "
         "lines to print";
}

}  // namespace lockstep::workers
