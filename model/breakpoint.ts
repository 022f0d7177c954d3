/**
 * A place in the Java code of a real server, and what happens to the first thread that gets there. The thread
 * either waits, or gets an error that the operating system could raise. Nothing else about the server
 * changes.
 */
export interface Breakpoint {
  /** Class and method, without the package: "Learner.syncWithLeader". */
  readonly method: string;
  /**
   * Where in the method: "before setCurrentEpoch" or "after setCurrentEpoch" for a call, or "line 742". By
   * default, its start.
   */
  readonly at?: string;
  /** The method throws an IOException, as on a full disk. By default, the thread waits. */
  readonly fails?: DiskFailure;
}

/** A disk can be full before a write, or it can become full during one. */
export type DiskFailure = "at once" | "after a short write";

/**
 * The methods that may fail. Each of them first writes to the disk, and does not catch an error of that
 * write. So an exception at its start is what a full disk would cause.
 */
export const failingMethods: { readonly [failure in DiskFailure]: readonly string[] } = {
  "at once": [
    "FileTxnLog.append",
    // The header of a new log.
    "FileTxnLog.append before flush",
    "FileTxnLog.commit",
    "FileSnap.serialize",
    "QuorumPeer.setAcceptedEpoch",
    "QuorumPeer.setCurrentEpoch",
  ],
  "after a short write": ["FileTxnLog.commit"],
};

/** "Learner.syncWithLeader after setCurrentEpoch". */
export function placeOf({ method, at }: Breakpoint): string {
  return at === undefined ? method : `${method} ${at}`;
}
