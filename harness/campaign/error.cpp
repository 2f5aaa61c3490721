#include "harness/campaign/error.hpp"

#include <SQLiteCpp/Exception.h>
#include <fmt/core.h>
#include <sqlite3.h>

namespace lockstep {
namespace {

CampaignError no_room(const std::string& cause) {
  return {.what = "the campaign file cannot be written: " + cause,
          .advice = "the saved runs are intact; free some disk space",
          .needs_room = true};
}

}  // namespace

CampaignError told(const SQLite::Exception& failure) {
  switch (failure.getErrorCode()) {
    case SQLITE_FULL: return no_room("the disk is full");
    case SQLITE_BUSY:
    case SQLITE_LOCKED:
      return {CampaignError::Kind::unusable, "another process has this campaign file open",
              "wait for it, or give each shard a file of its own: night-{shard}.sqlite"};
    case SQLITE_READONLY:
    case SQLITE_PERM:
      return {CampaignError::Kind::unusable, "the campaign file cannot be written: it is read-only",
              "make it and its directory writable, or choose another file"};
    case SQLITE_NOTADB: return {CampaignError::Kind::unusable, "this is not a campaign file", ""};
    case SQLITE_CANTOPEN:
      return {CampaignError::Kind::unusable,
              fmt::format("the campaign file cannot be opened: {}", failure.what()),
              "check that its directory exists and is writable"};
    case SQLITE_IOERR:
      if (failure.getExtendedErrorCode() == SQLITE_IOERR_WRITE) {
        return no_room("a disk error, quota or file size limit stopped the write");
      }
      return {CampaignError::Kind::unusable,
              fmt::format("the campaign file cannot be used: {}", failure.what()),
              "the saved runs are intact"};
    default:
      return {CampaignError::Kind::unusable,
              fmt::format("the campaign file cannot be used: {}", failure.what()), ""};
  }
}

}  // namespace lockstep
