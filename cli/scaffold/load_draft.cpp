// Offers the HAR files and the HTTP tests of a project as its load.
#include <fmt/format.h>

#include <algorithm>

#include "cli/scaffold/app_draft.hpp"
#include "cli/scaffold/frameworks.hpp"
#include "programs/deployment/config/openapi.hpp"
#include "programs/deployment/recorded/har_file.hpp"

namespace lockstep::drafting {
namespace {

constexpr std::size_t most_offers_of_a_kind = 4;

/// Tests keep the responses of third-party APIs in HAR files too.
bool is_mock_recording(const std::string& file, const deployment::Visit& visit) {
  return has_any(file, {"fixtures/", "recordings/", "mocks", "cassettes/", "testdata/"}) &&
         !has_any(visit.origin, {"//localhost", "//127.0.0.1"});
}

void offer_visits(const ProjectTree& tree, std::uint16_t port, AppDraft& draft) {
  constexpr std::size_t most_read_files = 20;
  std::size_t read = 0;
  for (const std::string& file : tree.files()) {
    if (!deployment::in_upper_case(file).ends_with(".HAR")) continue;
    if (++read > most_read_files || draft.loads.size() == most_offers_of_a_kind) return;
    const auto visit = deployment::read_har(tree.root() / file, "", port);
    if (!visit) {
      draft.omissions.push_back(fmt::format("{} is not used: {}.", file, visit.error().text));
    } else if (!is_mock_recording(file, *visit)) {
      draft.loads.push_back(
          {"har", file, "prepare or init must create the accounts that this visit uses"});
    }
  }
}

/// The tests have the application's variables already.
void add_database_of_tests(const HttpTests& tests, const DraftVariables& known, DraftLoad& load) {
  const auto url = std::ranges::find_if(known, [](const DraftVariable& one) {
    return has_part(one.value, "://") && !sql_kind_in(one.value).empty();
  });
  for (const std::string& name : tests.database_variables) {
    if (url != known.end() && std::ranges::count(known, name, &DraftVariable::name) == 0)
      load.variables.emplace_back(name, url->value);
  }
}

DraftLoad load_of_tests(const HttpTests& tests, std::uint16_t port) {
  const Variables address{{"address", fmt::format("localhost:{}", port)}};
  DraftLoad load{"tests", tests.command + deployment::fill_in(tests.options, address),
                 "these tests send HTTP requests to a running server", tests.variables,
                 tests.credentials};
  for (auto& [name, value] : load.variables) value = deployment::fill_in(value, address);
  if (tests.is_in_process) {
    load.guess = "these tests use a test client";
    if (tests.files < tests.all_files)
      load.guess += fmt::format(". They are {} of {} such files, so add more later", tests.files,
                                tests.all_files);
  } else if (!tests.takes_address() && tests.port != port) {
    load.guess =
        fmt::format("these tests use port {}, but the application has {}", tests.port, port);
    load.can_run = false;
  }
  if (!tests.missing_tool.empty()) {
    load.guess = fmt::format("install {} first", tests.missing_tool);
    load.can_run = false;
  }
  return load;
}

}  // namespace

std::string find_openapi(const ProjectTree& tree) {
  for (const std::string& file : tree.files()) {
    const std::string path = deployment::in_upper_case(file);
    if ((path.ends_with(".JSON") || path.ends_with(".YAML") || path.ends_with(".YML")) &&
        has_any(path, {"API", "SWAGGER", "SPEC", "SCHEMA"}) &&
        !belongs_to_tests("/" + name_of(file)) &&
        (has_any(path, {"OPENAPI", "SWAGGER"}) ||
         has_any(tree.text(file), {"openapi", "swagger"})) &&
        !deployment::read_openapi(tree.root() / file)
             .value_or(std::vector<deployment::ApiOperation>())
             .empty())
      return file;
  }
  return "";
}

void draft_loads(const ProjectTree& tree, const std::vector<HttpTests>& suites, AppDraft& draft) {
  const DraftProgram* const target = draft.target_of_load();
  if (target == nullptr) return;
  const std::uint16_t port = std::max(target->port, target->compose_port);
  offer_visits(tree, port, draft);
  for (std::size_t i = 0; i < std::min(suites.size(), most_offers_of_a_kind); ++i) {
    draft.loads.push_back(load_of_tests(suites[i], port));
    add_database_of_tests(suites[i], target->guessed_variables, draft.loads.back());
  }
  std::ranges::stable_partition(draft.loads, &DraftLoad::can_run);
}

}  // namespace lockstep::drafting
