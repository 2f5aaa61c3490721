// Uses MariaDB Connector/J for drivers_test.py. The argument is the server's host name.
import java.io.StringReader;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.Date;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Time;
import java.sql.Timestamp;

public class MariadbClient {
  static final String INSERT = "INSERT INTO items VALUES (?, ?, ?, ?, ?, ?)";
  static Connection connection;

  static void bind(PreparedStatement statement, Object... values) throws SQLException {
    for (int i = 0; i < values.length; i++) statement.setObject(i + 1, values[i]);
  }

  static void run(String sql, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      bind(statement, values);
      statement.execute();
    }
  }

  static void fail(String sql, Object... values) {
    try {
      run(sql, values);
    } catch (SQLException expected) {
      return;
    }
    throw new AssertionError(sql);
  }

  static Object[] item(int id) {
    return new Object[] {id, -5_000_000_000L * id, id % 3 == 0 ? null : "it's \"?\", \\ é",
        new BigDecimal("-12.0050").movePointLeft(id % 3),
        Timestamp.valueOf("1999-12-31 23:59:59.25"), id % 2 == 0};
  }

  public static void main(String[] arguments) throws SQLException {
    connection = DriverManager.getConnection(
        "jdbc:mariadb://" + arguments[0] + "/shop?user=ann&useServerPrepStmts=true");
    run("SELECT GET_LOCK(?, ?)", "job", 5);
    for (int id = 1; id <= 6; id++) {
      run(INSERT, item(id));
      run("SELECT * FROM items WHERE id <= ?", id);
    }
    try (PreparedStatement batch = connection.prepareStatement(INSERT)) {
      for (int id = 7; id <= 10; id++) {
        bind(batch, item(id));
        batch.addBatch();
      }
      batch.executeBatch();
    }
    run("SELECT ?, ?, ?, ?, ?, ?", (byte) -3, (short) -7, 1.5f, -0.125, Date.valueOf("2024-02-29"),
        Time.valueOf("01:02:03"));
    // The driver sends a stream separately, with COM_STMT_SEND_LONG_DATA.
    run("UPDATE items SET note = ? WHERE id = ?", new StringReader("a 'stream'"), 2);
    fail("SELECT missing FROM items WHERE id = ?", 1);

    connection.setAutoCommit(false);
    run("UPDATE items SET amount = amount + ? WHERE is_open = ?", -1, true);
    run("UPDATE items SET is_open = ? WHERE is_open = ?", true, true);
    run("UPDATE items SET is_open = ? WHERE id <= ?", true, 3);
    Savepoint savepoint = connection.setSavepoint();
    run("DELETE FROM items WHERE id > ?", 7);
    fail(INSERT, item(1));
    connection.rollback(savepoint);
    connection.commit();
    connection.setAutoCommit(true);
    run("SELECT RELEASE_LOCK(?)", "job");
    connection.close();
  }
}
