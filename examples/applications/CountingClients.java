import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Apache's own client with its default settings. Each session writes 1, 2, 3, ... to a znode of its own, so the value must never
 * shrink. Each knows the first server and one other, so it comes back to the first when the other fails.
 */
public class CountingClients {
  public static void main(String[] arguments) {
    String[] servers = arguments[0].split(",");
    for (int i = 0; i < 8; i++) {
      String known = servers[0] + "," + servers[1 + i % (servers.length - 1)];
      String path = "/counter-" + i;
      new Thread(() -> count(known, path)).start();
    }
  }

  static void count(String servers, String path) {
    try (ZooKeeper zooKeeper = new ZooKeeper(servers, 12_000, event -> {})) {
      int acknowledged = 0;
      for (int next = 1; ; next++) {
        try {
          if (acknowledged == 0 && zooKeeper.exists(path, false) == null)
            zooKeeper.create(path, bytes(0), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
          int read = Integer.parseInt(new String(zooKeeper.getData(path, false, null), StandardCharsets.UTF_8));
          if (read < acknowledged) System.out.println(path + " is " + read + " after I have written " + acknowledged);
          zooKeeper.setData(path, bytes(next), -1);
          acknowledged = next;
        } catch (KeeperException.ConnectionLossException | KeeperException.NodeExistsException e) {
          System.out.println(path + ": no answer at " + next);
        }
        Thread.sleep(300);
      }
    } catch (Exception e) {
      System.out.println(path + " ends: " + e);
    }
  }

  static byte[] bytes(int value) {
    return Integer.toString(value).getBytes(StandardCharsets.UTF_8);
  }
}
