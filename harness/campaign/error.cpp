#include "harness/campaign/error.hpp"

#include <fmt/core.h>

#include "harness/campaign/sqlite.hpp"

namespace lockstep {
namespace {

CampaignError no_room(const std::string& cause) {
  return {.what = "the campaign file can't be written: " + cause,
          .advice = "what was committed is safe; make room",
          .needs_room = true};
}

}  // namespace

CampaignError told(const SqliteFailure& failure) {
  switch (failure.code()) {
    case SQLITE_FULL: return no_room("the disk is full");
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return {CampaignError::Kind::unusable, "another process has this campaign file open",
              "wait for it, or give each shard a file of its own: night-{shard}.sqlite"};
    case SQLITE_READONLY:
    case SQLITE_PERM:
      return {CampaignError::Kind::unusable, "the campaign file can't be written: it is read-only",
              "make it and its folder writable, or name another file"};
    case SQLITE_NOTADB: return {CampaignError::Kind::unusable, "this is no file of a campaign", ""};
    case SQLITE_CANTOPEN:
      return {CampaignError::Kind::unusable,
              fmt::format("the campaign file can't be opened: {}", failure.what()),
              "its folder must be there and be writable"};
    case SQLITE_IOERR:
      if (failure.extended_code() == SQLITE_IOERR_WRITE) {
        return no_room("the disk, a quota or a limit refuses");
      }
      return {CampaignError::Kind::unusable,
              fmt::format("the campaign file can't be used: {}", failure.what()),
              "what was committed is safe"};
    default:
      return {CampaignError::Kind::unusable,
              fmt::format("the campaign file can't be used: {}", failure.what()), ""};
  }
}

}  // namespace lockstep
