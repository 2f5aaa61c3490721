// Rebuilds a package cache.
const lockFile = require("lockfile");

const PATH = "/dev/shm/shared/cache.lock";

function rebuild() {
  lockFile.lock(PATH, { stale: 5000 }, (error) => {
    if (error) {
      setTimeout(rebuild, 100);
      return;
    }
    console.log('{"holds": "cache"}');
    setTimeout(() => {
      console.log('{"releases": "cache"}');
      lockFile.unlock(PATH, () => setTimeout(rebuild, 1000));
    }, 1000);
  });
}

rebuild();
