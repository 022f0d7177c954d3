/** Servers write the configuration and the counters of quotas without a transaction. */
export function isServerManaged(path: string): boolean {
  const isQuotaCounter = path.startsWith("/zookeeper/quota/") && path.endsWith("/zookeeper_stats");
  return path === "/zookeeper/config" || isQuotaCounter;
}
