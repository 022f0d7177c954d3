import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/** Two sessions of Apache's own client at one server. X watches a znode's data, Y its children. Both must hear of its deletion. */
public class WatchingClients {
  public static void main(String[] arguments) throws Exception {
    String server = arguments[0].split(",")[0];
    try (ZooKeeper x = new ZooKeeper(server, 20_000, event -> {});
        ZooKeeper y = new ZooKeeper(server, 20_000, event -> {})) {
      CountDownLatch deleted = new CountDownLatch(1);
      x.create("/watched", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
      x.exists("/watched", true);
      y.getChildren("/watched", event -> {
        if (event.getType() == EventType.NodeDeleted) deleted.countDown();
      });
      x.delete("/watched", -1);
      // The event must come before this answer.
      y.exists("/watched", false);
      System.out.println(deleted.await(1, TimeUnit.SECONDS) ? "Y heard of the deletion" : "Y did not hear of the deletion");
    }
  }
}
