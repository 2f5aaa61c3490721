// Library: Redisson's RFencedLock
// Install: maven org.redisson:redisson:4.8.0 org.slf4j:slf4j-nop:2.0.20
// Service: redis
// Source:  https://github.com/redisson/redisson
// Claims:  renewed lease
// Report:  redisson 4.8.0
import org.redisson.Redisson;
import org.redisson.config.Config;

class RedissonLock {
  public static void main(String[] arguments) throws Exception {
    var config = new Config().setLockWatchdogTimeout(10000);
    config.useSingleServer().setAddress("redis://redis:6379");
    var lock = Redisson.create(config).getFencedLock("job");
    Worker.repeat(arguments, () -> {
      Long token = lock.lockAndGetToken();
      try {
        Worker.change(lock::isHeldByCurrentThread, token);
      } finally {
        lock.unlock();
      }
    });
  }
}
