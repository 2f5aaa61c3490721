#include "nemesis/nemesis.hpp"

#include <algorithm>
#include <stdexcept>

#include "core/datagram_log.hpp"
#include "nemesis/roles.hpp"

namespace lockstep {

Nemesis::Nemesis(sim::World& world, const std::vector<Fault>& faults, std::vector<FaultSpan>& spans)
    : world_(world), faults_(faults), spans_(spans) {
  for (std::size_t i = 0; i < faults_.size(); ++i) {
    if (faults_[i].when.step.empty()) {
      schedule(i, faults_[i].when.at, nullptr);
    } else if (const Fault& fault = faults_[i]; fault.when.step == message_step) {
      at_messages_.emplace(
          std::tuple(fault.targets.at(0), fault.targets.at(1), fault.detail, fault.when.occurrence),
          i);
    } else {
      aimed_.push_back({i});
    }
  }
}

bool Nemesis::on_step(sim::Node& node, std::string_view step) {
  if (resting_) return false;
  bool has_scheduled = false;
  for (Aimed& aimed : aimed_) {
    const Trigger& when = faults_[aimed.fault].when;
    if (aimed.struck || when.step != step) continue;
    if (!when.client.empty() && when.client != node.name()) continue;
    if (++aimed.seen < when.occurrence) continue;
    aimed.struck = true;
    schedule(aimed.fault, world_.now() + when.after, &node);
    has_scheduled = true;
  }
  return has_scheduled;
}

void Nemesis::on_message(const std::string& from, const std::string& to, const std::string& kind,
                         std::uint32_t occurrence) {
  if (at_messages_.empty()) return;
  const auto [first, last] = at_messages_.equal_range({from, to, kind, occurrence});
  for (auto aimed = first; aimed != last; ++aimed) strike(aimed->second, nullptr);
}

void Nemesis::shorten_newest() {
  const std::size_t number = spans_.size() - 1;
  FaultSpan& span = spans_[number];
  const Fault& fault = faults_[span.fault];
  std::vector<sim::Node*> targets;
  for (const std::string& name : span.targets) targets.push_back(world_.find(name));
  span.text = find_fault_kind(fault.kind)->tell(fault, targets);
  world_.call_at(span.from + fault.lasts, [this, number] { end(number); });
}

void Nemesis::schedule(std::size_t fault, WorldTime at, sim::Node* self) {
  world_.call_at(at, [this, fault, self] { strike(fault, self); });
}

std::vector<sim::Node*> Nemesis::resolve_targets(const Fault& fault, sim::Node* self) const {
  const std::vector<LedSpan> no_leaders;
  std::vector<sim::Node*> targets;
  for (const std::string& name : fault.targets) {
    if (const std::optional<RoleTarget> role = parse_role_target(name)) {
      const auto nodes = nodes_in_role(world_, leaders_ != nullptr ? *leaders_ : no_leaders, *role);
      if (nodes.empty()) return {};
      for (sim::Node* node : nodes) {
        if (std::ranges::count(targets, node) == 0) targets.push_back(node);
      }
      continue;
    }
    sim::Node* node = name == "self" ? self : world_.find(name);
    if (node == nullptr) throw std::invalid_argument("no node named \"" + name + "\"");
    targets.push_back(node);
  }
  return targets;
}

void Nemesis::strike(std::size_t index, sim::Node* self) {
  if (resting_) return;
  const Fault& fault = faults_[index];
  const FaultKind* kind = find_fault_kind(fault.kind);
  const std::vector<sim::Node*> targets = resolve_targets(fault, self);
  if (targets.empty() && !fault.targets.empty()) return;
  FaultSpan span;
  span.fault = index;
  span.kind = fault.kind;
  for (const sim::Node* node : targets) span.targets.push_back(node->name());
  span.text = kind->tell(fault, targets);
  span.from = world_.now();
  const std::size_t number = spans_.size();
  spans_.push_back(std::move(span));
  if (kind->inject != nullptr) {
    const Finish finish = [this, number] {
      world_.call_at(world_.now(), [this, number] { end(number); });
    };
    in_force_.emplace(number, kind->inject(world_, fault, targets, finish));
    return;
  }
  Undo undo = kind->strike(world_, fault, targets);
  if (undo) in_force_.emplace(number, std::move(undo));
  if (kind->at_once) spans_[number].to = world_.now();
  if (fault.lasts > Duration::zero()) {
    world_.call_at(world_.now() + fault.lasts, [this, number] { end(number); });
  }
}

void Nemesis::end(std::size_t span) {
  auto undo = in_force_.extract(span);
  if (!undo) return;
  spans_[span].to = world_.now();
  undo.mapped()();
}

void Nemesis::heal() {
  rest();
  while (!in_force_.empty()) {
    const std::size_t span = in_force_.begin()->first;
    tell_as_cut_short(spans_[span]);
    end(span);
  }
}

void Nemesis::tell_as_cut_short(FaultSpan& span) const {
  Fault shorter = faults_[span.fault];
  const Duration lasted = std::chrono::floor<std::chrono::milliseconds>(world_.now() - span.from);
  if (shorter.lasts <= world_.now() - span.from || lasted == Duration::zero()) return;
  shorter.lasts = lasted;
  std::vector<sim::Node*> targets;
  for (const std::string& name : span.targets) targets.push_back(world_.find(name));
  span.text = find_fault_kind(shorter.kind)->tell(shorter, targets);
}

}  // namespace lockstep
