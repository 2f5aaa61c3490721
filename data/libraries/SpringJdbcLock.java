// Library: Spring Integration's JdbcLockRegistry
// Install: maven org.springframework.integration:spring-integration-jdbc:7.2.0 com.zaxxer:HikariCP:7.1.0 org.postgresql:postgresql:42.7.15 org.slf4j:slf4j-nop:2.0.20
// Service: postgres
// Source:  https://github.com/spring-projects/spring-integration
// Claims:  lease
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.jdbc.support.JdbcTransactionManager;

class SpringJdbcLock {
  public static void main(String[] arguments) throws Exception {
    var database = new HikariDataSource();
    database.setJdbcUrl(Worker.POSTGRES);
    database.setMaximumPoolSize(2);
    var schema = Worker.resource("/org/springframework/integration/jdbc/schema-postgresql.sql");
    Worker.createTables(database, schema);
    var repository = new DefaultLockRepository(database);
    repository.setTransactionManager(new JdbcTransactionManager(database));
    // An application context would make these two calls.
    repository.afterPropertiesSet();
    repository.afterSingletonsInstantiated();
    var registry = new JdbcLockRegistry(repository, Duration.ofSeconds(10));
    Worker.repeat(arguments, () -> registry.executeLocked("job", () -> Worker.change()));
  }
}
