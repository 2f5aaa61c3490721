#pragma once
// Between a sweep and the rows of a campaign.

#include <optional>
#include <string>
#include <vector>

#include "harness/assess/status/classify.hpp"
#include "harness/campaign/campaign_file.hpp"
#include "harness/draw.hpp"
#include "harness/sweep.hpp"

namespace lockstep {

/// What the file of such a campaign begins with.
CampaignHead campaign_head(const DrawOptions& options, const std::string& strategy,
                           std::uint64_t planned);

/// How a campaign generates its runs. The first line of CampaignHead::settings stores these fields.
struct DrawSettings {
  std::string strategy{};
  std::vector<std::string> faults{};  // empty if the campaign generates no faults
  std::string fault_every{};          // "15 s"

  friend bool operator==(const DrawSettings&, const DrawSettings&) = default;
};

/// Returns nothing if the head was not written by `campaign_head`.
std::optional<DrawSettings> read_draw_settings(const CampaignHead& head);

/// A pattern starts with its runs' rating, such as "[risk/pause] ", so a rare bug never shares its
/// row with a common risk.
std::string rating_label(const std::optional<assess::Symptom>& symptom);

/// For SweepOptions::note: what a row needs of the whole Outcome. An unrated run has no label.
std::string pattern_note(const Outcome& outcome, std::string_view label);

/// The failure of a run with the note of pattern_note; its pattern is empty when there was none.
FailureRow failure_of(const RunDone& run);

struct FailureRating {
  FindingKind kind{};  // `note` also stands for a violation that is no finding
  std::string id{};

  friend bool operator==(const FailureRating&, const FailureRating&) = default;
};

/// Returns nothing for unrated runs, which include those in the campaign of an earlier release.
std::optional<FailureRating> rating_of(const FailureRow& failure);
/// Whether its runs are known to show neither a bug nor a risk.
bool is_harmless(const FailureRow& failure);

/// Keeps the smaller one where the pattern is known, as CampaignFile::add does, and counts the
/// runs.
void add_failure(std::vector<FailureRow>& failures, FailureRow failure);

/// Puts a run into the file, with its result of failure_of(). `run` has its true seed.
CampaignResult<void> add_run(CampaignFile& file, const RunDone& run, FailureRow failure);

/// All runs of the file, summed up as a sweep does; without scenarios.
CampaignResult<SweepResult> result_of(const CampaignFile& file);

}  // namespace lockstep
