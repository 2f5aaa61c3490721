#include "nemesis/node_trouble.hpp"

#include "core/point.hpp"

namespace lockstep {

Fault draw_node_fault(std::string_view kind, Random& random, const std::vector<std::string>& among,
                      Duration within) {
  Fault fault;
  fault.kind = std::string(kind);
  fault.targets = {random.pick(among)};
  fault.when.at = WorldTime{} + random.between(Duration::zero(), within);
  return fault;
}

Undo start_again(const std::vector<sim::Node*>& targets) {
  return [targets] {
    for (sim::Node* node : targets) node->start();
  };
}

std::string call_of(const Fault& fault, const std::vector<sim::Node*>& targets) {
  const std::string& step = fault.when.step;
  const PointParts point =
      is_point(step) ? parts_of_point(step.substr(point_prefix.size())) : PointParts();
  std::string call = point.sends + point.calls;
  // The hash of a script tells a reader nothing.
  constexpr std::size_t digits_of_sha1 = 40;
  const std::size_t word = call.find(' ');
  if (word != std::string::npos &&
      call.find_first_not_of("0123456789abcdef", word + 1) == word + 1 + digits_of_sha1)
    call.replace(word + 1, digits_of_sha1, "on");
  return names_of(targets) + "'s " + (call.empty() ? "next call" : call);
}

}  // namespace lockstep
