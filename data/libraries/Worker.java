import java.net.HttpURLConnection;
import java.net.URL;

/** What the Java programs here have in common: the work that each does under its lock. */
class Worker {
  interface Once {
    void run() throws Exception;
  }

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

  /** For good, as services do, with a rest in which others get their turn. */
  static void repeat(String[] arguments, Once once) throws Exception {
    if (arguments.length > 0) work = Math.round(1000 * Double.parseDouble(arguments[0]));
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
