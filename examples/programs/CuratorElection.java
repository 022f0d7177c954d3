import java.util.List;
import java.util.Scanner;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/** A candidate of Curator's LeaderLatch, for `zabcheck run leader-election --program`. */
public class CuratorElection {
    public static void main(String[] args) throws Exception {
        var servers = System.getenv("ZABCHECK_SERVERS");
        var sessionMs = Integer.parseInt(System.getenv("ZABCHECK_SESSION_MS"));
        var client = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .sessionTimeoutMs(sessionMs)
                .connectionTimeoutMs(sessionMs)
                .retryPolicy(new RetryForever(100))
                // "unsynced" is for `zabcheck reproduce curator-lag`.
                .zookeeperFactory(List.of(args).contains("unsynced") ? ZooKeeper::new : SyncedZooKeeper::new)
                .build();
        LeaderLatch latch = null;
        Says says = null;
        for (var requests = new Scanner(System.in); requests.hasNextLine(); ) {
            var request = requests.nextLine();
            switch (request.replaceAll(".*\"op\":\"(\\w+)\".*", "$1")) {
                case "start" -> {
                    client.start();
                    client.blockUntilConnected();
                }
                case "join" -> {
                    latch = new LeaderLatch(client, System.getenv("ZABCHECK_PATH") + "/latch");
                    says = new Says();
                    latch.addListener(says);
                    latch.start();
                }
                case "leave" -> {
                    says.leave(); // close deletes the znode before it calls its listeners
                    latch.close();
                }
            }
            System.out.println(request.replaceAll(".*(\"id\":\\d+).*", "{$1, \"ok\": true}"));
        }
        System.exit(0);
    }

    static class Says implements LeaderLatchListener {
        private boolean hasLeft;

        public synchronized void isLeader() {
            if (!hasLeft) System.out.println("{\"event\": \"leader\", \"value\": true}");
        }

        public synchronized void notLeader() {
            if (!hasLeft) System.out.println("{\"event\": \"leader\", \"value\": false}");
        }

        synchronized void leave() {
            notLeader();
            hasLeft = true;
        }
    }

    /** After a lost create, Curator looks for its znode without a sync. A server that lags does not show it. */
    static class SyncedZooKeeper extends ZooKeeper {
        SyncedZooKeeper(String servers, int sessionMs, Watcher watcher, boolean readOnly) throws Exception {
            super(servers, sessionMs, watcher, readOnly);
        }

        @Override
        public List<String> getChildren(String path, boolean watch) throws KeeperException, InterruptedException {
            // A write also brings the server up to date, and unlike sync, every release can wait for it here.
            setData(path, null, -1);
            return super.getChildren(path, watch);
        }
    }
}
