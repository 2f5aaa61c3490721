// Library: Spring Integration's RedisLockRegistry
// Install: maven org.springframework.integration:spring-integration-redis:7.2.0 io.lettuce:lettuce-core:7.9.0.RELEASE org.slf4j:slf4j-nop:2.0.20
// Service: redis
// Source:  https://github.com/spring-projects/spring-integration
// Claims:  lease
import java.time.Duration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

class SpringRedisLock {
  public static void main(String[] arguments) throws Exception {
    var connections = new LettuceConnectionFactory("redis", 6379);
    connections.start();
    var registry = new RedisLockRegistry(connections, "locks", Duration.ofSeconds(10));
    Worker.repeat(arguments, () -> registry.executeLocked("job", () -> Worker.change()));
  }
}
