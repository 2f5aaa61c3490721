import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/** Advances a shard's checkpoint under a lease with fencing tokens. Usage: Worker wrong|right */
public final class Worker {
    private static final String DATABASE = "jdbc:postgresql://postgres:5432/postgres"
            + "?user=postgres&password=secret&sslmode=disable&connectTimeout=3&socketTimeout=5";
    private static final String SCHEMA = """
            CREATE TABLE IF NOT EXISTS leases (
                shard int PRIMARY KEY, owner text, expires timestamptz, token bigint NOT NULL);
            INSERT INTO leases (shard, token) VALUES (1, 0) ON CONFLICT DO NOTHING""";
    private static final String CLAIM =
            "UPDATE leases SET owner = ?, expires = clock_timestamp() + interval '2 seconds'";
    private static final String IF_FREE =
            " WHERE shard = 1 AND (owner IS NULL OR expires < clock_timestamp())";

    private final boolean wrong;
    private Connection connection;

    private Worker(boolean wrong) {
        this.wrong = wrong;
    }

    private Connection database() throws SQLException {
        if (connection == null) {
            connection = DriverManager.getConnection(DATABASE);
            try (Statement statement = connection.createStatement()) {
                statement.execute(SCHEMA);
            }
        }
        return connection;
    }

    private void disconnect(SQLException cause) {
        System.out.println("database error: " + cause.getMessage());
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException error) {
            System.out.println("cannot close the connection: " + error.getMessage());
        }
        connection = null;
    }

    /** Waits for the lease, and returns its fencing token. */
    private long acquire(String owner) throws InterruptedException {
        String sql = wrong
                ? CLAIM + IF_FREE + " RETURNING token + 1"
                : CLAIM + ", token = token + 1" + IF_FREE + " RETURNING token";
        while (true) {
            try (PreparedStatement statement = database().prepareStatement(sql)) {
                statement.setString(1, owner);
                ResultSet row = statement.executeQuery();
                if (row.next()) {
                    return row.getLong(1);
                }
            } catch (SQLException error) {
                disconnect(error);
            }
            pause(60, 160);
        }
    }

    private void release(String owner, long token) {
        String sql = "UPDATE leases SET owner = NULL, token = ? WHERE shard = 1 AND owner = ?";
        try (PreparedStatement statement = database().prepareStatement(sql)) {
            statement.setLong(1, token);
            statement.setString(2, owner);
            statement.executeUpdate();
        } catch (SQLException error) {
            disconnect(error);
        }
    }

    /** Reads the checkpoint, or writes it if there is a body. */
    private static String checkpoint(long token, String body) throws IOException {
        var http = (HttpURLConnection)
                URI.create("http://resource/checkpoint").toURL().openConnection();
        try {
            http.setConnectTimeout(1000);
            http.setReadTimeout(1000);
            http.setRequestProperty("Fencing-Token", Long.toString(token));
            if (body != null) {
                byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                http.setRequestMethod("PUT");
                http.setDoOutput(true);
                http.setFixedLengthStreamingMode(bytes.length);
                try (OutputStream output = http.getOutputStream()) {
                    output.write(bytes);
                }
            }
            try (InputStream input = http.getInputStream()) {
                return new String(input.readAllBytes(), StandardCharsets.UTF_8).trim();
            }
        } finally {
            http.disconnect();
        }
    }

    private static void pause(int minMillis, int maxMillis) throws InterruptedException {
        Thread.sleep(ThreadLocalRandom.current().nextInt(minMillis, maxMillis));
    }

    private void round() throws InterruptedException {
        String owner = UUID.randomUUID().toString();
        System.out.println("{\"wants\": \"shard\"}");
        long token = acquire(owner);
        System.out.println("{\"holds\": \"shard\", \"token\": " + token + "}");
        try {
            long position = Long.parseLong(checkpoint(token, null));
            pause(60, 100); // Simulates processing a batch.
            checkpoint(token, Long.toString(position + 1));
        } catch (IOException | NumberFormatException error) {
            System.out.println("the batch was not confirmed: " + error.getMessage());
        }
        System.out.println("{\"releases\": \"shard\"}");
        release(owner, token);
    }

    public static void main(String[] args) throws InterruptedException {
        Worker worker = new Worker(args[0].equals("wrong"));
        for (int count = 0; count < 7; count++) {
            worker.round();
            pause(300, 450);
        }
    }
}
