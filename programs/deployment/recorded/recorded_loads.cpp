#include "programs/deployment/recorded/recorded_loads.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <map>

#include "formats/text/base64.hpp"
#include "programs/deployment/recorded/entered_values.hpp"
#include "programs/deployment/recorded/har_file.hpp"
#include "programs/deployment/recorded/hidden_values.hpp"
#include "programs/deployment/recorded/linking.hpp"
#include "programs/deployment/services/service_kinds.hpp"
#include "programs/deployment/text.hpp"
#include "programs/workers/entered_mask.hpp"
#include "programs/workers/value_parts.hpp"

namespace lockstep::deployment {
namespace {

constexpr Duration longest_suite = 1h;

/// Numbered from `first` on, and with their secrets.
RecordedRequests requests_of_har_files(Deployment& deployment, std::size_t first) {
  RecordedRequests all;
  for (std::size_t i = 0; i < deployment.loads.size(); ++i) {
    Load& load = deployment.loads[i];
    if (!load.source || load.source->har.empty()) continue;
    FileResult<Visit> visit =
        read_har(std::filesystem::path(deployment.directory) / load.source->har,
                 load.source->origin, deployment.find(load.group)->ready.port);
    if (!visit) {
      load.source->error = visit.error();
      continue;
    }
    load.source->summary = fmt::format("to {}; not sent: {}; repeats of static files: {}",
                                       visit->origin, visit->unsent.size(), visit->repeated_files);
    load.source->origin = visit->origin;
    load.source->unsent = std::move(visit->unsent);
    for (RecordedRequest& request :
         renumbered(linked_requests(visit->exchanges), first + all.size())) {
      request.recording = i + 1;
      request.group = load.group;
      all.push_back(std::move(request));
    }
  }
  return all;
}

void add_secret(Deployment& deployment, const std::string& name, const std::string& value) {
  for (const std::string& form : {value, percent_encoded(value)}) {
    if (std::ranges::count(deployment.secrets, form, &Variables::value_type::second) == 0)
      deployment.secrets.emplace_back(name, form);
  }
}

/// A value comes from today's files, or else from the environment variable of its name.
std::string value_named(const std::string& name, const std::string* in_file,
                        Deployment& deployment) {
  if (in_file != nullptr) return *in_file;
  if (const char* const in_environment = std::getenv(name.c_str())) return in_environment;
  add_once(deployment.missing_values, name);
  return "hidden-" + name;
}

/// Returns the values that the mask needs besides those of the files.
Variables add_entered_values(RecordedRequests& requests, Deployment& deployment) {
  const std::map<std::string, std::string> in_files(deployment.entered_values.begin(),
                                                    deployment.entered_values.end());
  Variables others;
  const auto value_of = [&](const std::string& name) {
    if (in_files.contains(name)) return in_files.at(name);
    return others.emplace_back(name, value_named(name, nullptr, deployment)).second;
  };
  for (RecordedRequest& request : requests) unseal(request, value_of);
  return others;
}

void add_hidden_values(const RecordedRequests& requests, const Variables& known,
                       Deployment& deployment) {
  for (const std::string& name : hidden_names_in(requests)) {
    const std::string value = value_named(name, value_in(known, name), deployment);
    deployment.hidden_values.emplace_back("hidden:" + name, value);
    add_secret(deployment, name, value);
  }
  for (const RecordedRequest& request : requests) {
    const std::string* const login = value_in(request.headers, "authorization");
    if (login != nullptr && login->starts_with("Basic ") && has_part(*login, hidden_mark))
      add_secret(deployment, "login",
                 base64(fill_in(split_once(*login, ' ').second, deployment.hidden_values)));
  }
  if (deployment.missing_values.empty()) return;
  deployment.warnings.push_back(
      fmt::format("a recorded request needs values whose file is missing or has changed. Set these "
                  "environment variables: {}",
                  fmt::join(deployment.missing_values, ", ")));
}

/// The mask is that of the whole visit, whichever requests a scenario has. A saved finding then
/// names its statements as the test did that found it.
void add_entered_mask(const Variables& values, const RecordedRequests& routes,
                      RecordedRequests& requests, Deployment& deployment) {
  workers::WordSet public_words{"http", "https", "localhost"};
  for (const RecordedRequest& request : routes) workers::add_words_of(request.name, public_words);
  for (const NodeGroup& program : deployment.programs)
    public_words.insert(std::to_string(program.ready.port));
  const auto mask = std::make_shared<workers::EnteredMask>(values, std::move(public_words));
  deployment.entered_mask = mask;
  for (RecordedRequest& request : requests) {
    for (std::string& key : request.changes) key = mask->unmasked(key);
    for (ResponseLink& link : request.links) link.selector = mask->unmasked(link.selector);
  }
}

/// Gives the requests their values, and the deployment its mask. Loads that are not sealed are
/// those of an earlier release, or of the replay that must see which values reach the stores.
void add_values_of_visits(RecordedLoads& loads, bool is_whole_visit, Deployment& deployment) {
  RecordedRequests visits = requests_of_har_files(deployment, deployment.loads.size() + 1);
  Variables masked = secrets_of_visit(visits);
  Variables secrets = deployment.secrets;
  secrets.insert(secrets.end(), masked.begin(), masked.end());
  const bool hides_all = is_whole_visit || loads.is_sealed;
  if (hides_all) {
    hide_known_secrets(visits, secrets);
    for (RecordedRequest& request : visits) request.name = endpoint_of(request);
    deployment.entered_values = entered_values_of(visits);
    std::ranges::copy(deployment.entered_values, std::back_inserter(masked));
  }
  if (is_whole_visit) loads.requests = visits;
  if (loads.is_sealed)
    std::ranges::move(add_entered_values(loads.requests, deployment), std::back_inserter(masked));
  add_hidden_values(loads.requests, secrets, deployment);
  if (loads.requests.empty()) return;
  for (const auto& [placeholder, value] : deployment.hidden_values) {
    const std::string name = split_once(placeholder, ':').second;
    if (hides_all || name.starts_with("HAR_")) masked.emplace_back(name, value);
  }
  // The replay compares responses with the recorded ones, in which a cookie's word may occur.
  if (!hides_all)
    std::erase_if(masked, [](const auto& one) { return workers::is_plain_word(one.second); });
  if (loads.is_sealed)
    std::ranges::move(variants_in(loads.requests, deployment), std::back_inserter(masked));
  const bool has_routes = hides_all && !visits.empty();
  add_entered_mask(masked, has_routes ? visits : loads.requests, loads.requests, deployment);
}

bool can_receive(const NodeGroup* group, const RecordedRequest& request) {
  return group != nullptr && (request.is_http() ? group->ready.port != 0 : group->kind != nullptr);
}

/// A saved run keeps the numbers of its loads, whatever loads the file has today.
Result<void> place_requests(RecordedRequests requests, Deployment& deployment) {
  if (requests.empty()) return {};
  std::vector<Load>& loads = deployment.loads;
  const Load unused{.group = deployment.programs.front().name,
                    .concurrency = 0,
                    .concurrency_in_test = 0,
                    .source = RecordingSource()};
  const auto first =
      std::ranges::find_if(loads, [](const Load& one) { return one.source.has_value(); });
  Load usual = first != loads.end() ? *first : unused;
  usual.concurrency_in_test = usual.concurrency = std::max<std::int64_t>(usual.concurrency, 3);
  loads.resize(requests.front().number - 1, unused);
  loads.resize(requests.back().number, unused);
  for (RecordedRequest& request : requests) {
    if (!can_receive(deployment.find(request.group), request))
      return fail(ErrorCode::invalid,
                  fmt::format("a recorded request goes to {}, which the file does not have",
                              request.group));
    Load& head = loads[request.recording - 1];
    if (!head.source || head.concurrency == 0) head = usual;
    for (const ResponseLink& link : request.links) {
      if (link.source == 0 || link.source >= request.number || !loads[link.source - 1].recorded)
        continue;
      const Result<HttpSelector> selector = HttpSelector::parse(link.selector);
      if (!selector) return fail(selector.error());
      auto& captures = loads[link.source - 1].steps.front().captures;
      if (std::ranges::count(captures, variable_of(link),
                             &std::pair<std::string, HttpSelector>::first) == 0)
        captures.emplace_back(variable_of(link), *selector);
    }
    Load& load = loads[request.number - 1];
    load = {.steps = {{.method = request.method}},
            .group = request.is_http() ? request.group : head.group,
            .concurrency = head.concurrency,
            .timeout = head.timeout,
            .concurrency_in_test = head.concurrency_in_test,
            .recorded = std::move(request)};
  }
  return {};
}

}  // namespace

Result<void> add_recorded_loads(const SharedLoads& recorded, Deployment& deployment) {
  RecordedLoads loads = recorded ? *recorded : RecordedLoads();
  if (!recorded || loads.is_sealed || !hidden_names_in(loads.requests).empty())
    add_values_of_visits(loads, !recorded, deployment);
  for (Load& load : deployment.loads) {
    if (recorded || !load.source || load.source->tests.empty()) continue;
    load.command = load.source->tests;
    load.concurrency_in_test = load.concurrency = load.requests = 1;
    load.timeout = longest_suite;
  }
  deployment.sends_recordings_once = loads.is_sent_once;
  return place_requests(std::move(loads.requests), deployment);
}

std::string variable_of(const ResponseLink& link) {
  return fmt::format("{} {}", link.source, link.selector);
}

RecordedRequests recorded_requests_of(const Deployment& deployment) {
  RecordedRequests requests;
  for (const Load& load : deployment.loads) {
    if (load.recorded) requests.push_back(*load.recorded);
  }
  return requests;
}

}  // namespace lockstep::deployment
