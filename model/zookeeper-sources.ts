import type { Source } from "./specification/index.ts";

/** The release whose sources are linked. */
const release = "https://github.com/apache/zookeeper/blob/release-3.9.5";
const server = `${release}/zookeeper-server/src/main/java/org/apache/zookeeper/server`;

/**
 * A method of ZooKeeper's server: "quorum/Leader.waitForEpochAck" begins at this line of its file. Its
 * package is relative to `org.apache.zookeeper.server`.
 */
export function javaSource(method: string, line: number): Source {
  const [file] = method.split(".", 1);
  return { title: method.slice(method.lastIndexOf("/") + 1), url: `${server}/${file}.java#L${line}` };
}

const paper = (phase: string): Source => ({
  title: `Zab, DSN 2011, ${phase}`,
  url: "https://doi.org/10.1109/DSN.2011.5958223",
});

/** The phases of Zab in the paper (Junqueira, Reed, Serafini, DSN 2011). */
export const zabPaper: {
  readonly [phase in "discovery" | "synchronization" | "broadcast" | "failures"]: Source;
} = {
  failures: paper("System Model"),
  discovery: paper("Phase 1: Discovery"),
  synchronization: paper("Phase 2: Synchronization"),
  broadcast: paper("Phase 3: Broadcast"),
};
