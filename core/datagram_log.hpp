#pragma once
// The datagrams of a run, the messages between its peers, and what the network did to each.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/scenario.hpp"

namespace lockstep {

struct Record;

/// A fault with this step hits one message from its first target to its second one. Its `detail`
/// is the message's kind, and its `occurrence` counts that kind on that link. Without a kind, all
/// messages count.
constexpr std::string_view message_step = "message";
/// Messages with random words would each have a kind of their own, so further ones count as one.
constexpr std::size_t most_kinds_of_message = 32;

struct SentDatagram {
  WorldTime at{};
  std::string from;
  std::string to;
  std::string kind;                   // see core/message_kind.hpp
  std::uint32_t occurrence = 0;       // of this kind on this link, from 1
  std::uint64_t fingerprint = 0;      // equal for equal contents
  std::optional<Duration> transit{};  // nothing if it was lost
  std::optional<Duration> transit_of_copy{};
  bool is_late = false;
  bool met_partition = false;

  bool is_lost() const { return !transit && !met_partition; }
};

struct DatagramLog {
  std::vector<SentDatagram> sent{};
  /// The writes of real programs to TCP connections with peers or their own servers. One write may
  /// have several messages, or a part of one. Only a reset loses it, and `transit` is only its
  /// delay.
  std::vector<SentDatagram> streamed{};
};

bool has_datagrams(const Record& record);
/// Whether a message between these nodes went into a connection at that time.
bool was_streamed(const Record& record, const std::string& from, const std::string& to,
                  WorldTime at);

struct Arrival {
  WorldTime at{};
  const SentDatagram* datagram = nullptr;
};

/// In the order of time. A duplicated datagram has two.
std::vector<Arrival> arrivals_in(const std::vector<SentDatagram>& messages);

/// Whether the network loses, duplicates or reorders messages even without a fault.
constexpr bool is_noisy(const NetworkProfile& network) {
  return network.loss_millionths + network.duplicate_millionths + network.reorder_millionths > 0;
}

constexpr NetworkProfile without_noise(NetworkProfile network) {
  network.loss_millionths = network.duplicate_millionths = network.reorder_millionths = 0;
  network.reorder_by = NetworkProfile().reorder_by;
  return network;
}

}  // namespace lockstep
