#include "harness/assess/status/indistinct_requests.hpp"

#include <map>

#include "core/events.hpp"
#include "core/point.hpp"
#include "formats/protocols/request_kind.hpp"

namespace lockstep::assess {
namespace {

/// The first requests are enough, and most servers have a second URL by then.
constexpr std::size_t most_compared_bodies = 64;

struct ServerTraffic {
  bool has_unknown_bytes = false;
  bool is_encrypted = false;
  std::set<std::string> shapes;  // of plain HTTP
  std::set<std::string> kinds;   // of its bodies
  std::size_t bodies = 0;
};

void note_traffic(const Event& event, ServerTraffic& traffic) {
  traffic.has_unknown_bytes |= event.protocol == Protocol::unknown;
  traffic.is_encrypted |= event.protocol == Protocol::unknown && event.name == "TLS";
  if (event.protocol != Protocol::http || event.name != "POST") return;
  traffic.shapes.insert(event.shape);
  if (traffic.shapes.size() > 1 || event.parameters.empty() || event.replied == never ||
      ++traffic.bodies > most_compared_bodies)
    return;
  std::string kind = protocols::operation_in_body(event.parameters.front().bytes);
  if (!kind.empty()) traffic.kinds.insert(std::move(kind));
}

}  // namespace

std::set<std::string> indistinct_requests(const Record& record) {
  std::map<std::string, ServerTraffic> servers;
  for (const Event& event : record.events->events) {
    if (!event.connection || !record.events->is_from_application(event)) continue;
    // The messages among peers get faults of their own, and have no points.
    const std::string server = group_of_node(event.server);
    if (server != group_of_node(event.client) && record.cluster.group_of(event.client) == nullptr)
      note_traffic(event, servers[server]);
  }
  std::set<std::string> phrases;
  for (const auto& [server, traffic] : servers) {
    if (traffic.has_unknown_bytes) {
      phrases.insert("requests to " + server + " that Lockstep cannot read" +
                     (traffic.is_encrypted ? " (TLS)" : ""));
    } else if (traffic.shapes.size() == 1 && traffic.kinds.size() > 1) {
      phrases.insert("each kind of request to " + server + " (all are " + *traffic.shapes.begin() +
                     ", so Lockstep cannot tell them apart)");
    }
  }
  return phrases;
}

}  // namespace lockstep::assess
