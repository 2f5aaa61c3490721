// CONFIG GET and CONFIG SET. A parameter that Redis has and the model lacks is unsupported.
#include <algorithm>

#include "backends/redis/commands.hpp"
#include "backends/redis/unsupported.hpp"

namespace lockstep::redis {
namespace {

using Parameters = std::vector<std::pair<std::string, std::string>>;

const std::string* value_of(const Parameters& parameters, std::string_view name) {
  const auto found = std::ranges::find(parameters, name, &Parameters::value_type::first);
  return found == parameters.end() ? nullptr : &found->second;
}

Reply config_set_failed(const std::string& name, const std::string& why) {
  return Reply::error("ERR CONFIG SET failed (possibly related to argument '" + name + "') - " +
                      why);
}

/// Refuses the parameter at word `at` unless the model can give it the value that follows.
std::optional<Reply> check_settable(Call& call, std::size_t at) {
  const std::string name = lowercase(call.word(at));
  if (!Config::known(name)) {
    const Parameters fixed = call.db.config().fixed();
    const std::string* const value = value_of(fixed, name);
    if (!value && std::ranges::count(unsupported_parameters(), name) == 0) {
      return Reply::error("ERR Unknown option or number of arguments for CONFIG SET - '" +
                          call.word(at) + "'");
    }
    if (name == "databases" || name == "cluster-enabled") {
      return config_set_failed(call.word(at), "can't set immutable config");
    }
    if (!value || *value != call.word(at + 1)) return call.db.unsupported("CONFIG SET " + name);
  }
  for (std::size_t earlier = 2; earlier < at; earlier += 2) {
    if (equal_ignoring_case(call.word(earlier), name)) {
      return config_set_failed(call.word(at), "duplicate parameter");
    }
  }
  return std::nullopt;
}

}  // namespace

Reply config_get_command(Call& call) {
  Parameters parameters = call.db.config().list();
  for (auto& fixed : call.db.config().fixed()) parameters.push_back(std::move(fixed));
  const auto request_for = [&call](std::string_view name) {
    return std::find_if(call.words.begin() + 2, call.words.end(),
                        [name](const std::string& word) { return matches(lowercase(word), name); });
  };
  for (const std::string& name : unsupported_parameters()) {
    const auto request = request_for(name);
    if (request == call.words.end() || value_of(parameters, name)) continue;
    return call.db.unsupported("CONFIG GET " + *request);
  }
  std::vector<std::string> found;
  for (const auto& [name, value] : parameters) {
    const auto request = request_for(name);
    if (request == call.words.end()) continue;
    const bool is_pattern = request->find_first_of("*?[") != std::string::npos;
    found.push_back(is_pattern ? name : *request);
    found.push_back(value);
  }
  return strings_reply(found).in_form(Reply::Form::map);
}

Reply config_set_command(Call& call) {
  if (call.size() % 2 == 1) return syntax_error();
  for (std::size_t at = 2; at < call.size(); at += 2) {
    if (auto refusal = check_settable(call, at)) return *std::move(refusal);
  }
  Config changed = call.db.config();
  for (std::size_t at = 2; at < call.size(); at += 2) {
    const auto why = changed.set(call.word(at), call.word(at + 1));
    if (why) return config_set_failed(call.word(at), *why);
  }
  // The model only estimates memory use, so it would evict other keys than Redis, at other times.
  if (call.session.from_program && changed.maxmemory != call.db.config().maxmemory) {
    return call.db.unsupported("CONFIG SET maxmemory");
  }
  call.db.config() = changed;
  return Reply::ok();
}

}  // namespace lockstep::redis
