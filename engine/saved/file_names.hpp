#pragma once
// The names that distinguish Lockstep's own directories from the user's.

namespace lockstep {

constexpr const char* default_findings_directory = "lockstep-findings";
constexpr const char* finding_file_name = "finding.json";
constexpr const char* manifest_name = ".lockstep-manifest";  // in each directory of -o

}  // namespace lockstep
