// Library: db-scheduler
// Install: maven com.github.kagkarlsson:db-scheduler:16.12.0 com.zaxxer:HikariCP:7.1.0 org.postgresql:postgresql:42.7.15 org.slf4j:slf4j-nop:2.0.20
// Service: postgres
// Source:  https://github.com/kagkarlsson/db-scheduler
// Claims:  renewed lease
// Purpose: scheduler
import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import com.github.kagkarlsson.scheduler.task.schedule.FixedDelay;
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;

class DbScheduler {
  public static void main(String[] arguments) throws Exception {
    Worker.configure(arguments);
    var database = new HikariDataSource();
    database.setJdbcUrl(Worker.POSTGRES);
    database.setMaximumPoolSize(3);
    Worker.createTables(database, """
        CREATE TABLE scheduled_tasks (
          task_name text, task_instance text, task_data bytea, execution_time timestamptz NOT NULL,
          picked boolean NOT NULL, picked_by text, last_success timestamptz,
          last_failure timestamptz, consecutive_failures int, last_heartbeat timestamptz,
          version bigint NOT NULL, priority smallint, PRIMARY KEY (task_name, task_instance))""");
    var task = Tasks.recurring("job", FixedDelay.ofMillis(300))
        .execute((instance, context) -> {
          var heartbeats = context.getCurrentlyExecuting().getHeartbeatState();
          Worker.unchecked(() -> Worker.change(() -> heartbeats.getFractionDead() < 1, null));
        });
    Scheduler.create(database)
        .startTasks(task)
        .pollingInterval(Duration.ofSeconds(1))
        .heartbeatInterval(Duration.ofMillis(2500))
        .missedHeartbeatsLimit(4)
        .build()
        .start();
  }
}
