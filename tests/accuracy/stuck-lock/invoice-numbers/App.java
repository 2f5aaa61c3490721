import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Deque;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;

/** Issues consecutive invoice numbers under a session-level advisory lock. */
public final class App {
  private static final boolean WRONG = "wrong".equals(System.getenv("VARIANT"));
  private static final Deque<Connection> POOL = new ConcurrentLinkedDeque<>();

  private static Connection borrow() throws SQLException {
    for (Connection db = POOL.poll(); db != null; db = POOL.poll()) {
      if (db.isValid(2)) {
        return db;
      }
      db.close();
    }
    Properties options = new Properties();
    options.setProperty("user", System.getenv("PGUSER"));
    options.setProperty("password", System.getenv("PGPASSWORD"));
    options.setProperty("sslmode", "disable");
    options.setProperty("connectTimeout", "3");
    options.setProperty("socketTimeout", "8");
    options.setProperty(
        "options",
        "-c lock_timeout=2s -c idle_in_transaction_session_timeout=5s"
            + " -c tcp_keepalives_idle=2 -c tcp_keepalives_interval=1 -c tcp_keepalives_count=3");
    Connection db = DriverManager.getConnection(System.getenv("JDBC_URL"), options);
    db.setAutoCommit(false);
    return db;
  }

  private static void giveBack(Connection db) throws SQLException {
    try {
      db.rollback();
      POOL.push(db);
    } catch (SQLException e) {
      db.close();
    }
  }

  private static void execute(Connection db, String sql) throws SQLException {
    try (Statement statement = db.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void insertInvoice(Connection db, long order) throws SQLException {
    try (Statement query = db.createStatement();
        ResultSet last = query.executeQuery("SELECT coalesce(max(number), 0) FROM invoices");
        PreparedStatement insert = db.prepareStatement("INSERT INTO invoices VALUES (?, ?)")) {
      last.next();
      insert.setLong(1, last.getLong(1) + 1);
      insert.setLong(2, order);
      insert.executeUpdate();
    }
  }

  private static void issue(long order) throws SQLException {
    Connection db = borrow();
    try {
      execute(db, "SELECT pg_advisory_lock(7)");
      insertInvoice(db, order);
      db.commit();
    } finally {
      try {
        execute(db, "SELECT pg_advisory_unlock(7)");
      } catch (SQLException e) {
        System.out.println("unlock failed: " + e.getMessage());
        if (!WRONG) {
          // A rollback does not release a session-level lock, so end the session.
          db.close();
        }
      }
      giveBack(db);
    }
  }

  private static void handle(HttpExchange exchange) throws IOException {
    int status = 201;
    try {
      issue(Long.parseLong(exchange.getRequestURI().getPath().split("/")[2]));
    } catch (SQLException e) {
      System.out.println("request failed: " + e.getMessage());
      status = 500;
    }
    exchange.sendResponseHeaders(status, -1);
    exchange.close();
  }

  public static void main(String[] arguments) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress(8000), 0);
    server.createContext("/orders", App::handle);
    server.setExecutor(Executors.newCachedThreadPool());
    server.start();
  }
}
