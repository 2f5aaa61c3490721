// Library: Curator's InterProcessMutex
// Install: debian libcurator-recipes-java default-jdk-headless
// Jars:    curator-recipes curator-framework curator-client zookeeper zookeeper-jute netty-all guava failureaccess slf4j-api slf4j-nop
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
        Worker.change(() -> {
          if (lost) throw new IllegalStateException("the connection was lost");
        });
      } finally {
        lock.release();
      }
    });
  }
}
