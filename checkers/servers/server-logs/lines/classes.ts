/* Most layouts name the class that logs a line, and every stack trace names some. They show whose line it is. */

/** A client uses a few classes of the server's package too. */
const serverPackage =
  /\b(?:org\.apache\.zookeeper\.server|o\.a\.z\.s)\.(?!ZooKeeperThread|ZooTrace|ByteBuffer|auth\.|util\.|[au]\.)/;

/** For layouts that leave the package out. */
const serverNames =
  /\b(?:Quorum(?:Peer|CnxManager)\w*|FastLeaderElection|LearnerHandler|\w*ZooKeeperServer(?:Main)?|(?:NIO|Netty)?ServerCnxn(?:Factory)?|(?:Prep|Sync|Final)RequestProcessor|CommitProcessor|FileTxn(?:Snap)?Log|FileSnap|ZKDatabase|SessionTrackerImpl|DatadirCleanupManager|PurgeTxnLog)\b/;

/** ZooKeeper's own client, Curator, the wrappers of Kafka and HBase, and kazoo. */
const clientClasses =
  /\b(?:ClientCnxn(?:Socket\w*)?|StaticHostProvider|ZooKeeperSaslClient|ZooKeeperMain|ZooKeeperClient|ZkClient|RecoverableZooKeeper|ConnectionStateManager|CuratorFrameworkImpl)\b|\b(?:org\.apache\.zookeeper|o\.a\.z)\.ZooKeeper\b|\borg\.apache\.curator\.|\bkazoo[./]\w/;

export function namesServerClass(text: string): boolean {
  return serverPackage.test(text) || serverNames.test(text);
}

export function namesClientClass(text: string): boolean {
  return clientClasses.test(text);
}
