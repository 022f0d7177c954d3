import java.util.Scanner;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.RetryForever;

/** A candidate of Curator's LeaderLatch, for `zabcheck run leader-election --program`. */
public class CuratorElection {
    public static void main(String[] args) throws Exception {
        var servers = System.getenv("ZABCHECK_SERVERS");
        var sessionMs = Integer.parseInt(System.getenv("ZABCHECK_SESSION_MS"));
        var client = CuratorFrameworkFactory.newClient(servers, sessionMs, sessionMs, new RetryForever(100));
        LeaderLatch latch = null;
        for (var requests = new Scanner(System.in); requests.hasNextLine(); ) {
            var request = requests.nextLine();
            switch (request.replaceAll(".*\"op\":\"(\\w+)\".*", "$1")) {
                case "start" -> {
                    client.start();
                    client.blockUntilConnected();
                }
                case "join" -> {
                    latch = new LeaderLatch(client, System.getenv("ZABCHECK_PATH") + "/latch");
                    latch.addListener(new Says());
                    latch.start();
                }
                case "leave" -> latch.close(LeaderLatch.CloseMode.NOTIFY_LEADER);
            }
            System.out.println(request.replaceAll(".*(\"id\":\\d+).*", "{$1, \"ok\": true}"));
        }
        System.exit(0);
    }

    static class Says implements LeaderLatchListener {
        public void isLeader() {
            System.out.println("{\"event\": \"leader\", \"value\": true}");
        }

        public void notLeader() {
            System.out.println("{\"event\": \"leader\", \"value\": false}");
        }
    }
}
