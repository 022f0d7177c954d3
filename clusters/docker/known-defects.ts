import { startupDefects } from "../../model/index.ts";

/** A defect in ZooKeeper's issue tracker that a server's log shows. */
export interface LoggedDefect {
  /** "ZOOKEEPER-4882". */
  readonly issue: string;
  /** What happened to the server, in one sentence. */
  readonly summary: string;
}

/** The defect of a hole in the transaction log. A disk error leaves one, even if the server has not noticed it yet. */
export const holeInLog = "ZOOKEEPER-4882";

/** The known defect that explains why a server exited, based on the end of its log. Undefined if there is none. */
export function knownDefect(log: string): LoggedDefect | undefined {
  const found = startupDefects.find(({ pattern }) => pattern.test(log));
  return found && { issue: `ZOOKEEPER-${found.issue}`, summary: found.summary };
}
