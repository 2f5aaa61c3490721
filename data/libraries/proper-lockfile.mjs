// Library: proper-lockfile
// Install: npm proper-lockfile@4.1.2
// Service: none
// Source:  https://github.com/moxystudio/node-proper-lockfile
// Claims:  renewed lease
// Report:  proper-lockfile 4.1.2
import lockfile from "proper-lockfile";
import { changeUnlessAborted, repeat } from "./worker.mjs";

const retries = { forever: true, minTimeout: 100, maxTimeout: 500 };

await repeat(async () => {
  const compromised = new AbortController();
  const release = await lockfile.lock("/dev/shm/shared/job", {
    realpath: false,
    retries,
    onCompromised: (/** @type {Error} */ error) => compromised.abort(error),
  });
  try {
    await changeUnlessAborted(compromised.signal);
  } finally {
    await release();
  }
});
