// Library: Curator's InterProcessMutex
// Install: maven org.apache.curator:curator-recipes:5.9.0 org.slf4j:slf4j-nop:2.0.20
// Service: zookeeper
// Source:  https://github.com/apache/curator
// Claims:  session
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

class CuratorMutex {
  static volatile boolean lost;

  public static void main(String[] arguments) throws Exception {
    var client = CuratorFrameworkFactory.newClient(
        "zookeeper:2181", 10000, 10000, new ExponentialBackoffRetry(1000, 3));
    client.getConnectionStateListenable().addListener((from, state) -> {
      if (state.isConnected()) return;
      lost = true;
      Worker.say("lost");
    });
    client.start();
    var lock = new InterProcessMutex(client, "/job");
    Worker.repeat(arguments, () -> {
      lock.acquire();
      lost = false;
      try {
        Worker.change(() -> !lost, null);
      } finally {
        lock.release();
      }
    });
  }
}
