/** A known defect of ZooKeeper after which a server refuses to start. */
export interface StartupDefect {
  /** Its number in ZooKeeper's issue tracker. */
  readonly issue: number;
  /** Matches the line of the server's log that gives the reason. */
  readonly pattern: RegExp;
  /** What happened to the server, in one sentence. */
  readonly summary: string;
}

/** Taken from the sources of 3.4.14 to 3.9.5, and from logs of servers in which the defects were reproduced. */
export const startupDefects: readonly StartupDefect[] = [
  {
    // The check was added in 3.9.4 (ZOOKEEPER-4925), so the hole may be older than the release that finds it. A failing
    // disk leaves one. Before 3.9.3, so did a term that ended with requests waiting for the disk (ZOOKEEPER-4712), or
    // with no leader to acknowledge to (ZOOKEEPER-4409).
    issue: 4882,
    pattern: /Committed proposal cached out of order/,
    summary: "There is a hole in its transaction log, and it refuses to start.",
  },
  {
    // Seen on 3.9.5, although the tracker says that 3.6.0 fixed it. The server does not sync its first snapshot.
    issue: 2310,
    pattern: /No snapshot found, but there are log entries/,
    summary:
      "Its first snapshot was lost with the power, and it refuses to start with a log and no snapshot.",
  },
  {
    // The fix of ZOOKEEPER-4643 made it possible: it writes the transactions first, then the epoch.
    issue: 1653,
    pattern: /The current epoch, \S+, is older than the last zxid/,
    summary:
      "It ended between logging transactions of a new epoch and writing the epoch, and refuses to start.",
  },
  {
    issue: 2307,
    pattern: /The accepted epoch, \S+ is less than the current epoch/,
    summary: "It ended between writing its two epochs, and refuses to start.",
  },
];

/** A known defect that a server showed, in its log or otherwise. */
export interface SeenDefect {
  readonly server: string;
  /** "ZOOKEEPER-4882", or a name in your own tracker. */
  readonly issue: string;
  /** What the server did, in one or two sentences. */
  readonly summary: string;
  /** How often; once by default. */
  readonly count?: number;
  /** When it first happened, according to the server's log. */
  readonly timeMs?: number | undefined;
}
