// The shapes of coroutine code that gcc 12 miscompiles, and parameters that dangle.
#include <regex>

#include "tests/architecture/house.hpp"

namespace lockstep::house {
namespace {

std::size_t closing(const std::string& code, std::size_t open, char opener, char closer) {
  int depth = 0;
  for (auto i = open; i < code.size(); ++i) {
    if (code[i] == opener) ++depth;
    if (code[i] == closer && --depth == 0) return i;
    if (code[i] == ';') return std::string::npos;
  }
  return std::string::npos;
}

bool dies_at_suspension(const std::string& parameters) {
  static const std::regex borrowed(R"(\bconst\s+[\w:<>, ]+&|\bstring_view\b|\bspan\s*<)");
  return std::regex_search(parameters, borrowed);
}

// The parameters of the function whose return type `Task<` starts at `at`; empty for other uses.
std::string parameters_at(const std::string& code, std::size_t at) {
  static const std::regex name(R"(^\s*[\w:~]+\s*$)");
  const auto before = code.find_last_not_of(" \n", at == 0 ? 0 : at - 1);
  if (at >= 2 && code[before] == '>' && code[before - 1] == '-') {  // (parameters) -> Task<T>
    const auto open = code.find_last_of(";{}[", before);
    const auto start = open == std::string::npos ? 0 : open;
    return code.substr(start, before - start);
  }
  const auto end = closing(code, at + 4, '<', '>');
  if (end == std::string::npos) return "";
  const auto open = code.find_first_of("(;{}=,)<>", end + 1);
  if (open == std::string::npos || code[open] != '(') return "";
  if (!std::regex_match(code.substr(end + 1, open - end - 1), name)) return "";
  const auto close = closing(code, open, '(', ')');
  return close == std::string::npos ? "" : code.substr(open, close - open);
}

void check_parameters(const Source& source, std::vector<Finding>& findings) {
  const auto& code = source.code;
  for (auto at = code.find("Task<"); at != std::string::npos; at = code.find("Task<", at + 1)) {
    if (!dies_at_suspension(parameters_at(code, at))) continue;
    findings.push_back({source.path, line_at(code, at),
                        "a coroutine takes values, or Env&-like references: what a const&, "
                        "string_view or span points to may be gone at the first suspension"});
  }
}

}  // namespace

std::vector<Finding> check_coroutines(const Source& source) {
  std::vector<Finding> findings;
  for (auto& found : cpp_source::miscompiled_awaits(source.text))
    findings.push_back({source.path, found.line, std::move(found.what)});
  check_parameters(source, findings);
  return findings;
}

}  // namespace lockstep::house
