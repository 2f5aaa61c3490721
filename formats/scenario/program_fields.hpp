#pragma once
// The keys of a scenario file that describe real programs: [programs], [order] and [recorded].

#include "core/point.hpp"
#include "formats/scenario/entries.hpp"
#include "formats/scenario/fields.hpp"

namespace lockstep::scenario_file {

template <>
inline constexpr auto names_of<TrafficPattern> =
    std::to_array<std::string_view>({"plain", "steady", "bursts", "ending", "rounds", "serial"});
template <>
inline constexpr auto names_of<LockTurns> =
    std::to_array<std::string_view>({"unknown", "repeated", "kept", "once"});

constexpr Range within_an_hour{0, Duration(1h).count()};

// clang-format off
template <>
inline constexpr auto keys_of<AttemptRequest> = std::tuple{
    key("request", &AttemptRequest::shape, "The request without its values."),
    key("subject", &AttemptRequest::subject,
        "Its lock, key or rows, if requests of this form also ask for other locks."),
    key("hash", &AttemptRequest::hash, "Stands for both in a file that comes from version 1.",
        {0, std::numeric_limits<std::uint32_t>::max()})};

template <>
inline constexpr auto keys_of<ProgramRun> = std::tuple{
    key("file", &ProgramRun::file,
        "The lockstep.toml. Without [definition], it is read from `directory`."),
    key("command", &ProgramRun::command, "The command of each client, if no file describes it."),
    key("previous", &ProgramRun::previous_command,
        "The command of the previous version, for the fault `upgrade`."),
    key("directory", &ProgramRun::directory,
        "The directory of the programs. A relative path starts at the scenario file."),
    key("services", &ProgramRun::services, "The values of `--service`. A worker has redis."),
    key("env", &ProgramRun::environment, "Variables that override those of the file."),
    key("images", &ProgramRun::images, "The digest that the image of each group had."),
    key("start_date", &ProgramRun::start_date, "The date on the programs' clocks at the start."),
    key("read_tls", &ProgramRun::reads_tls, "Read the TLS connections whose key is known."),
    key("bytecode", &ProgramRun::prepares_bytecode,
        "Compile the Python modules that have no bytecode only once."),
    key("quick_jit", &ProgramRun::has_quick_jit, "Start `java` without the optimizing compiler."),
    key("traffic", &ProgramRun::traffic, "How the load is sent."),
    key("active_loads", &ProgramRun::active_loads,
        "The numbers of the loads that send more than one request, if not all."),
    key("only_loads", &ProgramRun::only_loads,
        "The numbers of the loads that send any request, if not all."),
    key("warm_up", &ProgramRun::warms_up, "Send each replica an OPTIONS request before the load."),
    key("ensure_rivals", &ProgramRun::ensures_rivals,
        "Give a command several senders, and send no request to a partitioned replica."),
    key("preemption", &ProgramRun::preempts,
        "Stall some threads after a read, so that others overtake them."),
    key("all_waiters", &ProgramRun::checks_all_waiters,
        "After the faults, check each waiting client for starvation, however briefly it waited."),
    key("turns", &ProgramRun::turns,
        "How often the lock is acquired without faults. A leader's lock is `kept`."),
    key("rival_interval", &ProgramRun::rival_interval,
        "Start a program that has ended again after at most this time."),
    key("period", &ProgramRun::period, "How long a scheduled program leaves a free lock alone."),
    key("attempts", &ProgramRun::attempts, "The requests that ask for each reported lock."),
    key("plain_keys", &ProgramRun::plain_keys, "The Redis keys that are no locks."),
    key("released_locks", &ProgramRun::released_locks,
        "The keys, rows and files that every hold releases without faults."),
    key("release_time", &ProgramRun::release_time,
        "The longest time for which one of them was then taken outside a hold.")};

template <>
inline constexpr auto keys_of<PointParts> = std::tuple{
    key("program", &PointParts::program, "The group of the program, such as `app`."),
    key("sends", &PointParts::sends, "The request that it is about to send, without its values."),
    key("to", &PointParts::to, "The server of that request."),
    key("calls", &PointParts::calls, "The call on a file that it is about to make."),
    key("answers", &PointParts::answers, "It is about to answer a request."),
    key("holds", &PointParts::holds, "It has just reported a hold."),
    key("sync", &PointParts::sync, "It is about to make the Nth sync of a request."),
    key("after", &PointParts::after, "Its previous request or call."),
    key("returned", &PointParts::returned,
        "That reply: success, value, nothing, row, no-row, error, no-reply, or a code."),
    key("commits", &PointParts::commits, "The commits before this call of SQLite."),
    key("serving", &PointParts::serving, "The HTTP request that those commits belong to.")};

template <>
inline constexpr auto keys_of<FaultEntry> = std::tuple_cat(
    keys_of<Fault>,
    std::tuple{key("point", &FaultEntry::point,
                   "Inject the fault when a real program reaches this point.")},
    keys_of<Trigger>);

template <>
inline constexpr auto keys_of<StopEntry> = std::tuple_cat(
    keys_of<PointParts>,
    std::tuple{key("occurrence", &StopEntry::occurrence, "Stop there the Nth time.", {1})});

template <>
inline constexpr auto keys_of<UnitEntry> = std::tuple{
    key("request", &OrderedUnit::request, "The value of `{n}`. A job has none.", {1}),
    key("load", &OrderedUnit::load, "The number of the request's load.", {1}),
    key("sender", &OrderedUnit::sender, "The number of its sender.", {1}),
    key("node", &OrderedUnit::node, "The replica of a request, or the group of a job."),
    key("id", &OrderedUnit::id, "Use the Nth of the load's `ids`.", {1}),
    key("step", &OrderedUnit::step, "Send only the Nth of the load's `steps`.", {1}),
    key("again", &OrderedUnit::is_repeat, "Repeat a request with the same values."),
    key("detached", &OrderedUnit::is_detached, "The sender keeps nothing of the response."),
    key("prepares", &UnitEntry::prepares, "It only prepares the data, and is not compared."),
    key("meanwhile", &UnitEntry::is_rival, "It runs while the unit above is stopped."),
    key("stops_before", &UnitEntry::stops_before,
        "Stop it before this statement. Only one unit and its first rival can stop."),
    key("stops_inside", &UnitEntry::stops_inside, "Stop this SQL statement in the server.")};

template <>
inline constexpr auto keys_of<OrderEntry> = std::tuple{
    key("longest_stop", &Order::longest_stop, "Limits the wait for a blocked rival.",
        within_an_hour),
    key("late_work", &Order::late_work, "How long a request goes on working after its answer.",
        within_an_hour),
    key("rival_lead", &Order::rival_lead,
        "The rivals arrive only this long before the faults at the step `stop` end.",
        within_an_hour),
    key("delay", &Order::delay, "The wait before the first unit.", within_an_hour),
    key("gap", &Order::gap, "The wait before each unit that is no rival.", within_an_hour),
    key("skipped_ids", &Order::skipped_ids, "Advance the sequences by so many IDs."),
    key("counters", &Order::counters, "The MySQL tables and Redis counters that advance too."),
    key("jobs_begin_at", &OrderEntry::loop_entries,
        "The statement at which each group of workers waits for its turn."),
    key("units", &OrderEntry::unit_entries, "The requests and jobs, in their order.")};

template <>
inline constexpr auto keys_of<ResponseLink> = std::tuple{
    key("from", &ResponseLink::source, "The load whose response has the value, if any."),
    key("at", &ResponseLink::selector, "Its place in that response, or the cookie's name."),
    key("or", &ResponseLink::fallback, "The value for a response that lacks it.")};

template <>
inline constexpr auto keys_of<RecordedRequest> = std::tuple{
    key("load", &RecordedRequest::number, "Its number as a load."),
    key("name", &RecordedRequest::name, "Its endpoint."),
    key("to", &RecordedRequest::group, "The program or service that gets it."),
    key("method", &RecordedRequest::method, "The HTTP method, or SQL or REDIS."),
    key("target", &RecordedRequest::target, "The path and the query, or the database."),
    key("headers", &RecordedRequest::headers, "Each name with its value."),
    key("body", &RecordedRequest::body, "The body, or the statement."),
    key("links", &RecordedRequest::links, "The values of `{link.1}` and so on."),
    key("status", &RecordedRequest::status, "The recorded status.",
        {std::numeric_limits<int>::min(), std::numeric_limits<int>::max()}),
    key("location", &RecordedRequest::location, "Where it was redirected to, without IDs."),
    key("recording", &RecordedRequest::recording, "The load that names its HAR file or tests."),
    key("position", &RecordedRequest::position, "Its position in that recording."),
    key("visitor", &RecordedRequest::visitor, "Requests with the same one share their cookies."),
    key("needs", &RecordedRequest::needs, "The loads that bring about its state."),
    key("changes", &RecordedRequest::changes, "The tables and keys that it changes."),
    key("raced", &RecordedRequest::is_raced, "If false, it is sent only for those that need it.")};

template <>
inline constexpr auto keys_of<RecordedLoads> = std::tuple{
    key("once", &RecordedLoads::is_sent_once, "One sender goes through the requests once."),
    key("sealed", &RecordedLoads::is_sealed, "The values that a visitor entered are left out."),
    key("requests", &RecordedLoads::requests, "The requests, in the order of their numbers.")};

/// The tables of the file, except for those whose keys are not known here.
template <>
inline constexpr auto keys_of<ScenarioEntry> = std::tuple_cat(
    keys_of<Scenario>,
    std::tuple{
        key("network", &Scenario::network, "The network's behavior when no fault is active."),
        key("programs", &Scenario::programs, "The real programs, and how they are steered."),
        key("order", &ScenarioEntry::order, "A few requests or jobs that replace the usual load."),
        key("recorded", &ScenarioEntry::recorded, "The requests of the HAR files and tests."),
        key("faults", &ScenarioEntry::fault_entries, "The faults to inject.")});
// clang-format on

struct OpenTable {
  std::string_view name;
  std::string_view meaning;
};

inline constexpr auto open_tables = std::to_array<OpenTable>(
    {{"lock_settings", "The lock's settings. See `lockstep list locks -v`."},
     {"workload_settings", "The workload's settings. See `lockstep list workloads -v`."},
     {"definition", "The content of the lockstep.toml, without its secrets."},
     {"about", "A description of the saved scenario. It does not affect the run."},
     {"fixed",
      "The values that differ in the scenario's fixed version. They do not affect this run."}});

}  // namespace lockstep::scenario_file
