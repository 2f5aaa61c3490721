#pragma once
// Sends one HTTP request from a simulated node to a real program.

#include <string>

#include "core/events.hpp"
#include "programs/deployment/config/deployment.hpp"
#include "programs/program.hpp"

namespace lockstep::deployment {

struct HttpCall {
  NodeId node{};
  std::uint16_t port = 0;
  std::string method{};
  std::string target{};
  Variables headers{};
  std::string body{};
  Duration timeout{};
  std::vector<int> accepted{};   // see HttpStep
  Variables* cookies = nullptr;  // the sender's jar; null if it keeps none
  bool is_recorded = false;      // Its redirects are requests of their own.
};

struct HttpAnswer {
  RequestResult result = RequestResult::unknown;
  std::string text{};
  bool was_served = false;  // It has a status below 500.
  std::string page{};       // where a redirect other than 307 or 308 has led; empty without one
  std::vector<protocols::WholeHttpMessage> responses{};  // with those that redirected
};

/// The step's request, with its placeholders filled in and escaped for their places.
HttpCall http_call_of(const HttpStep& step, const Variables& values, NodeId node,
                      std::uint16_t port);

/// Follows redirects on the same replica, as a browser does, and the last response decides. A
/// status below 300 has succeeded. One from 400 to 499 has failed, and so has a refused connection.
Task<HttpAnswer> send_http(Env& env, HttpCall call);

}  // namespace lockstep::deployment
