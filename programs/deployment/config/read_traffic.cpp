#include "programs/deployment/config/read_traffic.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>

#include "formats/protocols/values.hpp"
#include "formats/text/suggest.hpp"
#include "programs/deployment/config/env_file.hpp"
#include "programs/deployment/text.hpp"

namespace lockstep::deployment {
namespace {

constexpr std::int64_t most_senders = 64;
constexpr std::int64_t most_requests = 100'000;
constexpr std::int64_t most_retries = 20;
constexpr std::size_t most_steps = 32;

const Words http_methods{"get", "post", "put", "patch", "delete"};

Words methods_and(const Words& more) {
  Words keys = http_methods;
  keys.insert(keys.end(), more.begin(), more.end());
  return keys;
}

Variables read_headers(const Fields& fields) {
  Variables headers = fields.variables("headers");
  for (const auto& [name, value] : headers) {
    if ((name + value).find_first_of("\r\n") == std::string::npos) continue;
    refuse(fields.place("headers"), "a header cannot contain a line break");
  }
  return headers;
}

std::string read_body(const Fields& fields, std::string fallback) {
  if (fields.has("body") && !fields.find("body")->is_string()) {
    refuse(fields.place("body"), "body must be a quoted string",
           R"(put JSON in single quotes, such as body = '{"item": 1}')");
  }
  return fields.text("body", std::move(fallback));
}

/// Reads the steps of one load in their order, so that each knows what has been captured.
class StepReader {
 public:
  explicit StepReader(const NodeGroup& target) : target_(target) {}

  HttpStep read(const Fields& fields, const Variables& shared_headers) {
    const std::string method = fields.one_of(http_methods);
    HttpStep step{in_upper_case(method), with_variables(fields.text(method), fields),
                  with_variables(read_body(fields, ""), fields)};
    const auto is_captured = [this](std::string_view text) {
      return std::ranges::any_of(
          captured_, [&](const std::string& name) { return text.starts_with("{" + name + "}"); });
    };
    if ((!step.path.starts_with('/') && !is_captured(step.path)) ||
        step.path.find_first_of(" \r\n") != std::string::npos) {
      refuse(fields.place(method), "the path must start with / and contain no spaces",
             "Lockstep chooses the host and the port");
    }
    if (target_.ready.port == 0) {
      refuse(fields.place(method), fmt::format("the port of {} is not known", target_.name),
             "add it to that group, such as ready = { port = 8000 }");
    }
    step.headers = shared_headers;
    set_variables(step.headers, read_headers(fields));
    for (auto& [name, value] : step.headers) value = with_variables(value, fields);
    for (const auto& [name, text] : fields.variables("capture")) {
      step.captures.emplace_back(name, read_selector(text, fields.place("capture")));
      captured_.push_back(name);
    }
    for (const toml::node* status : fields.tables("accept")) {
      const std::int64_t code = status->value_or(std::int64_t{0});
      if (code < 100 || code > 599)
        refuse(place_in_file(*status), "accept takes HTTP statuses, such as [409]");
      step.accepted.push_back(static_cast<int>(code));
    }
    return step;
  }

  std::vector<HttpStep> read_list(const Fields& load, const std::string& key,
                                  const Variables& shared_headers) {
    std::vector<HttpStep> steps;
    for (const toml::node* node : load.tables(key)) {
      if (steps.size() == most_steps)
        refuse(load.place(key), fmt::format("{} can have at most {} items", key, most_steps));
      steps.push_back(read(
          Fields(*node, "an item of " + key, methods_and({"body", "headers", "capture", "accept"})),
          shared_headers));
    }
    return steps;
  }

  const Variables& variables() const { return variables_; }

  /// {env.NAME} keeps a secret out of the file.
  std::string with_variables(std::string text, const Fields& fields) {
    for (std::size_t at = text.find("{env."); at != std::string::npos;) {
      const std::size_t end = std::min(text.find('}', at), text.size());
      const std::string name = text.substr(at + 5, end - at - 5);
      const std::string* const own = value_in(target_.environment, name);
      const char* const value = own != nullptr ? own->c_str() : std::getenv(name.c_str());
      if (value == nullptr) {
        refuse(fields.place(), fmt::format("the variable {} is not set", name),
               fmt::format("set it for {}, or in Lockstep's own environment", target_.name));
      }
      variables_.emplace_back(name, value);
      text.replace(at, end + 1 - at, value);
      at = text.find("{env.", at + std::string_view(value).size());
    }
    return text;
  }

 private:
  const NodeGroup& target_;
  Words captured_;
  Variables variables_;
};

/// The first program with a port, preferably one that lockstep.toml describes itself.
const NodeGroup& target_of_load(const Fields& fields, const Deployment& deployment) {
  const auto rank = [](const NodeGroup& group) {
    return std::pair(group.ready.port == 0, !group.is_in_file);
  };
  const std::string name =
      fields.text("to", std::ranges::min_element(deployment.programs, {}, rank)->name);
  const auto target = std::ranges::find(deployment.programs, name, &NodeGroup::name);
  if (target == deployment.programs.end()) {
    refuse(fields.place("to"), fmt::format("there is no program \"{}\"", name),
           suggest(name, names_in(deployment.programs)));
  }
  return *target;
}

Words read_ids(const Fields& fields) {
  Words ids;
  if (fields.has("ids") && fields.find("ids")->is_array()) {
    for (const toml::node* id : fields.tables("ids")) ids.push_back(scalar_text(*id).value_or(""));
    return ids;
  }
  for (std::int64_t id = 1; id <= fields.number("ids", 1, most_requests, 0); ++id)
    ids.push_back(std::to_string(id));
  return ids;
}

/// A header of the whole load may use a value that only a later step captures.
void drop_early_headers(Load& load) {
  Words later;
  for (auto* steps : {&load.steps, &load.setup}) {
    for (auto step = steps->rbegin(); step != steps->rend(); ++step) {
      for (const auto& capture : step->captures) later.push_back(capture.first);
    }
  }
  for (auto* steps : {&load.setup, &load.steps}) {
    for (HttpStep& step : *steps) {
      std::erase_if(step.headers, [&](const auto& header) {
        return std::ranges::any_of(later, [&](const std::string& name) {
          return has_part(header.second, "{" + name + "}");
        });
      });
      for (const auto& capture : step.captures) std::erase(later, capture.first);
    }
  }
}

/// Besides its own keys, [login] has a table for each named login.
Words names_of_logins(const toml::node* logins) {
  Words names;
  if (logins == nullptr || !logins->is_table()) return names;
  for (const auto& [key, value] : *logins->as_table()) {
    if (value.is_table() && key != "headers" && key != "setup") names.emplace_back(key.str());
  }
  return names;
}

/// The table [login.NAME] that the load names, or else [login]. It may be null.
const toml::node* login_of(const Fields& load, const toml::node* logins) {
  if (!load.has("login") || load.find("login")->is_boolean())
    return load.flag("login", true) ? logins : nullptr;
  const Words names = names_of_logins(logins);
  const std::string name = load.text("login");
  if (std::ranges::count(names, name) == 0)
    refuse(load.place("login"), fmt::format("there is no [login.{}]", name), suggest(name, names));
  return logins->as_table()->get(name);
}

Words keys_of_login(const toml::node* login) {
  Words keys = names_of_logins(login);
  keys.insert(keys.begin(), {"setup", "headers"});
  return keys;
}

void refuse_keys(const Fields& fields, const Words& keys, std::string_view rest) {
  for (const std::string& key : keys) {
    if (fields.has(key)) refuse(fields.place(key), fmt::format("{} {}", key, rest));
  }
}

RecordingSource read_recording(const Fields& fields, const std::string& form,
                               const NodeGroup& target, const Deployment& deployment) {
  refuse_keys(fields, {"body", "accept", "ids", "retries"}, "does not apply to a recording");
  if (form == "har") refuse_keys(fields, {"env", "directory"}, "applies only to tests");
  if (form == "tests") refuse_keys(fields, {"origin"}, "applies only to a HAR file");
  if (stripped(fields.text(form)).empty()) refuse(fields.place(form), form + " is empty");
  if (target.ready.port == 0) {
    refuse(fields.place(form), fmt::format("the port of {} is not known", target.name),
           "add it to that group, such as ready = { port = 8000 }");
  }
  if (fields.has("origin") && !fields.text("origin").starts_with("http"))
    refuse(fields.place("origin"), "origin must be a URL",
           R"(for example: "https://shop.example")");
  const std::filesystem::path directory =
      std::filesystem::path(deployment.directory) / fields.text("directory", ".");
  std::error_code absent;
  if (!std::filesystem::is_directory(directory, absent))
    refuse(fields.place("directory"), "this directory does not exist");
  return {.har = fields.text("har"),
          .origin = fields.text("origin"),
          .tests = fields.text("tests"),
          .directory = std::filesystem::canonical(directory),
          .environment = fields.variables("env"),
          .skipped = fields.texts("skip")};
}

}  // namespace

HttpSelector read_selector(const std::string& text, const Place& place) {
  Result<HttpSelector> selector = HttpSelector::parse(text);
  if (!selector) refuse(place, selector.error().text, R"(for example: "json:order.id")");
  return std::move(*selector);
}

Load read_load(const toml::node& node, const toml::node* logins, const Deployment& deployment) {
  const Fields fields(node, "[[load]]",
                      methods_and({"command",     "steps",    "har",      "tests",     "setup",
                                   "login",       "body",     "headers",  "accept",    "to",
                                   "concurrency", "requests", "interval", "timeout",   "ids",
                                   "retries",     "origin",   "env",      "directory", "skip"}));
  const NodeGroup& target = target_of_load(fields, deployment);
  const std::string form = fields.one_of(methods_and({"command", "steps", "har", "tests"}));
  Load load{.ids = read_ids(fields),
            .retries = fields.number("retries", 0, most_retries, 0),
            .command = fields.text("command"),
            .group = target.name};
  if (form == "har" || form == "tests") {
    load.source = read_recording(fields, form, target, deployment);
  } else {
    refuse_keys(fields, {"origin", "env", "directory", "skip"}, "applies only to har and tests");
  }
  if (form == "command") refuse_keys(fields, {"setup", "login"}, "applies only to HTTP requests");
  // A recording has its own login, unless it asks for one.
  const toml::node* const shared = form == "command" || (load.source && !fields.has("login"))
                                       ? nullptr
                                       : login_of(fields, logins);
  const toml::table none;
  const Fields login(shared != nullptr ? *shared : none, "[login]", keys_of_login(shared));
  Variables headers = read_headers(login);
  set_variables(headers, read_headers(fields));
  StepReader reader(target);
  load.setup = reader.read_list(login, "setup", headers);
  std::ranges::move(reader.read_list(fields, "setup", headers), std::back_inserter(load.setup));
  load.keeps_cookies = fields.has("setup") || !load.setup.empty() || form == "steps";
  load.steps = reader.read_list(fields, "steps", headers);
  if (std::ranges::count(http_methods, form) > 0) load.steps = {reader.read(fields, headers)};
  if (load.command.empty() && load.steps.empty() && !load.source)
    refuse(fields.place(form), form + " is empty");
  if (load.source) {
    for (auto& [name, value] : headers) value = reader.with_variables(value, fields);
    load.source->headers = headers;
  }
  drop_early_headers(load);
  load.variables = reader.variables();
  load.concurrency_in_test =
      fields.number("concurrency", 1, most_senders, std::min(target.replicas + 1, most_senders));
  load.concurrency = form == "command" && !fields.has("concurrency") ? 1 : load.concurrency_in_test;
  load.requests = fields.number("requests", 1, most_requests, 0);
  load.interval = fields.duration("interval").value_or(load.interval);
  load.timeout = fields.duration("timeout").value_or(load.timeout);
  return load;
}

void read_stub(const toml::node& node, NodeGroup& service) {
  service = {.name = service.name,
             .place = service.place,
             .directory = service.directory,
             .access = {.aliases = service.access.aliases}};
  StubSettings& stub = service.stub.emplace();
  if (!node.is_table()) return;
  const Fields fields(node, "the stub " + service.name,
                      {"kind", "routes", "idempotency_header", "delay", "hosts", "port"});
  stub.idempotency_header = protocols::to_lower(fields.text("idempotency_header"));
  stub.delay = fields.duration("delay", 0s).value_or(0s);
  std::ranges::move(fields.texts("hosts"), std::back_inserter(service.access.aliases));
  service.access.port = fields.port("port");
  for (const toml::node* item : fields.tables("routes")) {
    const Fields route(*item, "a route", methods_and({"status", "body", "headers"}));
    const std::string method = route.one_of(http_methods);
    if (!route.text(method).starts_with('/'))
      refuse(route.place(method), "the path must start with /");
    stub.routes.push_back({in_upper_case(method), route.text(method),
                           static_cast<int>(route.number("status", 200, 599, 200)),
                           read_body(route, "{}"), read_headers(route)});
  }
}

}  // namespace lockstep::deployment
