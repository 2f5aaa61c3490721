#include "harness/isolation/run_request.hpp"

#include <type_traits>

#include "harness/isolation/bytes.hpp"

namespace lockstep {
namespace {

std::uint64_t as_number(auto small) {
  return static_cast<std::uint64_t>(small);
}

void put(ByteWriter& writer, const Settings& settings) {
  writer.put(as_number(settings.entries().size()));
  for (const Settings::Entry& entry : settings.entries()) {
    writer.put(entry.name);
    writer.put(as_number(entry.value.index()));
    std::visit(
        [&](const auto& value) {
          using Value = std::decay_t<decltype(value)>;
          if constexpr (std::is_same_v<Value, std::string>) {
            writer.put(value);
          } else if constexpr (std::is_same_v<Value, Duration>) {
            writer.put(std::int64_t{value.count()});
          } else {
            writer.put(as_number(value));
          }
        },
        entry.value);
  }
}

SettingValue value_in(ByteReader& reader) {
  switch (reader.number()) {
    case 0: return reader.number() != 0;
    case 1: return reader.whole();
    case 2: return Duration(reader.whole());
    default: return reader.text();
  }
}

Settings settings_in(ByteReader& reader) {
  Settings settings;
  for (std::uint64_t left = reader.number(); left > 0 && reader.good(); --left) {
    const std::string name = reader.text();
    settings.put(name, value_in(reader));
  }
  return settings;
}

void put(ByteWriter& writer, const Fault& fault) {
  writer.put(fault.kind);
  writer.put(as_number(fault.targets.size()));
  for (const std::string& target : fault.targets) writer.put(target);
  writer.put(nanos(fault.when.at));
  writer.put(fault.when.step);
  writer.put(fault.when.client);
  writer.put(as_number(fault.when.occurrence));
  writer.put(std::int64_t{fault.when.after.count()});
  writer.put(std::int64_t{fault.lasts.count()});
  writer.put(fault.amount);
  writer.put(fault.detail);
}

Fault fault_in(ByteReader& reader) {
  Fault fault;
  fault.kind = reader.text();
  for (std::uint64_t left = reader.number(); left > 0 && reader.good(); --left) {
    fault.targets.push_back(reader.text());
  }
  fault.when.at = WorldTime(Duration(reader.whole()));
  fault.when.step = reader.text();
  fault.when.client = reader.text();
  fault.when.occurrence = static_cast<std::uint32_t>(reader.number());
  fault.when.after = Duration(reader.whole());
  fault.lasts = Duration(reader.whole());
  fault.amount = reader.whole();
  fault.detail = reader.text();
  return fault;
}

void put(ByteWriter& writer, const NetworkProfile& network) {
  writer.put(std::int64_t{network.latency_min.count()});
  writer.put(std::int64_t{network.latency_max.count()});
  writer.put(as_number(network.tail_millionths));
  writer.put(std::int64_t{network.tail_max.count()});
  writer.put(as_number(network.loss_millionths));
  writer.put(as_number(network.duplicate_millionths));
  writer.put(as_number(network.reorder_millionths));
  writer.put(std::int64_t{network.reorder_by.count()});
}

NetworkProfile network_in(ByteReader& reader) {
  NetworkProfile network;
  network.latency_min = Duration(reader.whole());
  network.latency_max = Duration(reader.whole());
  network.tail_millionths = static_cast<std::uint32_t>(reader.number());
  network.tail_max = Duration(reader.whole());
  network.loss_millionths = static_cast<std::uint32_t>(reader.number());
  network.duplicate_millionths = static_cast<std::uint32_t>(reader.number());
  network.reorder_millionths = static_cast<std::uint32_t>(reader.number());
  network.reorder_by = Duration(reader.whole());
  return network;
}

}  // namespace

std::string packed(const Scenario& scenario, const RunOptions& options) {
  ByteWriter writer;
  writer.put(scenario.lock);
  put(writer, scenario.lock_settings);
  writer.put(scenario.workload);
  put(writer, scenario.workload_settings);
  writer.put(as_number(scenario.resource));
  writer.put(scenario.clients);
  writer.put(std::int64_t{scenario.duration.count()});
  writer.put(scenario.seed);
  put(writer, scenario.network);
  writer.put(std::int64_t{scenario.step_max.count()});
  writer.put(as_number(scenario.faults.size()));
  for (const Fault& fault : scenario.faults) put(writer, fault);
  writer.put(as_number(options.judge));
  writer.put(options.property);
  writer.put(options.event_limit);
  writer.put(as_number(options.reseed.has_value()));
  writer.put(options.reseed ? nanos(options.reseed->at) : std::int64_t{0});
  writer.put(options.reseed ? options.reseed->seed : 0);
  return writer.take();
}

bool unpack(std::string_view bytes, AskedRun& request) {
  ByteReader reader(bytes);
  Scenario& scenario = request.scenario;
  scenario.lock = reader.text();
  scenario.lock_settings = settings_in(reader);
  scenario.workload = reader.text();
  scenario.workload_settings = settings_in(reader);
  scenario.resource = static_cast<ResourcePolicy>(reader.number());
  scenario.clients = reader.whole();
  scenario.duration = Duration(reader.whole());
  scenario.seed = reader.number();
  scenario.network = network_in(reader);
  scenario.step_max = Duration(reader.whole());
  scenario.faults.clear();
  for (std::uint64_t left = reader.number(); left > 0 && reader.good(); --left) {
    scenario.faults.push_back(fault_in(reader));
  }
  RunOptions& options = request.options;
  options.judge = reader.number() != 0;
  options.property = reader.text();
  options.event_limit = reader.number();
  const bool reseeded = reader.number() != 0;
  Reseed reseed;
  reseed.at = WorldTime(Duration(reader.whole()));
  reseed.seed = reader.number();
  if (reseeded) options.reseed = reseed;
  return reader.complete();
}

}  // namespace lockstep
