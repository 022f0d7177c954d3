import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;

/**
 * An ordinary Curator application. It knows nothing of zabcheck. With the second argument "careless", one member
 * waits only briefly for the lock, and then acts as its holder anyway.
 */
void main(String[] arguments) throws Exception {
  boolean hasBug = arguments.length > 1 && arguments[1].equals("careless");
  for (int i = 0; i < 4; i++) start(arguments[0], "member-" + i, hasBug && i == 0);
}

void start(String servers, String name, boolean isCareless) throws Exception {
  CuratorFramework client = CuratorFrameworkFactory.newClient(servers, 4000, 4000, new RetryNTimes(10, 300));
  client.start();
  client.blockUntilConnected();
  Runtime.getRuntime().addShutdownHook(new Thread(client::close));
  CuratorCache.build(client, "/settings").start();
  new LeaderLatch(client, "/leader", name).start();

  InterProcessMutex lock = new InterProcessMutex(client, "/lock");
  repeat(100, round -> {
    boolean holds = lock.acquire(isCareless ? 1 : 3000, TimeUnit.MILLISECONDS);
    if (!holds && !isCareless) return;
    try {
      client.create().orSetData().forPath("/ledger", (name + " " + round).getBytes());
      Thread.sleep(20);
    } finally {
      if (holds) lock.release();
    }
  });

  DistributedAtomicLong counter = new DistributedAtomicLong(client, "/counter", new RetryNTimes(3, 10));
  repeat(100, round -> counter.increment());

  repeat(500, round -> {
    client.create().orSetData().creatingParentContainersIfNeeded().forPath("/settings/" + round % 3, name.getBytes());
    client.create().creatingParentContainersIfNeeded().withMode(CreateMode.EPHEMERAL).forPath("/jobs/" + name + "/" + round);
    client.delete().guaranteed().forPath("/jobs/" + name + "/" + round);
  });
}

void repeat(int pauseMs, Task task) {
  new Thread(() -> {
    for (int round = 0; ; round++) {
      try {
        Thread.sleep(pauseMs);
        task.run(round);
      } catch (Exception failure) {
        System.err.println(failure);
      }
    }
  }).start();
}

interface Task {
  void run(int round) throws Exception;
}
