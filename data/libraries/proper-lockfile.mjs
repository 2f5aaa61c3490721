// Library: proper-lockfile
// Install: npm proper-lockfile@4.1.2
// Service: none
// Source:  https://github.com/moxystudio/node-proper-lockfile
// Claims:  renewed lease
import lockfile from "proper-lockfile";
import { change, lost, repeat } from "./worker.mjs";

const retries = { forever: true, minTimeout: 100, maxTimeout: 500 };
const options = { realpath: false, retries, onCompromised: lost };

await repeat(async () => {
  const release = await lockfile.lock("/dev/shm/shared/job", options);
  await change();
  await release();
});
