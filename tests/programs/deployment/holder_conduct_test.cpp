// The mistakes of a holder that are bugs after any fault, each beside the holder that avoids it.
#include "tests/programs/deployment/deployments.hpp"

namespace lockstep {
namespace {

class RenewingHolder : public Deployments {
 protected:
  /// The arguments are the Python statements for a renewal that has failed, or was refused.
  std::string status(const std::string& on_error, const std::string& on_refusal,
                     const std::string& faults) const {
    const std::string worker = file("worker.py", R"py(
import os, socket, time, urllib.request
def call(*words):
  with socket.create_connection(("redis", 6379)) as wire:
    wire.sendall(b"*%d\r\n" % len(words) + b"".join(
        b"$%d\r\n%s\r\n" % (len(word), word.encode()) for word in words))
    return wire.recv(999)[:2] in (b"+O", b":1")
def if_owner(command):
  return call("EVAL", "if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call(%s) end"
              % command, "1", "job", token)
def release(): if_owner("'DEL', KEYS[1]")
def work(renews=True):
  for _ in range(12):
    urllib.request.urlopen("http://resource/counter").read()
    time.sleep(.4)
    try:
      if renews and not if_owner("'PEXPIRE', KEYS[1], 1500"): )py" +
                                                     on_refusal + R"py(
    except OSError: )py" + on_error + R"py(
while True:
  time.sleep(.3)
  token = os.urandom(8).hex()
  try:
    if not call("SET", "job", token, "NX", "PX", "1500"): continue
    print('{"holds": "job"}', flush=True)
    work()
    print('{"releases": "job"}', flush=True)
    release()
  except OSError: pass
)py");
    return run_json({"test", "/usr/bin/python3 -S " + worker, "--clients", "2", "--quick", "-j1",
                     "--faults", faults})
        .at("status");
  }
};

TEST_F(RenewingHolder, SLOW_ThatRetriesAndStopsWhenItIsRefusedHasOnlyARisk) {
  EXPECT_EQ(status("pass", "return", "connection-reset,pause,long-work"), "risk");
}

TEST_F(RenewingHolder, SLOW_ThatStopsRenewingAfterAnErrorHasABug) {
  EXPECT_EQ(status("renews = False", "return", "connection-reset"), "bug");
}

TEST_F(RenewingHolder, SLOW_ThatReleasesAfterAnErrorAndKeepsWorkingHasABug) {
  EXPECT_EQ(status("release()", "return", "connection-reset"), "bug");
}

TEST_F(RenewingHolder, SLOW_ThatStillBelievesALeaseAfterItsPauseHasABug) {
  EXPECT_EQ(status("pass", "pass", "pause"), "bug");
}

}  // namespace
}  // namespace lockstep
