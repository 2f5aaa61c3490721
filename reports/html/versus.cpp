#include "reports/html/versus.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "checker/check_result.hpp"
#include "core/resource_alias.hpp"
#include "core/sorting.hpp"
#include "findings/diagnosis/story.hpp"
#include "findings/diagnosis/warnings.hpp"
#include "formats/syntax/json_writer.hpp"
#include "formats/wording/plain.hpp"
#include "reports/html/html.hpp"
#include "reports/html/template.hpp"
#include "reports/report.hpp"
#include "reports/text/diagnosis_text.hpp"
#include "reports/text/summary.hpp"
#include "reports/text/violation_words.hpp"
#include "reports_embedded.hpp"

namespace lockstep::reports {
namespace {

std::string told(const ResourceAccess& access) {
  const std::string what =
      fmt::format("{} {} = {}", access.write ? "writes" : "reads", access.resource, access.value);
  return access.accepted ? what : what + ", which the resource rejects";
}

std::string told(const Happening& one) {
  return fmt::format("{} s: {} {}", to_text(one.at), one.who, one.text);
}

/// What one run did where the other did something else.
std::string told(const std::optional<Happening>& one) {
  return one ? told(*one) : "no more events";
}

std::string sentence(const std::optional<Parting>& parting) {
  if (!parting) return "The clients and the resource saw the same events in both runs.";
  if (parting->alike == 0) return "The runs differ from the first event.";
  const std::string alike =
      parting->alike == 1 ? std::string("event is") : grouped(parting->alike) + " events are";
  const std::string apart = parting->apart == Duration::zero()
                                ? std::string("at the same times")
                                : "at most " + brief(parting->apart) + " apart";
  return fmt::format("The first {} the same, {}. Then the runs differ.", alike, apart);
}

bool is_a_figure(const Verdict* verdict) {
  return verdict != nullptr && check_result(*verdict) == CheckResult::metric;
}

std::string_view word_of(const Verdict* verdict) {
  if (verdict == nullptr) return "-";
  if (is_a_figure(verdict)) return "INFO";
  if (verdict->status != Status::violated) return label_of(check_result(*verdict));
  return verdict->claimed ? "FAIL" : "WARN (not guaranteed)";
}

const Verdict* verdict_on(const Outcome& outcome, const std::string& property) {
  for (const Verdict& verdict : outcome.verdicts) {
    if (verdict.property == property) return &verdict;
  }
  return nullptr;
}

/// The properties that either run was judged by, those of A first.
std::vector<std::string> properties_of(const Outcome& a, const Outcome& b) {
  std::vector<std::string> names;
  for (const Outcome* outcome : {&a, &b}) {
    for (const Verdict& verdict : outcome->verdicts) {
      if (std::ranges::find(names, verdict.property) == names.end()) {
        names.push_back(verdict.property);
      }
    }
  }
  return names;
}

/// A metric neither passes nor fails, so its values are shown.
std::string metrics_text(const Outcome& a, const Outcome& b) {
  std::string text;
  for (const std::string& name : properties_of(a, b)) {
    std::string values;
    for (const auto& [side, verdict] :
         {std::pair("  A", verdict_on(a, name)), {"  B", verdict_on(b, name)}}) {
      if (is_a_figure(verdict)) values += labelled(side, verdict->explanation, 0);
    }
    if (!values.empty()) text += fmt::format("INFO {}\n{}", printable(name), values);
  }
  return text.empty() ? "" : "\n" + text;
}

std::string with_stop(const std::string& sentence) {
  return sentence.empty() || sentence.ends_with('.') ? sentence : sentence + ".";
}

/// What broke in a run, why, and whether it did harm. Where nothing broke: how it kept what the
/// other one violated.
std::string account_of(const Outcome& outcome, const Outcome& other) {
  if (const auto story = first_violation(outcome)) {
    std::string text = with_stop(story->headline);
    if (text.starts_with("at ")) text[0] = 'A';
    for (const std::string& more : {story->why, story->harm}) {
      if (!more.empty()) text += " " + with_stop(more);
    }
    return text;
  }
  for (const Verdict& broken : other.verdicts) {
    const Verdict* here = verdict_on(outcome, broken.property);
    if (broken.status != Status::violated || here == nullptr) continue;
    const std::string sentence = with_stop(here->explanation);
    if (!here->tested) return fmt::format("{} was {}", here->property, sentence);
    if (here->status == Status::unknown) {
      return fmt::format("{} is inconclusive: {}", here->property, sentence);
    }
    const std::string faults = counted(outcome.stats.faults_in_hold, "fault");
    return fmt::format("{} passed, with {} while the lock was in use: {}", here->property, faults,
                       sentence);
  }
  const Summary told = summarize(outcome);
  return told.undecided ? told.title + ": " + with_stop(told.text) : "No violations found.";
}

/// What a side that broke nothing was not tested by.
std::string warnings_of(char side, const Outcome& outcome) {
  std::string text;
  const bool beside_the_point = first_violation(outcome) && outcome.gave_up.empty();
  for (const std::string& doubt :
       beside_the_point ? program_warnings(outcome) : warnings(outcome)) {
    text += fmt::format("warning: {}: {}\n", side, wrapped(printable(doubt), 12, terminal_columns));
  }
  return text;
}

std::string circumstances(const Scenario& scenario) {
  return fmt::format(
      "{} workload, {}, {}, seed {}, {}", scenario.workload, alias_of(scenario.resource),
      counted(static_cast<std::uint64_t>(std::max<std::int64_t>(scenario.clients, 0)), "client"),
      scenario.seed, counted(scenario.faults.size(), "fault"));
}

void add_happening(JsonWriter& json, const char* name, const std::optional<Happening>& one) {
  json.key(name);
  if (!one) {
    json.null();
    return;
  }
  json.object().field("at_ns", nanos(one->at)).field("who", one->who);
  json.field("text", one->text).end();
}

void add_side(JsonWriter& json, const char* name, const VersusSide& side) {
  const Outcome& outcome = side.outcome;
  json.key(name).object().field("name", side.name).field("lock", outcome.scenario.lock);
  json.field("digest", fmt::format("{:016x}", outcome.digest));
  const auto story = first_violation(outcome);
  json.field("headline", story ? story->headline : std::string());
  json.field("warnings", warnings(outcome));
  json.key("verdicts").array();
  for (const Verdict& verdict : outcome.verdicts) {
    json.object().field("property", verdict.property).field("status", name_of(verdict.status));
    json.field("result", name_of(check_result(verdict)));
    json.field("claimed", verdict.claimed).field("explanation", verdict.explanation).end();
  }
  json.end().end();
}

/// Whether a property was violated in one run, as a table cell.
struct VerdictCell {
  std::string text;
  std::string_view severity{};  // empty unless the property was violated

  bool operator==(const VerdictCell&) const = default;
  TemplateData data() const { return {{"text", text}, {"severity", severity}}; }
};

VerdictCell cell_of(const Verdict* verdict) {
  if (verdict == nullptr) return {"n/a"};
  if (is_a_figure(verdict)) return {verdict->explanation};
  switch (verdict->status) {
    case Status::holds: return {"no"};
    case Status::unknown: return {verdict->tested ? "inconclusive" : "not tested"};
    case Status::violated: break;
  }
  return {"yes", name_of(severity_of(std::vector{verdict->property}))};
}

std::vector<TemplateData> rows_of(const Outcome& a, const Outcome& b) {
  std::vector<TemplateData> rows;
  for (const std::string& name : properties_of(a, b)) {
    const VerdictCell left = cell_of(verdict_on(a, name));
    const VerdictCell right = cell_of(verdict_on(b, name));
    const bool is_metric = is_a_figure(verdict_on(a, name)) && is_a_figure(verdict_on(b, name));
    const bool alike = left == right || is_metric;
    rows.push_back({{"differs", !alike},
                    {"violation", is_metric ? "metric" : describe_violation(name)},
                    {"property", name},
                    {"cells", std::vector<TemplateData>{left.data(), right.data()}}});
  }
  return rows;
}

std::string upshot_of(const Outcome& outcome) {
  const Summary told = summarize(outcome);
  return summary_badge(told) + " " + brief_html(told.text);
}

/// What the page's script needs: what to show first, and where the runs part. The JSON holds only
/// numbers and nulls, so it is safe inside a <script> element.
std::string places_of(const std::optional<Parting>& parting, const Outcome& a, const Outcome& b) {
  JsonWriter json{0};
  json.object();
  const auto instant = [&](const char* name, const std::optional<Happening>& one) {
    json.key(name);
    one ? json.value(nanos(one->at)) : json.null();
  };
  instant("a", parting ? parting->a : std::nullopt);
  instant("b", parting ? parting->b : std::nullopt);
  std::optional<Story> story = first_violation(a);
  if (!story) story = first_violation(b);
  WorldTime from = story ? story->from : WorldTime{};
  WorldTime to = story ? story->to : std::max(a.record.ended_at, b.record.ended_at);
  for (const auto& one :
       parting ? std::vector{parting->a, parting->b} : std::vector<std::optional<Happening>>()) {
    if (one) from = std::min(from, one->at), to = std::max(to, one->at);
  }
  json.field("from", nanos(from)).field("to", nanos(to)).end();
  return json.text();
}

}  // namespace

std::vector<Happening> happenings(const Outcome& outcome) {
  const Record& record = outcome.record;
  std::vector<Happening> all;
  for (const FaultSpan& fault : record.faults) all.push_back({fault.from, "fault:", fault.text});
  for (const Belief& belief : record.beliefs) {
    const std::string who = client_name(record, belief.process);
    all.push_back({belief.from, who, "thinks it holds " + belief.lock});
    if (belief.to == never) continue;
    all.push_back(
        {belief.to, who, fmt::format("stops using {} ({})", belief.lock, name_of(belief.end))});
  }
  for (const ResourceEvent& event : record.resource) {
    all.push_back({event.at, client_name(record, event.process), told(event.access)});
  }
  const auto earlier = [](const Happening& one, const Happening& other) {
    return one.at < other.at;
  };
  sort_stably(all, earlier);
  return all;
}

std::optional<Parting> parting_of(const Outcome& a, const Outcome& b) {
  const std::vector<Happening> left = happenings(a);
  const std::vector<Happening> right = happenings(b);
  Parting parting;
  std::size_t& i = parting.alike;
  for (; i < left.size() && i < right.size(); ++i) {
    if (left[i].who != right[i].who || left[i].text != right[i].text) break;
    const Duration apart = left[i].at - right[i].at;
    parting.apart = std::max(parting.apart, apart < Duration::zero() ? -apart : apart);
  }
  if (i == left.size() && i == right.size()) return std::nullopt;
  if (i < left.size()) parting.a = left[i];
  if (i < right.size()) parting.b = right[i];
  return parting;
}

std::string versus_text(const VersusSide& a, const VersusSide& b) {
  const auto parting = parting_of(a.outcome, b.outcome);
  std::string text =
      fmt::format("A  {}\nB  {}\nSetup: {}\n\n{}\n", printable(a.name), printable(b.name),
                  circumstances(a.outcome.scenario), sentence(parting));
  if (parting) {
    text +=
        fmt::format("  A  {}\n  B  {}\n", wrapped(printable(told(parting->a)), 5, terminal_columns),
                    wrapped(printable(told(parting->b)), 5, terminal_columns));
  }
  text += fmt::format("\n{:<20} {:<23} {}\n", "", "A", "B");
  for (const std::string& name : properties_of(a.outcome, b.outcome)) {
    if (is_a_figure(verdict_on(a.outcome, name)) && is_a_figure(verdict_on(b.outcome, name))) {
      continue;
    }
    text += fmt::format("{:<20} {:<23} {}\n", name, word_of(verdict_on(a.outcome, name)),
                        word_of(verdict_on(b.outcome, name)));
  }
  text += metrics_text(a.outcome, b.outcome);
  text += fmt::format("\nA  {}\nB  {}\n",
                      wrapped(printable(account_of(a.outcome, b.outcome)), 3, terminal_columns),
                      wrapped(printable(account_of(b.outcome, a.outcome)), 3, terminal_columns));
  const std::string doubts = warnings_of('A', a.outcome) + warnings_of('B', b.outcome);
  return doubts.empty() ? text : text + "\n" + doubts;
}

std::string versus_json(const VersusSide& a, const VersusSide& b) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", "versus");
  json.field("seed", a.outcome.scenario.seed);
  add_side(json, "a", a);
  add_side(json, "b", b);
  json.key("first_difference");
  if (const auto parting = parting_of(a.outcome, b.outcome)) {
    json.object().field("alike", parting->alike).field("apart_ns", parting->apart.count());
    add_happening(json, "a", parting->a);
    add_happening(json, "b", parting->b);
    json.end();
  } else {
    json.null();
  }
  json.end();
  return json.text() + "\n";
}

std::string versus_page(const VersusSide& a, const VersusSide& b) {
  const auto parting = parting_of(a.outcome, b.outcome);
  const auto timeline = find_report("timeline")->write;
  const auto part = [&](const std::optional<Happening>& one) {
    return parting ? told(one) : std::string("no difference");
  };
  return render_page(embedded::versus_html, a.name + " versus " + b.name,
                     PagePolicy::run_scripts_and_frame_pages,
                     {{"name_a", a.name},
                      {"name_b", b.name},
                      {"setup", circumstances(a.outcome.scenario)},
                      {"summary_a_html", upshot_of(a.outcome)},
                      {"summary_b_html", upshot_of(b.outcome)},
                      {"divergence", sentence(parting)},
                      {"event_a", part(parting ? parting->a : std::nullopt)},
                      {"event_b", part(parting ? parting->b : std::nullopt)},
                      {"explanation_a", account_of(a.outcome, b.outcome)},
                      {"explanation_b", account_of(b.outcome, a.outcome)},
                      {"rows", rows_of(a.outcome, b.outcome)},
                      {"page_a", timeline(a.outcome)},
                      {"page_b", timeline(b.outcome)},
                      {"places_json", places_of(parting, a.outcome, b.outcome)}});
}

}  // namespace lockstep::reports
