import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;

public class App {
  static String call(String command) throws IOException {
    try (var link = new Socket("cache", 6379)) {
      link.getOutputStream().write((command + "\r\n").getBytes());
      String reply = new BufferedReader(new InputStreamReader(link.getInputStream())).readLine();
      if (reply == null || reply.startsWith("-")) throw new IOException(reply);
      return reply.substring(1);
    }
  }

  public static void main(String[] arguments) throws IOException {
    var server = HttpServer.create(new InetSocketAddress(8000), 0);
    server.createContext("/", request -> {
      if (System.getenv("VARIANT").equals("right")) call("INCR likes");
      else call("SET likes " + (Long.parseLong(call("INCRBY likes 0")) + 1));
      request.sendResponseHeaders(204, -1);
    });
    server.start();
  }
}
