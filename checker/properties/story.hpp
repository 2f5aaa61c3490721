#pragma once
// Tells from the record how a violation came about: who did what, and when. The same words for
// every property.

#include <string>
#include <vector>

#include "checker/case.hpp"
#include "checker/properties/ledger.hpp"
#include "core/verdict.hpp"

namespace lockstep {

class EvidenceList {
 public:
  explicit EvidenceList(const Case& judged) : judged_(judged), record_(judged.record) {}

  // What happened, in any order and as often as one likes.
  void believed(const Belief& belief);
  void granted(const Grant& grant);
  void lost(const Grant& grant);
  void happened(const ServiceEvent& event);
  void accessed(const ResourceEvent& event);
  void struck(const FaultSpan& fault);
  void did(const Op& op);

  /// Adds how `stale` lost its grant and how `rival` got one, up to `until`. Returns that as one
  /// phrase, or an empty string if the record shows neither. Names no fault, because one run cannot
  /// show that a fault was the cause.
  std::string how_it_came(const Ledger& ledger, const Belief& stale, const Belief& rival,
                          WorldTime until);

  /// The evidence in time order, each once.
  std::vector<Evidence> tell() &&;

  std::string who(std::int64_t process) const;
  std::string by_whom(const ServiceEvent& event) const;  // the process, or else the server
  const Case& judged() const { return judged_; }

 private:
  /// One piece of evidence: its sort, its sentence, and what of the record that is.
  struct Told {
    std::string sort;
    std::string text;
    Source source;
  };
  void add(WorldTime at, std::string who, Told told, std::int64_t op = -1);

  const Case& judged_;
  const Record& record_;
  std::vector<Evidence> evidence_;
};

/// "lease of lock-1 expired at 3.300 s", "grant of lock-1 was released by client-2 at ...": what
/// became of a grant, after "its".
std::string fate_of(const EvidenceList& story, const ServiceEvent& end);

/// "3.300 s".
std::string at_text(WorldTime at);
/// "57.698 s": to the millisecond, as people read it.
std::string length_text(Duration length);

/// Which of two beliefs rests on the older claim: the one whose grant ended first, else the one
/// that began first.
bool is_staler(const Ledger& ledger, const Belief& a, const Belief& b);

}  // namespace lockstep
