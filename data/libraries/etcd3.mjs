// Library: etcd3
// Install: npm etcd3@1.1.2
// Service: etcd
// Source:  https://github.com/microsoft/etcd3
// Claims:  renewed lease
import { Etcd3, EtcdLockFailedError } from "etcd3";
import { change, repeat, sleep } from "./worker.mjs";

// Without a deadline, a request never ends if its server loses power.
const client = new Etcd3({
  hosts: "http://etcd:2379",
  defaultCallOptions: (call) => (call.isStream ? {} : { deadline: Date.now() + 10000 }),
});

await repeat(async () => {
  try {
    await client.lock("job").ttl(10).do(() => change());
  } catch (error) {
    if (!(error instanceof EtcdLockFailedError)) throw error;
    await sleep(500);
  }
});
