import java.io.File;
import java.io.FileReader;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.server.PurgeTxnLog;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.persistence.FileTxnSnapLog;
import org.apache.zookeeper.server.quorum.QuorumPeer;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** Runs stock servers in one JVM, as ZooKeeper's own tests do. An ensemble is a folder with zk1, zk2 and zk3. */
public class StockServers {
  /** `write ENSEMBLE...` or `start|load|purge DISK...`. Prints one line for each folder. Or `run ZOO_CFG`. */
  public static void main(String[] args) throws Exception {
    if (args[0].equals("run")) run(args[1]);
    throwInsteadOfExit();
    for (int at = 1; at < args.length; at++) {
      File folder = new File(args[at]);
      String answer;
      try {
        answer = switch (args[0]) {
          case "write" -> write(folder);
          case "start" -> startAlone(folder);
          case "purge" -> purge(folder);
          default -> load(folder);
        };
      } catch (Throwable error) {
        while (error.getCause() != null) error = error.getCause();
        answer = "no: " + error;
      }
      System.out.println("answer " + answer);
    }
    Runtime.getRuntime().halt(0);
  }

  /** Runs the main class on the file as it is. The JVM ends when the server exits, or when its start is done. */
  static void run(String zooCfg) throws Exception {
    Thread main = new Thread(() -> QuorumPeerMain.main(new String[] {zooCfg}));
    main.start();
    while (main.isAlive() && !waitsForShutdown(main)) Thread.sleep(20);
    if (main.isAlive()) System.out.println("answer started");
    Runtime.getRuntime().halt(0);
  }

  /** Both main classes end their method runFromConfig by waiting. */
  static boolean waitsForShutdown(Thread main) {
    StackTraceElement[] stack = main.getStackTrace();
    for (int at = 1; at < stack.length; at++) {
      if (stack[at].getMethodName().equals("runFromConfig"))
        return List.of("join", "await").contains(stack[at - 1].getMethodName());
    }
    return false;
  }

  static void throwInsteadOfExit() throws Exception {
    Consumer<Integer> procedure = code -> {
      throw new IllegalStateException("exit " + code);
    };
    try {
      Class.forName("org.apache.zookeeper.util.ServiceUtils")
          .getMethod("setSystemExitProcedure", Consumer.class)
          .invoke(null, procedure);
    } catch (ClassNotFoundException before36) {
      // These releases throw during a start.
    }
  }

  /** Adds an epoch. zk1 misses its last writes. */
  static String write(File ensemble) throws Exception {
    List<Member> members = start(ensemble);
    CountDownLatch connected = new CountDownLatch(1);
    String address = "127.0.0.1:" + members.get(2).peer().getClientPort();
    int count = Integer.getInteger("znodes", 12);
    ZooKeeper client = new ZooKeeper(address, 20_000, event -> connected.countDown());
    try {
      connected.await();
      for (int made = 0; made < count; made++) {
        if (made == count - 3 && members.get(0).peer().leader == null) members.get(0).peer().shutdown();
        CreateMode mode = made % 4 == 0 ? CreateMode.EPHEMERAL_SEQUENTIAL : CreateMode.PERSISTENT_SEQUENTIAL;
        String path = client.create(mode.isEphemeral() ? "/e" : "/n", new byte[made % 50], ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
        client.setData(path, made == 5 ? new byte[Integer.getInteger("longBytes", 7)] : "changed".getBytes(), 0);
      }
    } finally {
      client.close();
    }
    for (Member member : members) member.peer().shutdown();
    return "written";
  }

  /** Starts one server, whose peers are down. Returns its last zxid once it looks for a leader. */
  static String startAlone(File disk) throws Exception {
    Member member = new Member();
    QuorumPeerConfig config = configOf(disk, 1, settings());
    Thread thread = new Thread(() -> member.run(config));
    thread.start();
    while (thread.isAlive() && (member.peer() == null || !member.peer().isAlive())) Thread.sleep(2);
    if (member.failure != null) throw member.failure;
    String zxid = "0x" + Long.toHexString(member.peer().getLastLoggedZxid());
    member.peer().shutdown();
    return zxid;
  }

  /** The step of QuorumPeer.start that reads the disk. Returns the last zxid and the znodes. */
  static String load(File disk) throws Exception {
    // It is private in 3.4.10.
    var constructor = QuorumPeer.class.getDeclaredConstructor();
    constructor.setAccessible(true);
    QuorumPeer peer = constructor.newInstance();
    peer.setTxnFactory(new FileTxnSnapLog(disk, disk));
    ZKDatabase database = new ZKDatabase(peer.getTxnFactory());
    peer.setZKDatabase(database);
    var method = QuorumPeer.class.getDeclaredMethod("loadDataBase");
    method.setAccessible(true);
    method.invoke(peer);
    return "0x" + Long.toHexString(peer.getLastLoggedZxid()) + " " + String.join(" ", children(database));
  }

  static String purge(File disk) throws Exception {
    PurgeTxnLog.purge(disk, disk, 3);
    return "purged";
  }

  static List<String> children(ZKDatabase database) throws Exception {
    List<String> names = new ArrayList<>(database.getChildren("/", null, null));
    names.removeIf(name -> !name.startsWith("n"));
    return names;
  }

  static Properties settings() throws Exception {
    Properties settings = new Properties();
    settings.put("tickTime", "1000");
    settings.put("initLimit", "20");
    settings.put("syncLimit", "20");
    List<ServerSocket> reserved = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      int[] ports = new int[3];
      for (int at = 0; at < 3; at++) {
        reserved.add(new ServerSocket(0));
        ports[at] = reserved.get(reserved.size() - 1).getLocalPort();
      }
      settings.put("server." + id, "127.0.0.1:" + ports[0] + ":" + ports[1]);
      settings.put("clientPort." + id, "" + ports[2]);
    }
    for (ServerSocket socket : reserved) socket.close();
    return settings;
  }

  /** The disk's own zoo.cfg, with its place and with free ports. */
  static QuorumPeerConfig configOf(File disk, int id, Properties shared) throws Exception {
    Properties settings = new Properties();
    try (FileReader zooCfg = new FileReader(new File(disk, "zoo.cfg"))) {
      settings.load(zooCfg);
    }
    settings.putAll(shared);
    settings.put("clientPort", shared.get("clientPort." + id));
    settings.put("clientPortAddress", "127.0.0.1");
    settings.put("dataDir", disk.getPath());
    QuorumPeerConfig config = new QuorumPeerConfig();
    config.parseProperties(settings);
    return config;
  }

  static List<Member> start(File ensemble) throws Exception {
    Properties settings = settings();
    List<Member> members = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      QuorumPeerConfig config = configOf(new File(ensemble, "zk" + id), id, settings);
      Member member = new Member();
      members.add(member);
      new Thread(() -> member.run(config)).start();
    }
    for (int waits = 0; !members.stream().allMatch(Member::serves); waits++) {
      if (waits == 3000) {
        for (Member member : members) member.peer().shutdown();
        throw new IllegalStateException("not all servers serve after a minute");
      }
      Thread.sleep(20);
    }
    return members;
  }

  static class Member extends QuorumPeerMain {
    volatile Exception failure;

    QuorumPeer peer() {
      return quorumPeer;
    }

    boolean serves() {
      var server = quorumPeer == null ? null : quorumPeer.getActiveServer();
      return server != null && server.isRunning();
    }

    void run(QuorumPeerConfig config) {
      try {
        runFromConfig(config);
      } catch (Exception error) {
        failure = error;
      }
    }
  }
}
