// Library: Quartz with a clustered JDBC store
// Install: maven org.quartz-scheduler:quartz:2.5.2 com.zaxxer:HikariCP:7.1.0 org.postgresql:postgresql:42.7.15 org.slf4j:slf4j-nop:2.0.20
// Service: postgres
// Source:  https://github.com/quartz-scheduler/quartz
// Claims:  session
// Purpose: scheduler
// Report:  quartz 2.5.2
import java.io.StringReader;
import java.util.Properties;
import org.postgresql.ds.PGSimpleDataSource;
import org.quartz.DisallowConcurrentExecution;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.ObjectAlreadyExistsException;
import org.quartz.SimpleScheduleBuilder;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;

class QuartzCluster {
  // A node has failed if it misses its check-in by 7.5 s, so this interval gives a 10 s session.
  static final String SETTINGS = """
      org.quartz.scheduler.instanceId = AUTO
      org.quartz.scheduler.idleWaitTime = 1000
      org.quartz.threadPool.threadCount = 1
      org.quartz.jobStore.class = org.quartz.impl.jdbcjobstore.JobStoreTX
      org.quartz.jobStore.driverDelegateClass = org.quartz.impl.jdbcjobstore.PostgreSQLDelegate
      org.quartz.jobStore.isClustered = true
      org.quartz.jobStore.clusterCheckinInterval = 2500
      org.quartz.jobStore.dataSource = main
      org.quartz.dataSource.main.provider = hikaricp
      org.quartz.dataSource.main.driver = org.postgresql.Driver
      org.quartz.dataSource.main.maxConnections = 3
      org.quartz.dataSource.main.URL =\s""" + Worker.POSTGRES;

  @DisallowConcurrentExecution
  public static class Increment implements Job {
    public void execute(JobExecutionContext context) {
      Worker.unchecked(Worker::change);
    }
  }

  public static void main(String[] arguments) throws Exception {
    Worker.configure(arguments);
    var database = new PGSimpleDataSource();
    database.setUrl(Worker.POSTGRES);
    var schema = Worker.resource("/org/quartz/impl/jdbcjobstore/tables_postgres.sql");
    Worker.createTables(database, schema.replaceAll("DROP TABLE .*", ""));
    var settings = new Properties();
    settings.load(new StringReader(SETTINGS));
    var scheduler = new StdSchedulerFactory(settings).getScheduler();
    var job = JobBuilder.newJob(Increment.class).withIdentity("job").build();
    var everySecond = SimpleScheduleBuilder.repeatSecondlyForever();
    try {
      scheduler.scheduleJob(job, TriggerBuilder.newTrigger().withSchedule(everySecond).build());
    } catch (ObjectAlreadyExistsException anotherNodeWasFirst) {
      // All nodes share the job.
    }
    scheduler.start();
  }
}
