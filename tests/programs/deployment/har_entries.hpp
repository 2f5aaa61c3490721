#pragma once
// Builds HAR files for tests.

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "programs/deployment/config/deployment.hpp"
#include "programs/deployment/recorded/har_file.hpp"

namespace lockstep::deployment {

inline nlohmann::json har_entry(const std::string& method, const std::string& url,
                                const std::string& type = "text/html", int status = 200) {
  return {{"request", {{"method", method}, {"url", url}, {"headers", nullptr}}},
          {"response", {{"status", status}, {"content", {{"mimeType", type}}}}}};
}

/// A POST to the application.
inline nlohmann::json har_post(const std::string& path, const std::string& type,
                               const std::string& text, const Variables& headers = {}) {
  nlohmann::json entry = har_entry("POST", "http://localhost:8000" + path);
  entry["request"]["postData"] = {{"mimeType", type}, {"text", text}};
  for (const auto& [name, value] : headers)
    entry["request"]["headers"].push_back({{"name", name}, {"value", value}});
  return entry;
}

inline std::string har_with(const std::vector<nlohmann::json>& entries) {
  return nlohmann::json{{"log", {{"entries", entries}}}}.dump();
}

inline FileResult<Visit> visit_of(const std::vector<nlohmann::json>& entries,
                                  const std::string& origin = "") {
  return visit_in(har_with(entries), "/absent", origin, 8000);
}

}  // namespace lockstep::deployment
