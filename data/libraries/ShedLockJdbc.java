// Library: ShedLock on JDBC
// Install: maven net.javacrumbs.shedlock:shedlock-provider-jdbc-template:7.12.0 com.zaxxer:HikariCP:7.1.0 org.postgresql:postgresql:42.7.15 org.slf4j:slf4j-nop:2.0.20
// Service: postgres
// Source:  https://github.com/lukas-krecan/ShedLock
// Claims:  lease
// Purpose: for scheduled jobs
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import org.springframework.jdbc.core.JdbcTemplate;

class ShedLockJdbc {
  public static void main(String[] arguments) throws Exception {
    var database = new HikariDataSource();
    database.setJdbcUrl(Worker.POSTGRES);
    database.setMaximumPoolSize(2);
    Worker.createTables(database, """
        CREATE TABLE shedlock (name text PRIMARY KEY, lock_until timestamp NOT NULL,
                               locked_at timestamp NOT NULL, locked_by text NOT NULL)""");
    var executor = new DefaultLockingTaskExecutor(new JdbcTemplateLockProvider(
        JdbcTemplateLockProvider.Configuration.builder()
            .withJdbcTemplate(new JdbcTemplate(database))
            .usingDbTime()
            .build()));
    Runnable task = () -> Worker.unchecked(Worker::change);
    Worker.repeat(arguments, () -> executor.executeWithLock(
        task, new LockConfiguration(Instant.now(), "job", Duration.ofSeconds(10), Duration.ZERO)));
  }
}
