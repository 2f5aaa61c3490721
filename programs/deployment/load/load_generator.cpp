#include "programs/deployment/load/load_generator.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/scenario.hpp"
#include "formats/text/shell_word.hpp"
#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/services/launch.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

/// Fewer failures may be requests that waited too long for a busy lock.
constexpr std::int64_t failures_of_a_broken_replica = 3;
/// The exit code with which a command says that it certainly had no effect (EX_TEMPFAIL).
constexpr int exit_code_of_failure = 75;
constexpr Duration longest_backoff = 700ms;

constexpr Duration first_retry_delay = 200ms;
constexpr Duration longest_retry_delay = 2s;
constexpr int unauthorized = 401;

/// Each sender has its own cookies, and each request may have its own number.
bool differs_by_request(const Load& load) {
  const auto varies = [](const std::string& text) {
    return has_part(text, "{n}") || has_part(text, "{uuid}") || has_part(text, "{sender}");
  };
  return load.steps.size() > 1 || !load.setup.empty() ||
         std::ranges::any_of(load.steps, [&](const HttpStep& step) {
           return varies(step.path + step.body) ||
                  std::ranges::any_of(step.headers, varies, &Variables::value_type::second);
         });
}

}  // namespace

Duration longest_request(const Load& load) {
  const std::int64_t steps = std::max<std::int64_t>(std::ssize(load.steps), 1);
  return (load.timeout * (load.retries + 1) + longest_retry_delay * load.retries) * steps;
}

LoadGenerator::Response LoadGenerator::response_in(const HttpAnswer& answer, std::size_t step) {
  if (answer.responses.empty()) return {step};
  const protocols::WholeHttpMessage& last = answer.responses.back();
  const std::string* const location = value_in(last.headers, "location");
  return {step, std::to_string(last.status), location == nullptr ? "" : *location, last.body};
}

Result<void> LoadGenerator::select(const LoadNumbers& loads, bool silences_others) {
  if (loads.empty()) return {};
  std::size_t found = 0;
  for (std::size_t i = 0; i < progress_.size(); ++i) {
    if (std::ranges::count(loads, i + 1) > 0) {
      ++found;
      continue;
    }
    progress_[i].is_active = false;
    progress_[i].is_silent |= silences_others;
  }
  if (found == loads.size()) return {};
  return fail(ErrorCode::invalid,
              fmt::format("{} is \"{}\", but must be a list of different numbers from 1 to {}, "
                          "which is the number of loads",
                          silences_others ? "only_loads" : "active_loads", fmt::join(loads, ","),
                          progress_.size()));
}

Result<void> LoadGenerator::configure(const ProgramRun& programs) {
  for (const Load& load : deployment_.loads) {
    if (load.source && load.source->error && !programs.recorded)
      return fail(ErrorCode::invalid, load.source->har + ": " + load.source->error->text);
  }
  if (programs.warms_up) warm_up_ = WarmUp::due;
  const Result<void> selected = select(programs.active_loads, false);
  return selected ? select(programs.only_loads, true) : selected;
}

void LoadGenerator::start(sim::World& world, Duration start_date, TrafficPattern pattern,
                          bool ensures_rivals) {
  world_ = &world;
  ensures_rivals_ = ensures_rivals;
  run_.awaits_load = !deployment_.loads.empty();
  avoids_paused_ = pattern != TrafficPattern::plain;
  sends_bursts_ = pattern == TrafficPattern::bursts;
  is_serial_ = pattern == TrafficPattern::serial;
  has_rounds_ =
      !deployment_.invariants.empty() && (is_serial_ || pattern == TrafficPattern::rounds);
  const auto add_node = [&](const std::string& name, sim::Node::Main main) {
    own_nodes_.push_back(world.add(name, std::move(main), start_date).id());
    run_.proxies.push_back(own_nodes_.back());
    return own_nodes_.back();
  };
  NodeId http_node = no_node;
  for (std::size_t number = 0; number < deployment_.loads.size(); ++number) {
    const Load& load = deployment_.loads[number];
    if (load.recorded) continue;
    const std::int64_t count = ensures_rivals ? load.concurrency_in_test : load.concurrency;
    for (std::int64_t sender = 0; sender < count; ++sender) {
      ++senders_;
      // A node runs one real program at a time, but any number of simulated requests.
      if (load.command.empty() && http_node != no_node) {
        world.node(http_node).spawn(run_sender(world.node(http_node), number, sender + 1));
        continue;
      }
      const std::string name =
          load.command.empty() ? http_load_node : fmt::format("load-{}", senders_);
      const NodeId id = add_node(
          name, [this, number, sender](Env& env) { return run_sender(env, number, sender + 1); });
      if (load.command.empty()) http_node = id;
      if (!load.command.empty()) run_.add_host({name, id});
    }
  }
}

bool LoadGenerator::have_programs_started() {
  return std::ranges::all_of(nodes_.all(), [this](const auto& member) {
    return nodes_.has_started(world_->node(member.first));
  });
}

/// OPTIONS is a safe method (RFC 9110, section 9.2.1). To find that the path does not exist, a
/// framework must load all its routes.
Task<void> LoadGenerator::warm_up(Env& env) {
  warm_up_ = WarmUp::running;
  const std::size_t openings = run_.host_files().openings();
  std::set<std::string> groups;
  for (const Load& load : deployment_.loads) {
    if ((load.steps.empty() && !load.source) || !groups.insert(load.group).second) continue;
    const HttpStep step{.method = "OPTIONS", .path = warm_up_path};
    const std::vector<NodeId> replicas = nodes_.of_group(load.group);
    for (const NodeId replica : replicas) {
      HttpCall call = http_call_of(step, {}, replica, deployment_.find(load.group)->ready.port);
      call.timeout = load.timeout;
      (void)co_await send_http(env, call);
    }
  }
  files_of_warm_up_ = run_.host_files().openings() - openings;
  warm_up_ = WarmUp::none;
}

Task<void> LoadGenerator::run_sender(Env& env, std::size_t number, std::int64_t sender_number) {
  const Load& load = deployment_.loads[number];
  Sender sender{env, load};
  sender.values.emplace_back("sender", std::to_string(sender_number));
  do {
    co_await env.sleep_for(20ms);
  } while (!is_stopped_ && !have_programs_started());
  if (warm_up_ == WarmUp::due) co_await warm_up(env);
  while (warm_up_ == WarmUp::running) co_await env.sleep_for(20ms);
  has_begun_ = true;
  run_.on_load_begins();
  const OrderedUnit own{.load = number + 1, .sender = static_cast<std::size_t>(sender_number)};
  const auto send = is_directed_                          ? &LoadGenerator::follow_orders
                    : load.source && load.command.empty() ? &LoadGenerator::send_recording
                                                          : &LoadGenerator::send_at_intervals;
  Task<void> requests = (this->*send)(sender, own);
  co_await std::move(requests);
  if (--senders_ == 0 && !is_stopped_) world_->stop();
}

Task<void> LoadGenerator::send_at_intervals(Sender& sender, OrderedUnit own) {
  const Load& load = sender.load;
  Env& env = sender.env;
  const Progress& progress = progress_[own.load - 1];
  if (progress.is_silent || (!progress.is_active && own.sender > 1)) co_return;
  const std::int64_t limit = progress.is_active ? load.requests : 1;
  for (;;) {
    if (!sender.is_set_up) co_await set_up(sender);
    co_await env.sleep_for(time_to_next_request(env, load));
    if (has_rounds_ || is_serial_) co_await wait_for_round(env);
    if (is_stopped_ || (limit > 0 && progress.sent == limit)) break;
    own.request = requests_.size() + 1;
    if (!load.ids.empty()) {
      const std::string id = env.random().pick(load.ids);
      own.id = static_cast<std::size_t>(std::ranges::find(load.ids, id) - load.ids.begin()) + 1;
    }
    const std::size_t index = add_request(load, own);
    co_await make_request(sender, own, index);
  }
}

std::size_t LoadGenerator::add_request(const Load& load, const OrderedUnit& unit) {
  requests_.push_back({.sent = world_->now()});
  origins_.push_back(
      {unit.load - 1, load.ids.empty() ? "" : load.ids[(unit.id - 1) % load.ids.size()], unit});
  return requests_.size() - 1;
}

Task<void> LoadGenerator::make_request(Sender& sender, OrderedUnit unit, std::size_t index) {
  const Load& load = sender.load;
  Progress& progress = progress_[unit.load - 1];
  ++progress.sent;
  progress.has_overlapped |= ++progress.open > 1;
  origins_[index].unit.step = unit.step;
  Variables values;
  values.emplace_back("n", std::to_string(unit.request));
  values.emplace_back("uuid", fmt::format("00000000-0000-4000-8000-{:012}", unit.request));
  if (!load.ids.empty()) values.emplace_back("id", origins_[index].id);
  set_variables(sender.values, values);
  const auto send = deployment_.loads[unit.load - 1].recorded ? &LoadGenerator::send_recorded
                    : load.command.empty()                    ? &LoadGenerator::send_request
                                                              : &LoadGenerator::run_command;
  Task<void> request = (this->*send)(sender, index);
  co_await std::move(request);
  note_end(index, progress);
}

Task<void> LoadGenerator::wait_for_round(Env& env) {
  constexpr Duration tick = 5ms;
  for (const std::uint64_t last = round_; has_rounds_ && round_ == last && !is_stopped_;)
    co_await env.sleep_for(tick - world_->now().time_since_epoch() % tick);
  ++queued_;
  // A program may finish its work just after its answer.
  const auto is_busy = [&](const Progress& one) {
    return one.open > 0 || world_->now() < one.last_end + 4 * tick;
  };
  while (is_serial_ && !is_stopped_ && std::ranges::any_of(progress_, is_busy))
    co_await env.sleep_for(tick);
  --queued_;
}

void LoadGenerator::note_end(std::size_t index, Progress& progress) {
  const LoadRequest& request = requests_[index];
  const WorldTime now = world_->now();
  --progress.open;
  progress.last_end = now;
  progress.last_request = index;
  if (request.result == RequestResult::succeeded) progress.last_success = now;
  if (request.result != RequestResult::unknown || now - request.sent < 1s)
    progress.last_prompt_end = now;
}

/// A step that fails is repeated, because the sender can do nothing without it.
Task<void> LoadGenerator::set_up(Sender& sender) {
  for (const HttpStep& step : sender.load.setup) {
    for (std::int64_t retries = 0; !is_stopped_; ++retries) {
      const HttpAnswer answer = co_await send_step(sender, step, next_replica(sender));
      if (answer.result == RequestResult::succeeded) break;
      setup_error_ = fmt::format("{} {} got \"{}\"", step.method, step.path, answer.text);
      co_await wait_before_retry(sender.env, retries);
    }
  }
  sender.is_set_up = true;
}

Task<void> LoadGenerator::wait_before_retry(Env& env, std::int64_t retries) {
  co_await env.sleep_for(
      std::min(first_retry_delay * (1 << std::min<std::int64_t>(retries, 8)), longest_retry_delay));
}

bool LoadGenerator::is_stalled(NodeId node) const {
  return world_->node(node).state() == sim::NodeState::paused || is_cut_off(world_->node(node));
}

/// The first requests during a pause or an outage show most of its races, so later ones come less
/// often.
Duration LoadGenerator::time_to_next_request(Env& env, const Load& load) {
  const WorldTime now = world_->now();
  if (sends_bursts_) {
    const Duration period = std::max<Duration>(load.interval, 1ms);
    return period - now.time_since_epoch() % period;
  }
  const bool has_paused_replica = std::ranges::any_of(
      nodes_.all(), [this](const auto& member) { return is_stalled(member.first); });
  if (!has_paused_replica || !avoids_paused_) all_ran_at_ = now;
  const bool has_outage = std::ranges::any_of(nodes_.all(), [this](const auto& member) {
    return member.second.is_service && !member.second.group->cluster &&
           !world_->node(member.first).alive();
  });
  if (!has_outage || !avoids_paused_) all_served_at_ = now;
  const Duration outage = std::clamp<Duration>(now - all_served_at_ - 1s, 0s, longest_retry_delay);
  return env.random().between(Duration(), 2 * load.interval) + outage +
         std::min<Duration>((now - all_ran_at_) / 2, longest_backoff);
}

/// As a load balancer does, it skips replicas that are down. Only one with health checks knows
/// which are paused. Without those, all senders soon wait for the paused replica.
NodeId LoadGenerator::next_replica(const Sender& sender, const Load& load) {
  const std::vector<NodeId> replicas = nodes_.of_group(load.group);
  const std::uint16_t port = deployment_.find(load.group)->ready.port;
  const sim::Node* const chosen = sender.replica.empty() ? nullptr : world_->find(sender.replica);
  if (chosen != nullptr && (port == 0 || chosen->listens_on(port))) return chosen->id();
  for (std::size_t tries = 1;; ++tries) {
    const NodeId replica = replicas[turn_++ % replicas.size()];
    const sim::Node& node = world_->node(replica);
    const bool is_avoided = avoids_paused_ && is_stalled(replica);
    const bool is_up = node.listens_on(port) || (avoids_paused_ && !load.command.empty());
    if ((is_up && !is_avoided) || tries == replicas.size()) return replica;
  }
}

void LoadGenerator::note_recovery(NodeId replica, WorldTime sent, const std::string& text,
                                  const HttpAnswer& answer) {
  const auto waiting = unrecovered_.find(replica);
  if (waiting == unrecovered_.end() || sent < healed_) return;
  ++waiting->second.failures;
  waiting->second.symptom = fmt::format("its last reply to {} was \"{}\"", text, answer.text);
  if (answer.was_served) unrecovered_.erase(waiting);
}

/// A response that lacks a value to capture leaves the result unknown.
Task<HttpAnswer> LoadGenerator::send_step(Sender& sender, HttpStep step, NodeId replica) {
  HttpCall call =
      http_call_of(step, sender.values, replica, deployment_.find(sender.load.group)->ready.port);
  call.timeout = sender.load.timeout;
  call.cookies = sender.load.keeps_cookies ? &sender.cookies : nullptr;
  const std::string text = call.method + " " + call.target;
  const WorldTime sent = world_->now();
  HttpAnswer answer = co_await send_http(sender.env, std::move(call));
  note_recovery(replica, sent, text, answer);
  for (const auto& [name, selector] : step.captures) {
    if (answer.result != RequestResult::succeeded) break;
    std::optional<std::string> value;
    for (const protocols::WholeHttpMessage& response : answer.responses) {
      if (std::optional<std::string> found = selector.find_in(response)) value = std::move(found);
    }
    if (value) set_variables(sender.values, Variables(1, std::pair(name, *value)));
    if (value) continue;
    answer.result = RequestResult::unknown;
    answer.text += ", without " + selector.text();
  }
  co_return answer;
}

/// The request has failed only if no step before the refused one can have had an effect.
Task<void> LoadGenerator::send_request(Sender& sender, std::size_t index) {
  const Load& load = sender.load;
  const std::size_t only_step = origins_[index].unit.step;
  bool may_have_effect = false;
  HttpAnswer answer;
  for (std::size_t number = 1; number <= (only_step > 0 ? only_step : load.steps.size());
       ++number) {
    const HttpStep& step = load.steps[number - 1];
    if (number < only_step) {
      may_have_effect |= step.method != "GET";
      continue;
    }
    for (std::int64_t retries = 0;; ++retries) {
      const NodeId replica = next_replica(sender);
      origins_[index].unit.node = requests_[index].replica = world_->node(replica).name();
      requests_[index].text =
          step.method + " " + http_call_of(step, sender.values, replica, 0).target;
      answer = co_await send_step(sender, step, replica);
      requests_[index].reply = answer.text;
      may_have_effect |= step.method != "GET" && answer.result != RequestResult::failed;
      const bool is_final = answer.was_served && answer.responses.back().status < 500;
      if (is_final || answer.result == RequestResult::succeeded || retries == load.retries) break;
      co_await wait_before_retry(sender.env, retries);
    }
    if (is_directed_)
      sender.answer.responses.push_back(response_in(answer, load.steps.size() > 1 ? number : 0));
    if (answer.result != RequestResult::succeeded) break;
  }
  sender.answer.was_refused = answer.result != RequestResult::succeeded;
  if (!sender.answer.was_refused && only_step > 0 && only_step < load.steps.size()) co_return;
  if (!answer.responses.empty() && answer.responses.back().status == unauthorized)
    sender.is_set_up = false;
  if (answer.result != RequestResult::failed || !may_have_effect)
    requests_[index].result = answer.result;
  if (answer.result == RequestResult::succeeded) {
    has_direct_success_ |= answer.page.empty();
    page_ = answer.page;
  }
}

Task<void> LoadGenerator::run_command(Sender& sender, std::size_t index) {
  const NodeGroup& group = *deployment_.find(sender.load.group);
  for (std::int64_t retries = 0; retries <= sender.load.retries; ++retries) {
    if (retries > 0) co_await wait_before_retry(sender.env, retries - 1);
    Variables values = sender.values;
    for (auto& [name, value] : values) value = shell_word(value);
    origins_[index].unit.node = world_->node(next_replica(sender)).name();
    values.emplace_back("host", origins_[index].unit.node);
    values.emplace_back("port", std::to_string(group.ready.port));
    const std::string command = fill_in(sender.load.command, values);
    requests_[index].text = command;
    requests_[index].reply = "it did not end";
    Task<Result<ToolResult>> running = sender.load.source
                                           ? run_tests(sender, index)
                                           : tools_.run(sender.env, program_in(group, command));
    const Result<ToolResult> result = co_await std::move(running);
    if (!result) break;
    requests_[index].reply = result->describe();
    sender.answer = {.was_refused = !result->succeeded()};
    sender.answer.responses.push_back({.status = result->ending.describe()});
    const bool has_failed = result->ending.status == exit_code_of_failure;
    if (result->succeeded()) requests_[index].result = RequestResult::succeeded;
    if (has_failed && retries == 0) requests_[index].result = RequestResult::failed;
    if (result->succeeded() || has_failed) break;
  }
}

void LoadGenerator::expect_recovery() {
  if (is_finished()) return;
  healed_ = world_->now();
  for (std::size_t number = 0; number < progress_.size(); ++number) {
    const Load& load = deployment_.loads[number];
    if (!load.command.empty() || load.source || !progress_[number].is_active) continue;
    for (const NodeId replica : nodes_.of_group(load.group)) unrecovered_[replica] = {};
  }
  expects_recovery_ = !unrecovered_.empty();
}

void LoadGenerator::abandon() {
  for (const NodeId node : own_nodes_) world_->node(node).kill();
}

std::vector<LoadEvidence> LoadGenerator::evidence(const EventLog& log) const {
  std::vector<LoadEvidence> all;
  for (std::size_t number = 0; number < progress_.size(); ++number) {
    const Load& load = deployment_.loads[number];
    const auto first = std::ranges::find(origins_, number, &Origin::load);
    all.push_back({load.steps.empty() ? load.command
                                      : load.steps.back().method + " " + load.steps.back().path,
                   first == origins_.end()
                       ? ""
                       : requests_[static_cast<std::size_t>(first - origins_.begin())].reply,
                   progress_[number].last_success.has_value(), progress_[number].has_overlapped,
                   load.group});
    LoadEvidence& added = all.back();
    for (const HttpStep& step : load.steps) added.steps.push_back(step.method + " " + step.path);
    added.ids = load.ids;
    const std::int64_t senders = ensures_rivals_ ? load.concurrency_in_test : load.concurrency;
    added.senders =
        static_cast<std::size_t>(load.requests > 0 ? std::min(load.requests, senders) : senders);
    added.differs_by_request = differs_by_request(load);
    if (load.source || load.recorded) add_recording(number, log, added);
  }
  return all;
}

bool LoadGenerator::hangs_since(WorldTime time) const {
  return !is_finished() && std::ranges::any_of(progress_, [time](const Progress& one) {
    return one.last_success && one.last_prompt_end < time && (one.open > 0 || one.last_end > time);
  });
}

const LoadRequest* LoadGenerator::failing_since(WorldTime time) const {
  const auto load = std::ranges::find_if(progress_, [&](const Progress& one) {
    return one.last_success && *one.last_success < time && requests_[one.last_request].sent > time;
  });
  return load == progress_.end() ? nullptr : &requests_[load->last_request];
}

ReplicaRecovery LoadGenerator::recovery() const {
  if (!expects_recovery_) return {};
  for (const auto& [replica, state] : unrecovered_) {
    const bool is_down = !world_->node(replica).listens_on(nodes_.find(replica)->group->ready.port);
    if (is_finished() || (!is_down && state.failures < failures_of_a_broken_replica)) continue;
    return {true, world_->node(replica).name(), state.symptom};
  }
  return {.tested = unrecovered_.empty()};
}

}  // namespace lockstep::deployment
