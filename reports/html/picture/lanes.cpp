#include "reports/html/picture/lanes.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "reports/diagnosis/lease_left.hpp"
#include "reports/diagnosis/servers.hpp"
#include "reports/html/html.hpp"
#include "reports/html/picture/money.hpp"
#include "reports/html/picture/names.hpp"
#include "reports/html/picture/sentence.hpp"
#include "reports/wording/plain.hpp"

namespace lockstep::reports {
namespace {

constexpr std::size_t longest_name = 24;

std::string name_in_lane(std::string_view name) {
  return brief_html(name, longest_name);
}

std::string arrow(std::size_t from, std::size_t to, std::string_view kind) {
  return fmt::format("<i class=\"arrow{}{}\" style=\"grid-column:{}/{}\"></i>", kind,
                     to < from ? " left" : "", std::min(from, to), std::max(from, to) + 1);
}

/// Two moments may share an instant: the later begins with what the earlier left.
WorldTime just_before(const Scene& scene, std::size_t index) {
  const WorldTime before = scene.moments[index].from - 1ns;
  return index == 0 ? before : std::max(before, just_after(scene, scene.moments[index - 1]));
}

/// A hold that begins and is given back within one moment: it has its ribbon all the same.
const Belief* hold_within(const Moment& moment, const Record& record) {
  for (const StoryStep& step : moment.steps) {
    const Belief* hold = told_by(step, record.beliefs);
    const bool within = hold != nullptr && hold->from >= moment.from && hold->to <= moment.to;
    if (within && hold->end == BeliefEnd::released) return hold;
  }
  return nullptr;
}

/// A fault in a word that fits a lane.
std::string_view word_of_fault(std::string_view kind) {
  if (kind.starts_with("clock")) return "clock";
  if (kind == "partition") return "cut";
  if (kind == "gc-pause") return "pause";
  if (kind == "power-loss" || kind == "state-loss") return "crash";
  return kind == "crash" || kind == "delay" || kind == "loss" ? kind : "fault";
}

}  // namespace

Lanes::Lanes(const Outcome& outcome, const Scene& scene)
    : outcome_(outcome),
      record_(outcome.record),
      scene_(scene),
      witnesses_(scene.witnesses),
      locks_from_(witnesses_.clients().empty() ? 1 : 2),
      data_at_(1 + witnesses_.clients().size() + witnesses_.locks().size()),
      count_(data_at_ - (witnesses_.data().empty() ? 1 : 0)),
      waits_matter_(std::ranges::any_of(scene.moments, [&](const Moment& moment) {
        return asks(moment.steps.front(), outcome.record);
      })) {}

std::size_t Lanes::lane_of(std::int64_t process) const {
  const auto& clients = witnesses_.clients();
  const auto place =
      static_cast<std::size_t>(std::ranges::find(clients, process) - clients.begin());
  return place == 0 ? 1 : place + 1 + witnesses_.locks().size();
}

std::string Lanes::heads() const {
  std::string cells;
  const auto cell = [&](std::size_t lane, const std::string& name, std::string_view verb) {
    cells += fmt::format("<div style=\"grid-column:{}\"><b>{}</b>{}</div>", lane, name, verb);
  };
  for (const std::int64_t client : witnesses_.clients()) {
    cell(lane_of(client), name_in_lane(client_name(record_, client)), "believes");
  }
  const auto& locks = witnesses_.locks();
  for (std::size_t i = 0; i < locks.size(); ++i) {
    const bool one = locks.size() == 1;
    const std::string agree = agreement_of(record_);
    cell(locks_from_ + i, one ? "lock service" : name_in_lane(locks[i]),
         !one            ? "belongs to"
         : agree.empty() ? "knows"
                         : agree);
  }
  if (!witnesses_.data().empty()) cell(data_at_, name_in_lane(witnesses_.data()), "holds");
  return cells;
}

std::string Lanes::beside(std::size_t index) const {
  const Moment& moment = scene_.moments[index];
  const bool first = index == 0;
  const bool last = index + 1 == scene_.moments.size();
  const Instant before(just_before(scene_, index), first ? Instant::all : index - 1);
  const Instant over(just_after(scene_, moment), index);
  const Belief* brief_hold = hold_within(moment, record_);
  const Instant after = brief_hold != nullptr ? Instant(brief_hold->from, index) : over;
  const Instant next = last ? over : Instant(just_before(scene_, index + 1), index);
  // What the row above shows last: nothing, above the first, so that there all have their names.
  const Instant shown = first ? Instant(WorldTime() - 1ns)
                              : Instant(just_after(scene_, scene_.moments[index - 1]), index - 1);
  // What has begun since then begins in this row.
  const auto known = [&](Half half) {
    if (!first) std::erase_if(half, [&](const Ribbon& one) { return one.since > shown.at; });
    return half;
  };
  const Blow struck = blow(moment);
  const auto unless_struck = [&](std::size_t column, Half half) {  // a blow covers the word
    if (column == struck.lane && !half.empty()) half.front().label.clear();
    return half;
  };
  std::string html;
  for (const std::int64_t client : witnesses_.clients()) {
    const bool only_asks = first && witnesses_.client_at(client, before).held.empty();
    html += lane(lane_of(client), only_asks ? Half() : known(of_client(client, before)),
                 unless_struck(lane_of(client), of_client(client, shown, after)),
                 of_client(client, next));
  }
  for (std::size_t i = 0; i < witnesses_.locks().size(); ++i) {
    const std::string& lock = witnesses_.locks()[i];
    html += lane(locks_from_ + i, known(of_lock(lock, before)),
                 unless_struck(locks_from_ + i, of_lock(moment, lock, shown, after)),
                 of_lock(lock, next));
  }
  if (!witnesses_.data().empty()) {
    html += lane(data_at_, {}, {}, {});
    const ResourceEvent* write = write_of(moment);
    const bool changed = witnesses_.value_at(over.at) != witnesses_.value_at(shown.at);
    if (write != nullptr || first || changed || reads(moment)) html += value(moment, write);
  }
  html += arrows(index);
  if (struck.lane == 0) return html;
  return html + fmt::format("<b class=\"value blow\" style=\"grid-column:{}\">{}</b>", struck.lane,
                            struck.word);
}

Lanes::Half Lanes::of_client(std::int64_t client, Instant when) const {
  const ClientView view = witnesses_.client_at(client, when);
  const bool holds = !view.held.empty() || view.overslept;
  const std::string colour = holds ? colour_of(witnesses_, client) : "";
  std::string kind = holds ? "on " + colour : "";
  if (view.mistaken) kind += " mistaken";
  if (!holds && view.awaited && waits_matter_) kind = "waits";
  if (view.state == ClientState::sleeps) kind += " asleep";
  if (view.state == ClientState::is_down) kind += " down";
  if (kind.empty()) return {};
  return {{.kind = std::move(kind), .colour = colour, .since = holds ? view.since : WorldTime()}};
}

/// The lower half of a client's row, with a word where something is new, and for as long as it
/// stands still.
Lanes::Half Lanes::of_client(std::int64_t client, Instant before, Instant after) const {
  const ClientView was = witnesses_.client_at(client, before);
  const ClientView is = witnesses_.client_at(client, after);
  Half half = of_client(client, after);
  if (half.empty()) return half;
  std::string& label = half.front().label;
  if (!is.held.empty() && (is.held != was.held || is.since != was.since)) {
    label = witnesses_.locks().size() < 2 ? "“mine”" : name_in_lane(listed(is.held));
  }
  const bool begins_to_wait = is.awaited != was.awaited && is.awaited && is.held.empty();
  if (begins_to_wait && waits_matter_) label = "waits";
  const bool wants_more = is.awaited && is.awaited != was.awaited && !is.held.empty();
  if (wants_more && waits_matter_)
    label += (label.empty() ? "wants " : ", wants ") + name_in_lane(*is.awaited);
  if (is.state == ClientState::sleeps) label = "paused";
  if (is.state != was.state && is.state == ClientState::is_down) label = "down";
  if (label.empty() && is.mistaken && another_begins(client, before, after)) label = "“mine”";
  return half;
}

bool Lanes::another_begins(std::int64_t client, Instant before, Instant after) const {
  return std::ranges::any_of(witnesses_.clients(), [&](std::int64_t other) {
    return other != client && witnesses_.client_at(other, before).held.empty() &&
           !witnesses_.client_at(other, after).held.empty();
  });
}

Lanes::Half Lanes::of_lock(const std::string& lock, Instant when) const {
  Half half;
  for (const Granted& grant : witnesses_.grants_at(lock, when)) {
    const std::string colour = colour_of(witnesses_, grant.client);
    half.push_back({.kind = "on " + colour, .colour = colour, .since = grant.since});
  }
  return half;
}

Lanes::Half Lanes::of_lock(const Moment& moment, const std::string& lock, Instant before,
                           Instant after) const {
  const std::vector<Granted> grants = witnesses_.grants_at(lock, after);
  Half half = of_lock(lock, after);
  if (half.size() == 1 && moment.steps.front().flag == StepFlag::overdue) half[0].label = "overdue";
  if (grants == witnesses_.grants_at(lock, before)) return half;
  // Of several, each has its colour, and no room for a name.
  if (grants.size() == 1) half[0].label = name_in_lane(client_name(record_, grants[0].client));
  if (!half.empty()) return half;
  const std::string_view end = how_it_ended(moment);
  if (!end.empty()) half.push_back({.kind = "free", .label = std::string(end)});
  return half;
}

/// Unless its holder gave it back, which needs no word.
std::string_view Lanes::how_it_ended(const Moment& moment) const {
  for (const StoryStep& step : moment.steps) {
    const ServiceEvent* change = told_by(step, record_.service);
    if (change == nullptr) continue;
    switch (change->change) {
      case GrantChange::expired: {
        const bool foreign = change->by >= 0 && change->by != change->holder;
        const bool early = foreign && left_of_lease(outcome_, *change).has_value();
        return early                                              ? "taken"
               : session_of(outcome_.scenario) > Duration::zero() ? "session over"
                                                                  : "lease over";
      }
      case GrantChange::revoked:
      case GrantChange::evicted:
      case GrantChange::forgotten: return name_of(change->change);
      case GrantChange::released:
      case GrantChange::granted:
      case GrantChange::renewed: break;
    }
  }
  return "";
}

/// The two halves of a lane: until the moment, and from then until the next one.
std::string Lanes::lane(std::size_t column, const Half& was, const Half& is, const Half& next) {
  const auto has = [](const Half& half, const Ribbon& ribbon) {
    return std::ranges::any_of(half, [&](const Ribbon& one) {
      return one.since == ribbon.since && one.colour == ribbon.colour;
    });
  };
  const auto half = [&](const Half& ribbons, const Half& above, const Half& below) {
    std::string html;
    for (const Ribbon& ribbon : ribbons) {
      const bool line = !ribbon.colour.empty();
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

/// The moment's write, or what the data refused; null: neither.
const ResourceEvent* Lanes::write_of(const Moment& moment) const {
  const ResourceEvent* write = nullptr;
  for (const StoryStep& step : moment.steps) {
    const ResourceEvent* event = told_by(step, record_.resource);
    const bool counts = event != nullptr && event->access.resource == witnesses_.data() &&
                        (event->access.write || !event->access.accepted);
    if (counts) write = event;
  }
  return write;
}

bool Lanes::reads(const Moment& moment) const {
  return std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
    const ResourceEvent* event = told_by(step, record_.resource);
    return event != nullptr && event->access.resource == witnesses_.data() && !event->access.write;
  });
}

bool Lanes::does_harm(const ResourceEvent& write) const {
  return updates_lost_by(write) > 0 && severity_of(violated_by(outcome_)) == Severity::harm;
}

/// The service has granted the client of that moment what it believes in from then on.
bool Lanes::is_granted(std::size_t index) const {
  const Moment& moment = scene_.moments[index];
  const std::vector<Granted> grants =
      witnesses_.grants_at(witnesses_.locks().front(), Instant(just_after(scene_, moment), index));
  const bool has = std::ranges::find(grants, moment.who, &Granted::client) != grants.end();
  return has || std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
           const ServiceEvent* change = told_by(step, record_.service);
           return change != nullptr && change->change == GrantChange::granted;
         });
}

std::string Lanes::arrows(std::size_t index) const {
  const Moment& moment = scene_.moments[index];
  const auto& clients = witnesses_.clients();
  if (std::ranges::find(clients, moment.who) == clients.end()) return "";
  const std::size_t client = lane_of(moment.who);
  const bool believes = std::ranges::any_of(moment.steps, [&](const StoryStep& step) {
    return told_by(step, record_.beliefs) != nullptr;
  });
  std::string html;
  if (believes && witnesses_.locks().size() == 1 && is_granted(index))
    html += arrow(locks_from_, client, "");
  const ResourceEvent* write = witnesses_.data().empty() ? nullptr : write_of(moment);
  if (write == nullptr) return reads(moment) ? html + arrow(data_at_, client, " read") : html;
  const char* kind = write->access.accepted ? "" : " late refused";
  return html + arrow(client, data_at_, does_harm(*write) ? " late harm" : kind);
}

/// A fault, on the lane of the client that it strikes, else on that of the service. Who sleeps
/// shows that by itself.
Lanes::Blow Lanes::blow(const Moment& moment) const {
  const FaultSpan* fault = told_by(moment.steps.front(), record_.faults);
  if (fault == nullptr || fault->targets.empty()) return {};
  const std::string& target = fault->targets.front();  // of a cut, who is cut off
  const auto& clients = witnesses_.clients();
  const auto struck = std::ranges::find_if(
      clients, [&](std::int64_t client) { return client_name(record_, client) == target; });
  const bool of_a_client =
      std::ranges::count(record_.processes, target) > 0 || target == "resource";
  const bool drawn = struck != clients.end();
  if (drawn ? witnesses_.client_at(*struck, just_after(scene_, moment)).state == ClientState::sleeps
            : of_a_client || witnesses_.locks().empty()) {
    return {};
  }
  return {drawn ? lane_of(*struck) : locks_from_, word_of_fault(fault->kind)};
}

/// What the data holds after the moment.
std::string Lanes::value(const Moment& moment, const ResourceEvent* write) const {
  const auto now = witnesses_.value_at(just_after(scene_, moment));
  if (!now) return "";
  const bool harm = write != nullptr && does_harm(*write);
  std::string text = std::to_string(value_meant(outcome_, *now));
  const auto before = witnesses_.value_at(moment.from - 1ns);
  if (harm && before && outcome_.scenario.workload == "counter") {
    text += fmt::format("<span>, not {}</span>", *before + 1);
  }
  const bool accepted = write != nullptr && write->access.accepted;
  const std::string kind = harm       ? " harm"
                           : accepted ? " " + colour_of(witnesses_, write->process)
                                      : "";
  return fmt::format("<b class=\"value{}\" style=\"grid-column:{}\">{}</b>", kind, data_at_, text);
}

}  // namespace lockstep::reports
