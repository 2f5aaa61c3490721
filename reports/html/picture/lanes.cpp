#include "reports/html/picture/lanes.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "core/fault_kinds.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/lease_left.hpp"
#include "findings/diagnosis/servers.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/html.hpp"
#include "reports/html/picture/names.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/html/picture/transfer_values.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest_name = 24;

std::string lane_label(std::string_view name) {
  return brief_html(name, longest_name);
}

std::string arrow(std::size_t from, std::size_t to, std::string_view kind) {
  return fmt::format("<i class=\"arrow{}{}\" style=\"grid-column:{}/{}\"></i>", kind,
                     to < from ? " left" : "", std::min(from, to), std::max(from, to) + 1);
}

/// Two moments may have the same time. The later one then starts from the state that the earlier
/// left.
WorldTime just_before(const Scene& scene, std::size_t index) {
  const WorldTime before = scene.moments[index].from - 1ns;
  return index == 0 ? before : std::max(before, just_after(scene, scene.moments[index - 1]));
}

/// Finds a hold that starts and is released within one moment. Such a hold still gets a ribbon.
const Belief* hold_within(const Moment& moment, const Record& record) {
  for (const StoryStep& step : moment.steps) {
    const Belief* hold = event_of(step, record.beliefs);
    const bool within = hold != nullptr && hold->from >= moment.from && hold->to <= moment.to;
    if (within && hold->end == BeliefEnd::released) return hold;
  }
  return nullptr;
}

/// Returns a name for the kind of fault that is short enough for a lane.
std::string_view fault_label(std::string_view kind) {
  if (changes_clock(kind)) return "clock";
  if (kind == FaultKindId::pause) return "pause";
  if (kind == FaultKindId::power_loss || kind == FaultKindId::state_loss) return "crash";
  return kind == FaultKindId::partition || kind == FaultKindId::crash ||
                 kind == FaultKindId::message_delay || kind == FaultKindId::packet_loss
             ? kind
             : "fault";
}

}  // namespace

Lanes::Lanes(const Outcome& outcome, const Scene& scene)
    : outcome_(outcome),
      record_(outcome.record),
      scene_(scene),
      participants_(scene.participants),
      service_lanes_(scene.servers.empty() ? participants_.locks() : scene.servers),
      first_lock_lane_(participants_.clients().empty() ? 1 : 2),
      data_lane_(1 + participants_.clients().size() + service_lanes_.size()),
      count_(data_lane_ - (participants_.data().empty() ? 1 : 0)),
      shows_waits_(std::ranges::any_of(scene.moments, [&](const Moment& moment) {
        return is_acquire_call(moment.steps.front(), outcome.record);
      })) {}

std::size_t Lanes::lane_of(std::int64_t process) const {
  const auto& clients = participants_.clients();
  const auto place =
      static_cast<std::size_t>(std::ranges::find(clients, process) - clients.begin());
  return place == 0 ? 1 : place + 1 + service_lanes_.size();
}

/// A server or proxy without a lane of its own is drawn as part of the service.
std::size_t Lanes::lane_of_node(const std::string& node, const std::string& lock) const {
  for (const std::int64_t client : participants_.clients()) {
    if (client_name(record_, client) == node) return lane_of(client);
  }
  if (node == "resource" && !participants_.data().empty()) return data_lane_;
  const auto own = std::ranges::find(service_lanes_, scene_.servers.empty() ? lock : node);
  if (own == service_lanes_.end()) return first_lock_lane_;
  return first_lock_lane_ + static_cast<std::size_t>(own - service_lanes_.begin());
}

std::string Lanes::header_html() const {
  std::string cells;
  const auto cell = [&](std::size_t lane, const std::string& name, std::string_view verb) {
    cells += fmt::format("<div style=\"grid-column:{}\"><b>{}</b>{}</div>", lane, name, verb);
  };
  for (const std::int64_t client : participants_.clients()) {
    cell(lane_of(client), lane_label(client_name(record_, client)), "client's view");
  }
  for (std::size_t i = 0; i < service_lanes_.size(); ++i) {
    const bool one = service_lanes_.size() == 1;
    const std::string quorum = one ? describe_quorum(record_) : "";
    cell(first_lock_lane_ + i, one ? "lock service" : lane_label(service_lanes_[i]),
         quorum.empty() ? "server state" : quorum);
  }
  if (!participants_.data().empty()) cell(data_lane_, lane_label(participants_.data()), "value");
  return cells;
}

std::string Lanes::row_html(std::size_t index) const {
  const Moment& moment = scene_.moments[index];
  const bool first = index == 0;
  const bool last = index + 1 == scene_.moments.size();
  const Instant before(just_before(scene_, index), first ? Instant::all : index - 1);
  const Instant over(just_after(scene_, moment), index);
  const Belief* brief_hold = hold_within(moment, record_);
  const Instant after = brief_hold != nullptr ? Instant(brief_hold->from, index) : over;
  const Instant next = last ? over : Instant(just_before(scene_, index + 1), index);
  // The last state that the previous row shows. It is empty for the first row, so that all ribbons
  // in that row get a label.
  const Instant shown = first ? Instant(WorldTime() - 1ns)
                              : Instant(just_after(scene_, scene_.moments[index - 1]), index - 1);
  // A ribbon that began after `shown` starts in this row, so the upper half omits it.
  const auto known = [&](Half half) {
    if (!first) std::erase_if(half, [&](const Ribbon& one) { return one.since > shown.at; });
    return half;
  };
  const FaultMarker marker = fault_marker(moment);
  const auto unless_marked = [&](std::size_t column,
                                 Half half) {  // the marker would cover the label
    if (column == marker.lane && !half.empty()) half.front().label.clear();
    return half;
  };
  std::string html;
  for (const std::int64_t client : participants_.clients()) {
    const bool holds_nothing = first && participants_.client_at(client, before).held.empty();
    html += lane(lane_of(client), holds_nothing ? Half() : known(client_ribbons(client, before)),
                 unless_marked(lane_of(client), client_ribbons(client, shown, after)),
                 client_ribbons(client, next));
  }
  for (std::size_t i = 0; i < service_lanes_.size(); ++i) {
    const std::string& name = service_lanes_[i];
    html += lane(first_lock_lane_ + i, known(service_ribbons(name, before)),
                 unless_marked(first_lock_lane_ + i, service_ribbons(moment, name, shown, after)),
                 service_ribbons(name, next));
  }
  if (!participants_.data().empty()) {
    html += lane(data_lane_, {}, {}, {});
    const ResourceEvent* write = write_of(moment);
    const bool changed = participants_.value_at(over.at) != participants_.value_at(shown.at);
    if (write != nullptr || first || changed || reads(moment)) html += value(moment, write);
  }
  html += arrows(index);
  if (marker.lane == 0) return html;
  return html + fmt::format("<b class=\"value fault\" style=\"grid-column:{}\">{}</b>", marker.lane,
                            marker.word);
}

Lanes::Half Lanes::client_ribbons(std::int64_t client, Instant when) const {
  const ClientView view = participants_.client_at(client, when);
  const bool holds = !view.held.empty() || view.expired_in_pause;
  const std::string color = holds ? color_of(participants_, client) : "";
  std::string kind = holds ? "on " + color : "";
  if (view.mistaken) kind += " mistaken";
  if (!holds && view.awaited && shows_waits_) kind = "waits";
  if (view.state == ClientState::paused) kind += " asleep";
  if (view.state == ClientState::down) kind += " down";
  if (kind.empty()) return {};
  return {{.kind = std::move(kind), .color = color, .since = holds ? view.since : WorldTime()}};
}

/// Returns the lower half of a client's row. It has a label if the client's state changed.
Lanes::Half Lanes::client_ribbons(std::int64_t client, Instant before, Instant after) const {
  const ClientView was = participants_.client_at(client, before);
  const ClientView is = participants_.client_at(client, after);
  Half half = client_ribbons(client, after);
  if (half.empty()) return half;
  std::string& label = half.front().label;
  if (!is.held.empty() && (is.held != was.held || is.since != was.since)) {
    label = participants_.locks().size() < 2 ? "holds lock" : lane_label(listed(is.held));
  }
  const bool begins_to_wait = is.awaited != was.awaited && is.awaited && is.held.empty();
  if (begins_to_wait && shows_waits_) label = "waits";
  const bool wants_more = is.awaited && is.awaited != was.awaited && !is.held.empty();
  if (wants_more && shows_waits_)
    label += (label.empty() ? "waits for " : ", waits for ") + lane_label(*is.awaited);
  if (is.state != was.state && is.state == ClientState::paused) label = "paused";
  if (is.state != was.state && is.state == ClientState::down) label = "down";
  if (label.empty() && is.mistaken && another_acquires(client, before, after)) label = "holds lock";
  return half;
}

bool Lanes::another_acquires(std::int64_t client, Instant before, Instant after) const {
  return std::ranges::any_of(participants_.clients(), [&](std::int64_t other) {
    return other != client && participants_.client_at(other, before).held.empty() &&
           !participants_.client_at(other, after).held.empty();
  });
}

ServerView Lanes::service_at(const std::string& name, Instant when) const {
  if (scene_.servers.empty()) return {participants_.grants_at(name, when)};
  return server_at(outcome_, scene_, name, when);
}

Lanes::Half Lanes::service_ribbons(const std::string& name, Instant when) const {
  const ServerView view = service_at(name, when);
  if (view.is_down) return {{.kind = "down"}};
  Half half;
  for (const LiveGrant& grant : view.grants) {
    const std::string color = color_of(participants_, grant.client);
    half.push_back({.kind = "on " + color, .color = color, .since = grant.since});
  }
  return half;
}

Lanes::Half Lanes::service_ribbons(const Moment& moment, const std::string& name, Instant before,
                                   Instant after) const {
  const ServerView view = service_at(name, after);
  const std::vector<LiveGrant>& grants = view.grants;
  Half half = service_ribbons(name, after);
  if (view.is_down) {
    const ServiceEvent* change = event_of(moment.steps.front(), record_.service);
    const bool forgets = change != nullptr && change->change == GrantChange::forgotten;
    if (forgets && change->server == name) half[0].label = end_label(moment);
    return half;
  }
  if (half.size() == 1 && moment.steps.front().flag == StepFlag::overdue) half[0].label = "overdue";
  if (grants == service_at(name, before).grants) return half;
  // With several grants there is no room for names, so only the colors identify the holders.
  if (grants.size() == 1) half[0].label = lane_label(client_name(record_, grants[0].client));
  if (!half.empty()) return half;
  const std::string_view end = end_label(moment);
  if (!end.empty()) half.push_back({.kind = "free", .label = std::string(end)});
  return half;
}

/// Returns a label for the end of a grant. A release needs no label.
std::string_view Lanes::end_label(const Moment& moment) const {
  for (const StoryStep& step : moment.steps) {
    const ServiceEvent* change = event_of(step, record_.service);
    if (change == nullptr) continue;
    switch (change->change) {
      case GrantChange::expired: {
        const bool foreign = change->by >= 0 && change->by != change->holder;
        const bool early = foreign && remaining_lease(outcome_, *change).has_value();
        return early ? "taken" : "expired";
      }
      case GrantChange::revoked:
      case GrantChange::evicted: return name_of(change->change);
      case GrantChange::forgotten: return "lost";
      case GrantChange::released:
      case GrantChange::granted:
      case GrantChange::renewed: break;
    }
  }
  return "";
}

/// Renders the two halves of a lane: before the moment, and from the moment until the next one.
std::string Lanes::lane(std::size_t column, const Half& was, const Half& is, const Half& next) {
  const auto has = [](const Half& half, const Ribbon& ribbon) {
    return std::ranges::any_of(half, [&](const Ribbon& one) {
      return one.since == ribbon.since && one.color == ribbon.color;
    });
  };
  const auto half = [&](const Half& ribbons, const Half& above, const Half& below) {
    std::string html;
    for (const Ribbon& ribbon : ribbons) {
      const bool line = !ribbon.color.empty();
      html += fmt::format("<i class=\"{}{}{}\">", ribbon.kind,
                          line && !has(above, ribbon) ? " begins" : "",
                          line && !has(below, ribbon) ? " ends" : "");
      html += ribbon.label.empty() ? "</i>" : "<span>" + ribbon.label + "</span></i>";
    }
    return "<div>" + html + "</div>";
  };
  return fmt::format("<div class=\"lane\" style=\"grid-column:{}\">{}{}</div>", column,
                     half(was, was, is), half(is, was, next));
}

/// Returns the moment's last write or rejected access, or null if it has neither.
const ResourceEvent* Lanes::write_of(const Moment& moment) const {
  const ResourceEvent* write = nullptr;
  for (const StoryStep& step : moment.steps) {
    const ResourceEvent* event = event_of(step, record_.resource);
    const bool counts = event != nullptr && event->access.resource == participants_.data() &&
                        (event->access.write || !event->access.accepted);
    if (counts) write = event;
  }
  return write;
}

bool Lanes::reads(const Moment& moment) const {
  return std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
    const ResourceEvent* event = event_of(step, record_.resource);
    return event != nullptr && event->access.resource == participants_.data() &&
           !event->access.write;
  });
}

bool Lanes::damages_data(const ResourceEvent& write) const {
  return updates_lost_by(write) > 0 && severity_of(violated_by(outcome_)) == Severity::harm;
}

/// True if the service granted the lock to the client that the moment is about.
bool Lanes::is_granted(std::size_t index) const {
  const Moment& moment = scene_.moments[index];
  const std::vector<LiveGrant> grants = participants_.grants_at(
      participants_.locks().front(), Instant(just_after(scene_, moment), index));
  const bool has = std::ranges::find(grants, moment.who, &LiveGrant::client) != grants.end();
  return has || std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
           const ServiceEvent* change = event_of(step, record_.service);
           return change != nullptr && change->change == GrantChange::granted;
         });
}

/// Stacks the arrows, the longest first. Only that one has a label.
std::string Lanes::message_arrows(const MessageRow& row) const {
  const auto column = [&](const std::string& node) {
    return static_cast<std::int64_t>(lane_of_node(node, row.choice.lock));
  };
  std::vector<MessageArrow> sorted = row.arrows;
  sort_stably_by(sorted, [&](const MessageArrow& one) {
    return -std::abs(column(one.to) - column(one.from));
  });
  std::string html;
  for (std::size_t i = 0; i < sorted.size(); ++i) {
    const std::int64_t from = column(sorted[i].from);
    const std::int64_t to = column(sorted[i].to);
    html += fmt::format(R"(<i class="arrow message{}{}" style="grid-column:{}/{};--nth:{}">{}</i>)",
                        to < from ? " left" : "", sorted[i].arrives ? "" : " dropped",
                        std::min(from, to), std::max(from, to) + 1, i,
                        i == 0 ? "<b>" + lane_label(row.choice.label) + "</b>" : "");
  }
  return html;
}

std::string Lanes::arrows(std::size_t index) const {
  const Moment& moment = scene_.moments[index];
  if (moment.messages) return message_arrows(*moment.messages);
  const auto& clients = participants_.clients();
  if (std::ranges::find(clients, moment.who) == clients.end()) return "";
  const std::size_t client = lane_of(moment.who);
  const bool believes = std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
    return event_of(step, record_.beliefs) != nullptr;
  });
  std::string html;
  const ServiceEvent* change = event_of(moment.steps.front(), record_.service);
  if (change != nullptr && change->change != GrantChange::granted &&
      participants_.locks().size() == 1) {
    const std::int64_t sender = FirstProcess(record_)(change->by);
    if (sender != moment.who && std::ranges::count(clients, sender) > 0) {
      html += arrow(lane_of(sender), lane_of_node(change->server), "");
    }
  }
  if (believes && service_lanes_.size() == 1 && is_granted(index))
    html += arrow(first_lock_lane_, client, "");
  const ResourceEvent* write = participants_.data().empty() ? nullptr : write_of(moment);
  if (write == nullptr) return reads(moment) ? html + arrow(data_lane_, client, " read") : html;
  const char* kind = write->access.accepted ? "" : " late refused";
  return html + arrow(client, data_lane_, damages_data(*write) ? " late harm" : kind);
}

/// Places a fault on the lane of the affected client, or else on the lane of the service. A pause
/// needs no marker, because the client's ribbon shows it.
Lanes::FaultMarker Lanes::fault_marker(const Moment& moment) const {
  const FaultSpan* fault = event_of(moment.steps.front(), record_.faults);
  if (fault == nullptr || fault->targets.empty()) return {};
  const std::string& target = fault->targets.front();  // for a partition, the isolated node
  const auto& clients = participants_.clients();
  const auto victim = std::ranges::find_if(
      clients, [&](std::int64_t client) { return client_name(record_, client) == target; });
  const bool is_client_or_resource =
      std::ranges::count(record_.processes, target) > 0 || target == "resource";
  const bool drawn = victim != clients.end();
  if (drawn ? participants_.client_at(*victim, just_after(scene_, moment)).state ==
                  ClientState::paused
            : is_client_or_resource || participants_.locks().empty()) {
    return {};
  }
  if (!drawn && !scene_.servers.empty() && std::ranges::count(scene_.servers, target) == 0)
    return {};
  return {drawn ? lane_of(*victim) : lane_of_node(target), fault_label(fault->kind)};
}

/// Renders the value of the resource after the moment.
std::string Lanes::value(const Moment& moment, const ResourceEvent* write) const {
  const auto now = participants_.value_at(just_after(scene_, moment));
  if (!now) return "";
  const bool harm = write != nullptr && damages_data(*write);
  std::string text = std::to_string(logical_value(outcome_, *now));
  const auto before = participants_.value_at(moment.from - 1ns);
  if (harm && before && outcome_.scenario.workload == "counter") {
    text += fmt::format("<span>, not {}</span>", *before + 1);
  }
  const bool accepted = write != nullptr && write->access.accepted;
  const std::string kind = harm       ? " harm"
                           : accepted ? " " + color_of(participants_, write->process)
                                      : "";
  return fmt::format("<b class=\"value{}\" style=\"grid-column:{}\">{}</b>", kind, data_lane_,
                     text);
}

}  // namespace lockstep::reports
