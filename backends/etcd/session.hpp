#pragma once
// A lease that is kept alive for as long as its client lives: etcd's concurrency.Session, and the
// client's lessor below it (client/v3/concurrency/session.go, client/v3/lease.go).

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "backends/etcd/client.hpp"
#include "core/result.hpp"
#include "env/env.hpp"

namespace lockstep::etcd {

class Session {
 public:
  /// From when a renewal's time counts for the client.
  enum class Counts : std::uint8_t {
    from_answer,   // and is looked at once a second, as the lessor's deadlineLoop does
    from_request,  // so that the service can't end the lease before
  };
  /// A new lease, or the one of that id, which others may have made and use, too.
  static Task<Result<std::shared_ptr<Session>>> open(std::shared_ptr<Client> client, Duration ttl,
                                                     LeaseId shared_id, Counts counts);

  LeaseId lease() const { return lease_; }
  /// Session.Done(): it is closed, the service said that the lease is over, or it was not renewed
  /// for its time by this client's steady clock.
  bool done() const;
  /// When that would be, if nothing else was heard.
  SteadyTime deadline() const;
  /// It is renewed no more: the service will let it end.
  void abandon() { abandoned_ = true; }

  /// Notes for the record that the holder of a lock follows Done.
  void follow(std::string lock, std::string owner);
  void unfollow() { followed_.reset(); }

 private:
  struct Stream;
  struct Hold {
    std::string lock;
    std::string owner;
  };

  Session(std::shared_ptr<Client> client, LeaseId lease, Duration ttl, SteadyTime from,
          Counts counts)
      : client_(std::move(client)),
        endpoint_(client_->current()),
        lease_(lease),
        ttl_(ttl),
        opened_(client_->env().steady_now()),
        counts_(counts),
        expires_(from + ttl) {}

  static Task<void> keep_alive(std::shared_ptr<Session> session);
  static Task<void> renew_elsewhere(std::shared_ptr<Session> session);
  static Task<void> hear_answers(std::shared_ptr<Session> session, std::shared_ptr<Stream> stream);
  void renew_on(Stream& stream);
  void extend(SteadyTime sent, Duration ttl);
  void lose();

  std::shared_ptr<Client> client_;
  std::shared_ptr<Stream> stream_;  // that answered last, or was opened first
  std::size_t endpoint_;            // where the next stream goes
  LeaseId lease_;
  Duration ttl_;
  SteadyTime opened_;
  Counts counts_;
  SteadyTime expires_;  // a ttl after what counts of the last renewal
  bool abandoned_ = false;
  bool lost_ = false;
  std::optional<Hold> followed_;
};

}  // namespace lockstep::etcd
