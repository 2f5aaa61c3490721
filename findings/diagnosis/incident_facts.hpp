#pragma once
// What the record says around two holds, for whoever asks why they met.

#include "findings/diagnosis/story.hpp"

namespace lockstep {

class IncidentFacts {
 public:
  IncidentFacts(const Record& record, const Incident& incident);

  /// The first's write that came after the second's grant; null: there is none.
  const ResourceEvent* late_write() const;
  /// The same, or else its read that came after the second began to believe.
  const ResourceEvent* late_access() const;
  /// The call of the client that the access answers.
  const Op* sending_of(const ResourceEvent& access) const;
  /// The server forgot the grant because its disk was gone.
  bool lost_its_disk(const ServiceEvent& forgotten) const;
  /// The service granted the lock to the first's owner again after the second's grant.
  const ServiceEvent* granted_again() const;

  /// The grant that a belief stands on: made after its client had asked for it, or before and
  /// alive.
  const ServiceEvent* grant_of(const Belief& belief) const;
  /// The name by which the service knows the first had been granted the lock, whoever used it.
  bool owner_was_granted() const;
  /// How that grant ended before the belief began.
  const ServiceEvent* end_before(const Belief& belief) const;
  /// The first's grant or its last renewal, before it ended.
  const ServiceEvent* last_extension() const;
  /// The one command ended the first's grant and made the second's.
  bool taken_over() const;
  /// Who granted to the second is not who forgot the first's grant, or that one was still down.
  bool another_took_over() const;

  /// The fault that kept the first's client from running at that instant; of the other, at any
  /// instant between two.
  const FaultSpan* pause_at(WorldTime at) const;
  const FaultSpan* pause_between(WorldTime from, WorldTime to) const;
  /// The last that kept a hold's client from running between its call for the lock and its belief.
  const FaultSpan* pause_before(const Belief& belief) const;

  /// When the client began the acquire call that led to `belief`.
  WorldTime asked_at(const Belief& belief) const;

 private:
  const Record& record_;
  const Incident& incident_;
  std::string first_client_;
  WorldTime over_;  // when the first's grant ended, or the second began to believe
};

}  // namespace lockstep
