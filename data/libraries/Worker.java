import java.net.HttpURLConnection;
import java.net.URL;
import java.sql.SQLException;
import java.util.Set;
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

  /**
   * Adds one to a number that everybody changes, and takes its time for it. The check throws where
   * the library knows by then that the lock is lost.
   */
  static void change(Once check) throws Exception {
    say("holds");
    long count = Long.parseLong(ask("GET", null));
    Thread.sleep(work);
    check.run();
    ask("PUT", Long.toString(count + 1));
    say("releases");
  }

  /** Runs the work for a library that calls the program, such as a scheduler. */
  static void changeOrThrow() {
    try {
      change(() -> {});
    } catch (Exception error) {
      say("lost");  // The library frees the lock when the work throws.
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
