// Adds each server's own grants to the trace, so that a picture can show where servers disagree.
#include "core/traced_grant.hpp"
#include "harness/recorder.hpp"

namespace lockstep {
namespace {

/// The trace takes the gist of an entry from a frame. This one is never sent.
struct GrantFrame {
  Gist tag;
  void fold(Digest&) const {}
  std::string describe() const { return {}; }
  Gist gist() const { return tag; }
};

}  // namespace

void Recorder::trace_grants(sim::Node& server, const KeyChange& change) {
  if (one_server_ || !backend_.interpret) return;
  std::vector<GrantNote> grants;
  backend_.interpret(change, grants);
  for (const GrantNote& grant : grants) {
    if (grant.change == GrantChange::renewed || grant.owner.empty()) continue;
    const bool begins = grant.change == GrantChange::granted;
    const NodeId client = grant.holder == no_node ? change.by : grant.holder;
    const GrantFrame frame{gist_of_grant(grant_number(grant.lock, grant.owner), begins)};
    world_.trace(TraceKind::node, server, process_of(client) < 0 ? server.id() : client,
                 grant.lock + " " + std::string(name_of(grant.change)), 0, make_frame(frame));
  }
}

}  // namespace lockstep
