import java.net.HttpURLConnection;
import java.net.URL;
import java.sql.SQLException;
import java.util.Set;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;

/** What the Java programs here have in common: the work that each does under its lock. */
class Worker {
  interface Once {
    void run() throws Exception;
  }

  static final String POSTGRES = "jdbc:postgresql://postgres/postgres?user=postgres";

  static long work = 2000;

  static void say(String what) {
    System.out.println("{\"" + what + "\": \"job\"}");
  }

  private static String ask(String method, String body) throws Exception {
    var connection = (HttpURLConnection) new URL("http://resource/counter").openConnection();
    connection.setRequestMethod(method);
    if (body != null) {
      connection.setDoOutput(true);
      connection.getOutputStream().write(body.getBytes());
    }
    return new String(connection.getInputStream().readAllBytes());
  }

  /** Runs the work for a library that cannot check its lock. */
  static void change() throws Exception {
    change(() -> true, null);
  }

  /**
   * Slowly increments a shared counter.
   *
   * @param isHeld the library's check of the lock, which runs before the write
   * @param token the library's fencing token, or null
   */
  static void change(BooleanSupplier isHeld, Long token) throws Exception {
    var fence = token == null ? "" : ", \"token\": " + token;
    System.out.println("{\"holds\": \"job\"" + fence + "}");
    try {
      long count = Long.parseLong(ask("GET", null));
      // Lockstep expects a renewing holder to notice a loss within a lease, so long work checks often.
      int steps = work > 10000 ? 3 : 1;
      for (int step = 0; step < steps; ++step) {
        Thread.sleep(work / steps);
        if (!isHeld.getAsBoolean()) throw new IllegalStateException("the lock is no longer held");
      }
      ask("PUT", Long.toString(count + 1));
    } catch (Exception error) {
      say("lost");  // before the caller releases the lock
      throw error;
    }
    say("releases");
  }

  /** Runs work in a callback that cannot throw checked exceptions, such as a scheduler's task. */
  static void unchecked(Once once) {
    try {
      once.run();
    } catch (Exception error) {
      throw new IllegalStateException(error);
    }
  }

  static void configure(String[] arguments) {
    if (arguments.length > 0) work = Math.round(1000 * Double.parseDouble(arguments[0]));
  }

  /** The text of a file in one of the library's JAR files. */
  static String resource(String path) throws Exception {
    return new String(Worker.class.getResourceAsStream(path).readAllBytes());
  }

  /** All clients try this at once. PostgreSQL runs it as one transaction, so one client wins. */
  static void createTables(DataSource database, String statements) throws SQLException {
    try (var connection = database.getConnection(); var statement = connection.createStatement()) {
      statement.execute(statements);
    } catch (SQLException error) {
      var alreadyExists = Set.of("42P07", "42710", "23505");
      if (!alreadyExists.contains(String.valueOf(error.getSQLState()))) throw error;
    }
  }

  /** For good, as services do, with a rest in which others get their turn. */
  static void repeat(String[] arguments, Once once) throws Exception {
    configure(arguments);
    while (true) {
      say("wants");
      try {
        once.run();
      } catch (Exception error) {  // the library has told its user that something went wrong
        say("lost");
        System.err.println(error);
      }
      Thread.sleep(300);
    }
  }
}
