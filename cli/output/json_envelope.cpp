#include "cli/output/json_envelope.hpp"

#include <fmt/core.h>

#include "formats/syntax/json_writer.hpp"

namespace lockstep {
namespace {

std::string status_for(ExitCode code) {
  switch (code) {
    case ExitCode::met: return "ok";
    case ExitCode::violation: return "fail";
    case ExitCode::undecided: return "unknown";
    case ExitCode::diverged: return "diverged";
    case ExitCode::interrupted: return "interrupted";
    case ExitCode::usage:
    case ExitCode::bad_file:
    case ExitCode::internal: break;
  }
  return "error";
}

}  // namespace

std::string with_envelope(std::string output, const std::string& verb, ExitCode code) {
  constexpr std::string_view end = "\n}\n";
  if (!output.starts_with("{\n") || !output.ends_with(end)) return output;
  for (const auto& [key, value] :
       {std::pair("verb", verb), std::pair("status", status_for(code))}) {
    // Only the keys of the outermost object have this indentation.
    const std::string start = fmt::format("\n  \"{}\": ", key);
    if (output.find(start) == std::string::npos)
      output.insert(output.size() - end.size(), "," + start + json_quoted(value));
  }
  return output;
}

std::string error_json(const std::string& verb, const Complaint& complaint) {
  JsonWriter json;
  json.object().field("schema_version", 1).field("verb", verb).field("status", "error");
  json.field("error", complaint.what).field("where", complaint.where);
  json.field("help", complaint.advice).end();
  return json.text() + "\n";
}

}  // namespace lockstep
