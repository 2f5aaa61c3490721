#pragma once
// Checks told to the machines that ran them: JUnit's XML, and what GitHub Actions shows.

#include <string>
#include <string_view>
#include <vector>

#include "checker/check_result.hpp"
#include "core/outcome.hpp"
#include "core/time.hpp"
#include "findings/diagnosis/diagnosis.hpp"

namespace lockstep::reports {

struct CheckCase {
  std::string name;
  std::string failure{};  // one sentence; empty: it passed
  std::string detail{};   // how to see it again
  std::string file{};     // that it is about, in the repository
  bool undecided = false;
  Duration wall{};
  std::string remark{};                  // the reason for any result other than `failure`
  std::vector<std::string> steps{};      // what led to it, in the order of time
  bool is_accepted = false;              // a risk that leaves the exit code alone
  bool is_error = false;                 // it is undecided, and that fails the command
  int line = 0;                          // in `file`; 0 if it is unknown
  std::vector<SourceLine> step_lines{};  // for each of `steps`, if any is known
  std::string description{};             // what the check is about; empty if its name says that
};

/// Adds the evidence as steps, and points to its line of code if that is known.
void add_evidence(CheckCase& one, const Diagnosis& diagnosis);

CheckResult result_of(const CheckCase& one);

struct CheckSuite {
  std::string name;
  std::string seed;  // the first
  std::vector<CheckCase> cases;
  std::vector<std::string> warnings{};
};

/// "undecided", and why if that is known.
std::string undecided_text(const CheckCase& one);

/// A paragraph for each warning; empty if there are none.
std::string markdown_warnings(const std::vector<std::string>& warnings);

/// One <testsuite>, as Jenkins, GitLab and others read it. Whatever is not a pass and does not fail
/// the command is skipped, with its result in the message.
std::string junit_xml(const CheckSuite& suite);

/// Lines that GitHub shows beside the code: "::error title=...::...". It shows ten at most.
std::string github_annotations(const CheckSuite& suite);

/// Markdown for the page of the job.
std::string step_summary(const CheckSuite& suite);

}  // namespace lockstep::reports
