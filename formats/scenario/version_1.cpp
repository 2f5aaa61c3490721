#include "formats/scenario/version_1.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <nlohmann/json.hpp>
#include <sstream>

#include "formats/scenario/entries.hpp"
#include "formats/scenario/old_names.hpp"
#include "formats/scenario/program_options.hpp"
#include "formats/syntax/json_depth.hpp"
#include "formats/text/base64.hpp"

namespace lockstep::scenario_file {
namespace {

std::vector<std::string> parts_of(const std::string& text, char separator = '\n') {
  std::vector<std::string> parts;
  std::istringstream in(text);
  for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
  return parts;
}

/// Reads one line from left to right. Each call returns false if the text does not fit.
class OrderLine {
 public:
  explicit OrderLine(std::string_view text) : rest_(text) { skip(0); }

  bool is_empty() const { return rest_.empty(); }
  bool take(std::string_view words) { return rest_.starts_with(words) && skip(words.size()); }
  bool read(std::size_t& number) {
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    return error == std::errc() && number > 0 && number <= INT32_MAX &&
           skip(static_cast<std::size_t>(end - rest_.data()));
  }
  bool read(std::string& word, std::string_view ends = " \t\r") {
    word = rest_.substr(0, rest_.find_first_of(ends));
    return !word.empty() && skip(word.size());
  }
  bool read(Duration& length) {
    std::string word;
    return read(word, "\r") && parse_duration(word, length) && length >= 0s && length <= 1h;
  }

 private:
  bool skip(std::size_t count) {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r", count), rest_.size()));
    return true;
  }

  std::string_view rest_;
};

bool read_stop(OrderLine& line, Order& order) {
  const bool is_of_rival = order.has_stop();
  if (order.units.empty() || (is_of_rival && order.units.size() != order.stopped + 2)) return false;
  if (is_of_rival && (order.rivals != 1 || !order.rival_stop.name.empty())) return false;
  if (!is_of_rival) order.stopped = order.units.size() - 1;
  UnitStatement& stop = is_of_rival ? order.rival_stop : order.stop;
  stop.is_inside = !is_of_rival && line.take("inside ");
  return (stop.is_inside || line.take("before ")) &&
         (!line.take("#") || line.read(stop.occurrence)) && line.read(stop.name, "\r");
}

bool read_unit(OrderLine& line, OrderedUnit& unit) {
  if (line.take("job of ")) return line.read(unit.node);
  const bool is_valid = (!line.take("step ") || (line.read(unit.step) && line.take("of "))) &&
                        line.take("request ") && line.read(unit.request) && line.take("of load ") &&
                        line.read(unit.load) && line.take("from sender ") &&
                        line.read(unit.sender) && line.take("to ") && line.read(unit.node) &&
                        (!line.take("with id ") || line.read(unit.id));
  unit.is_repeat = line.take("again");
  unit.is_detached = line.take("detached");
  return is_valid;
}

bool read_order_line(OrderLine& line, Order& order) {
  if (line.take("jobs begin where ")) return line.read(order.loops.emplace_back(), "\r");
  if (line.take("a stop lasts at most ")) return line.read(order.longest_stop);
  if (line.take("each unit waits ")) return line.read(order.gap);
  if (line.take("rivals arrive in the fault's last ")) return line.read(order.rival_lead);
  if (line.take("sequences skip ")) return line.read(order.skipped_ids);
  if (line.take("sequences include ")) return line.read(order.counters.emplace_back(), "\r");
  if (line.take("the order begins after ")) return line.read(order.delay);
  if (line.take("after its answer, a request works for "))
    return line.read(order.late_work.emplace());
  if (line.take("the comparison begins")) {
    order.compared_from = order.units.size();
    return !order.has_stop();
  }
  if (line.take("stops ")) return read_stop(line, order);
  if (line.take("meanwhile ") &&
      (!order.has_stop() || order.stopped + ++order.rivals != order.units.size()))
    return false;
  return read_unit(line, order.units.emplace_back());
}

Result<void> read_order(const std::string& text, ProgramRun& programs) {
  for (const std::string& one : parts_of(text)) {
    if (!programs.order) programs.order.emplace();
    OrderLine line(one);
    if (!line.is_empty() && (!read_order_line(line, *programs.order) || !line.is_empty()))
      return fail(ErrorCode::invalid, fmt::format("the order cannot have the line \"{}\"", one));
  }
  return {};
}

RecordedRequest request_in(const nlohmann::json& json) {
  RecordedRequest request{.number = json.at("load"),
                          .recording = json.at("recording"),
                          .position = json.at("position"),
                          .name = json.at("name"),
                          .group = json.at("to"),
                          .method = json.at("method"),
                          .target = json.at("target"),
                          .headers = json.at("headers"),
                          .body = json.value("body", from_base64(json.value("body_base64", ""))),
                          .status = json.at("status"),
                          .location = json.value("location", ""),
                          .visitor = json.at("visitor"),
                          .needs = json.value("needs", std::vector<std::size_t>()),
                          .changes = json.value("changes", std::vector<std::string>()),
                          .is_raced = json.at("raced")};
  for (const nlohmann::json& link : json.value("links", nlohmann::json::array()))
    request.links.push_back({link.at("from"), link.at("at"), link.at("or")});
  return request;
}

/// The text has a line of JSON for the whole, and one for each request.
Result<void> read_recorded(const std::string& text, ProgramRun& programs) {
  if (text.empty()) return {};
  RecordedLoads loads;
  std::size_t number = 0;
  try {
    for (const std::string& line : parts_of(text)) {
      ++number;
      const nlohmann::json json = nlohmann::json::parse(without_deep_json(line));
      if (number > 1) {
        loads.requests.push_back(request_in(json));
        continue;
      }
      loads.is_sealed = json.at("version") == 2;
      loads.is_sent_once = json.at("once");
    }
  } catch (const nlohmann::json::exception&) {
    return fail(ErrorCode::invalid,
                fmt::format("line {} of the recorded requests is damaged", number));
  }
  return checked_loads(std::move(loads)).map([&](const SharedLoads& all) {
    programs.recorded = all;
  });
}

/// Each line has hashes with commas between them, a space, and the lock's name.
void read_attempts(const std::string& text, ProgramRun& programs) {
  constexpr int hexadecimal = 16;
  for (const std::string& line : parts_of(text)) {
    const std::size_t space = line.find(' ');
    if (space == std::string::npos) continue;
    std::set<AttemptRequest>& attempts = programs.attempts[line.substr(space + 1)];
    for (const std::string& digits : parts_of(line.substr(0, space), ',')) {
      AttemptRequest attempt;
      std::from_chars(digits.data(), digits.data() + digits.size(), attempt.hash, hexadecimal);
      attempts.insert(attempt);
    }
  }
}

Result<void> move_setting(const std::string& name, const std::string& text, ProgramRun& programs) {
  if (name == "order") return read_order(text, programs);
  if (name == "recorded") return read_recorded(text, programs);
  if (name == "attempt_hashes") {
    read_attempts(text, programs);
  } else if (name == "name") {
    programs.file = text;
  } else if (name == "definition") {
    programs.definition = text;
  } else if (name == "service") {
    programs.services = {text};
  } else if (name == "services" || name == "plain_keys") {
    (name == "services" ? programs.services : programs.plain_keys) = parts_of(text);
  } else if (name != "group_loads" && !(name.ends_with("_loads") && text == "all")) {
    return set_program_option(programs, name, text);
  }
  return {};
}

}  // namespace

void rename_values_of_version_1(toml::table& file) {
  const auto rename = [](toml::node_view<toml::node> name) {
    if (name.is_string()) name.as_string()->get() = current_name(name.value_or(std::string()));
  };
  rename(file["resource"]);
  if (toml::array* const faults = file["faults"].as_array()) {
    for (toml::node& fault : *faults) rename(toml::node_view(fault)["kind"]);
  }
}

FileResult<void> move_settings_of_version_1(ScenarioFile& file) {
  std::vector<std::string> names = program_options_of(file.scenario);
  names.insert(names.end(), {"service", "attempt_hashes"});
  if (runs_deployment(file.scenario)) {
    names.insert(names.end(),
                 {"name", "definition", "services", "images", "order", "recorded", "group_loads"});
  }
  ProgramRun& programs = file.scenario.programs;
  const auto moves = [&](const RawSetting& one) { return std::ranges::count(names, one.name) > 0; };
  for (const RawSetting& setting : file.lock_settings) {
    if (!moves(setting)) continue;
    const Result<void> moved = move_setting(setting.name, setting.text, programs);
    if (!moved) return misread(setting.at, moved.error().text);
  }
  if (std::erase_if(file.lock_settings, moves) == 0 || !runs_deployment(file.scenario)) return {};
  if (!programs.command.empty() &&
      (programs.definition.empty() || programs.file == programs.command)) {
    programs.file.clear();  // It was named after its command.
  } else if (programs.file.empty()) {
    programs.file = "lockstep.toml";
  }
  if (programs.definition == "{file}") programs.definition.clear();
  return {};
}

}  // namespace lockstep::scenario_file
