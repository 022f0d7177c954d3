/** Servers write the configuration and the counters of quotas without a transaction. */
export function isServerManaged(path: string): boolean {
  const isQuotaCounter = path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats");
  return path === "/zookeeper/config" || isQuotaCounter;
}

/** True for /zookeeper and the znodes below it. An application's /zookeeper-locks is not among them. */
export function isInSystemTree(path: string): boolean {
  return path === "/zookeeper" || path.startsWith("/zookeeper/");
}
