// Uses PostgreSQL JDBC for drivers_test.py. The argument is the server's host name.
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Timestamp;
import java.util.UUID;

public class PostgresClient {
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
    return new Object[] {id, -5_000_000_000L * id, id % 3 == 0 ? null : "it's \"$1\", \\ é",
        new BigDecimal("-12.0050").movePointLeft(id - 5),
        Timestamp.valueOf("1999-12-31 23:59:59.25"), id % 2 == 0};
  }

  public static void main(String[] arguments) throws SQLException {
    connection =
        DriverManager.getConnection("jdbc:postgresql://" + arguments[0] + "/shop?user=ann");
    run("SELECT pg_advisory_lock(?)", -42L);
    // From its fifth execution, a statement has a name such as S_1, and its rows are binary.
    for (int id = 1; id <= 8; id++) {
      run(INSERT, item(id));
      run("SELECT * FROM items WHERE id <= ?", id);
    }
    try (PreparedStatement batch = connection.prepareStatement(INSERT)) {
      for (int id = 9; id <= 12; id++) {
        bind(batch, item(id));
        batch.addBatch();
      }
      batch.executeBatch();
    }
    run("SELECT ?, ?, ?, ?, ?", (short) -7, 1.5f, -1e15, new byte[] {0, -1, 39}, new UUID(1, -2));
    run("SELECT ?, ?", new long[][] {{1, -2}, {3, 4}}, new String[] {"a b", "", null, "x\"y"});
    fail("SELECT missing FROM items WHERE id = ?", 1);

    connection.setAutoCommit(false);
    run("UPDATE items SET amount = amount + ? WHERE is_open = ?", -1, true);
    Savepoint savepoint = connection.setSavepoint();
    fail(INSERT, item(1));
    connection.rollback(savepoint);
    // The driver fetches these rows with several Execute messages.
    try (PreparedStatement cursor =
        connection.prepareStatement("SELECT * FROM items WHERE id > ?")) {
      cursor.setFetchSize(4);
      for (int after : new int[] {1, 4}) {
        bind(cursor, after);
        ResultSet rows = cursor.executeQuery();
        while (rows.next()) {
          if (rows.getInt(1) == 6) run("DELETE FROM items WHERE id = ?", -after);
        }
      }
    }
    // This statement fails at its second fetch, which comes after another statement.
    try (PreparedStatement cursor =
        connection.prepareStatement("SELECT 1 / (? - n) FROM generate_series(1, 9) n")) {
      savepoint = connection.setSavepoint();
      cursor.setFetchSize(4);
      bind(cursor, 6);
      ResultSet rows = cursor.executeQuery();
      run("DELETE FROM items WHERE id = ?", 12);
      while (rows.next()) rows.getInt(1);
    } catch (SQLException expected) {
      connection.rollback(savepoint);
    }
    connection.commit();
    connection.setAutoCommit(true);
    run("SELECT pg_advisory_unlock(?)", -42L);
    connection.close();
  }
}
