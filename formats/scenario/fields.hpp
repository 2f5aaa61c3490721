#pragma once
// The one table of what stands in a scenario file: the reader, the writer and the schema follow it.

#include <array>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <tuple>

#include "core/scenario.hpp"

namespace lockstep::scenario_file {

constexpr std::int64_t version = 2;

/// The range of a number, or of a length of time in nanoseconds.
struct Range {
  std::int64_t least = 0;
  std::int64_t most = std::numeric_limits<std::int64_t>::max();
};

/// The upper half of the seeds exceeds the integers of TOML, so a seed may also be a string.
constexpr Range any_seed{-1};

/// One key of a table of the file, and where its value lives in `Owner`.
template <class Owner, class Value>
struct Key {
  std::string_view name;
  Value Owner::* member;
  std::string_view meaning;
  Range range;
};

template <class Owner, class Value>
constexpr Key<Owner, Value> key(std::string_view name, Value Owner::* member,
                                std::string_view meaning, Range range = {}) {
  return {name, member, meaning, range};
}

/// A type that is a table of the file has a tuple of keys here, and an enumeration has its names.
template <class Type>
inline constexpr std::nullptr_t keys_of = nullptr;
template <class Enum>
inline constexpr std::nullptr_t names_of = nullptr;

template <class Type>
concept Table = !std::is_null_pointer_v<decltype(keys_of<Type>)>;

template <Table Owner, class Visit>
void for_each_key(Visit visit) {
  std::apply([&](const auto&... keys) { (visit(keys), ...); }, keys_of<Owner>);
}

template <>
inline constexpr auto names_of<ResourcePolicy> = std::to_array<std::string_view>(
    {"unfenced", "fence-writes", "fence-all", "compare-version", "same-store"});

// clang-format off
template <>
inline constexpr auto keys_of<Scenario> = std::tuple{
    key("lock", &Scenario::lock,
        "The lock to test. See `lockstep list locks`. Real programs have `program` or "
        "`deployment`."),
    key("workload", &Scenario::workload,
        "What the clients do with the lock. See `lockstep list workloads`."),
    key("resource", &Scenario::resource,
        "The resource policy: what the protected resource checks before it accepts an access."),
    key("clients", &Scenario::clients, "The number of clients.", {1, 10'000}),
    key("duration", &Scenario::duration,
        "The simulated time during which clients start new work and faults are injected.", {1}),
    key("seed", &Scenario::seed, "The seed for all random choices in the run.", any_seed),
    key("step_max", &Scenario::step_max, "The maximum duration of one local step of a client.",
        {1})};

template <>
inline constexpr auto keys_of<NetworkProfile> = std::tuple{
    key("latency_min", &NetworkProfile::latency_min, "The minimum one-way latency of a message."),
    key("latency_max", &NetworkProfile::latency_max, "The maximum one-way latency of a message."),
    key("tail_millionths", &NetworkProfile::tail_millionths,
        "Messages per million that have tail latency, up to `tail_max`.", {0, 1'000'000}),
    key("tail_max", &NetworkProfile::tail_max, "The maximum tail latency."),
    key("loss_millionths", &NetworkProfile::loss_millionths,
        "Segments per million that are lost. Connections retransmit them.", {0, 1'000'000}),
    key("duplicate_millionths", &NetworkProfile::duplicate_millionths,
        "Datagrams per million that are duplicated.", {0, 1'000'000}),
    key("reorder_millionths", &NetworkProfile::reorder_millionths,
        "Datagrams per million that are delayed by up to `reorder_by`.", {0, 1'000'000}),
    key("reorder_by", &NetworkProfile::reorder_by,
        "The maximum extra delay of a reordered datagram.")};

template <>
inline constexpr auto keys_of<Fault> = std::tuple{
    key("kind", &Fault::kind, "The type of fault. See `lockstep list faults`."),
    key("targets", &Fault::targets,
        "The affected nodes. \"self\" is the client that reached `step` or `point`."),
    key("lasts", &Fault::lasts,
        "The duration of the fault. \"0s\" means until all faults end, or permanently."),
    key("amount", &Fault::amount, "The size of the fault. The unit depends on `kind`.",
        {std::numeric_limits<std::int64_t>::min()}),
    key("detail", &Fault::detail, "The variant of the fault. The valid values depend on `kind`.")};

template <>
inline constexpr auto keys_of<Trigger> = std::tuple{
    key("at", &Trigger::at, "When to inject the fault, measured from the start of the run."),
    key("step", &Trigger::step,
        "Inject the fault when a client reaches this protocol step. Cannot be combined with `at`."),
    key("client", &Trigger::client, "The client that must reach `step` or `point`, if not any."),
    key("occurrence", &Trigger::occurrence,
        "Inject the fault the Nth time that `step` or `point` is reached.",
        {1, std::numeric_limits<std::uint32_t>::max()}),
    key("after", &Trigger::after, "The delay between `step` or `point` and the fault.")};
// clang-format on

}  // namespace lockstep::scenario_file
