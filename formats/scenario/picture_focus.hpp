#pragma once
// What a picture shows in addition to the story of its run. A lesson file has these keys in the
// tables [picture] and [fixed_picture].

#include <string>
#include <vector>

#include "core/time.hpp"

namespace lockstep {

/// Selects one row of a picture: the first message that matches, and those that match between other
/// nodes at nearly the same time.
struct MessageChoice {
  std::string from{};  // a node, such as "client-1", or all nodes of a kind, such as "client"
  std::string to{};
  std::string starts{};     // the command or reply with which the message starts
  Duration after{};         // the earliest time at which it was sent
  bool on_arrival = false;  // The row is at the time of the arrival, and not of the sending.
  std::string label{};      // of the arrow; the default is `starts`
  std::string lock{};       // whose lane stands for the server, if several locks have one
  std::string note{};       // why the message matters
};

struct PictureFocus {
  bool server_lanes = false;  // Each server has its own lane.
  std::vector<MessageChoice> messages{};
};

}  // namespace lockstep
