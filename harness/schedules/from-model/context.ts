import type { Server } from "../../../model/index.ts";
import type { ZooKeeperState } from "../../../model/zookeeper/index.ts";
import * as step from "../build-steps.ts";
import { type PathTransition, elections } from "./transitions.ts";
import type { ScheduleWriter } from "./schedule-writer.ts";
import { shortPause } from "./slow-threads.ts";

/*
 * A *path* is a counterexample of the model, and a *transition* is one action in it, with the states before
 * and after. The translation turns each transition into *steps* of a schedule, which real servers then take.
 */

/** What the translation of one path remembers between its transitions. */
export interface TranslationContext {
  readonly out: ScheduleWriter;
  /** The whole path. */
  readonly transitions: readonly PathTransition[];
  /** The first leader comes first. */
  readonly servers: readonly Server[];
  /**
   * Servers that got work, and have not shown that it is done. The translation of a transition that gives a
   * server work adds it. A response to the client, an ACK or `awaitState` removes it.
   */
  readonly busy: Set<Server>;
  /**
   * By zxid: the number of the client operation that writes it, and of its znode. client-steps.ts fills it.
   */
  readonly writes: Map<number, { readonly operation: number; readonly znode: number }>;
  readonly checkpoints: Checkpoint[];
  /** What clients get in the model, since the last checkpoint. */
  readonly responses: ClientResponse[];
  /** The newest zxid that the reading client has seen. */
  seenZxid: number;
  /** Leaders behind a partition, who still believe that they lead. */
  readonly deposedLeaders: Set<Server>;
  /** Set while the leader's handler of a new follower is stopped. protocol-steps.ts sets and clears it. */
  joining: PendingJoin | undefined;
}

/** What the model has at a checkpoint (checkpoints.ts). Servers and zxids are the model's. */
export interface Checkpoint {
  /** The action that follows, such as "Crash s1", or "the end". */
  readonly before: string;
  /** The successful responses since the checkpoint before, in their order. */
  readonly responses: readonly ClientResponse[];
  /** It lacks a server whose log thread has work, because the real thread may have done that already. */
  readonly disks: ReadonlyMap<
    string,
    Pick<ZooKeeperState["disk"][Server], "log" | "acceptedEpoch" | "currentEpoch">
  >;
}

export interface ClientResponse {
  readonly to: "write" | "read";
  readonly server: string;
  /** The write's own zxid, or those of the path's writes that the read sees. */
  readonly zxids: readonly number[];
}

/** A follower whose leader has yet to queue NEWLEADER. */
interface PendingJoin {
  readonly leader: Server;
  readonly follower: Server;
  /** The transitions that the follower has taken meanwhile. They are translated later. */
  readonly postponed: LocatedTransition[];
}

/** A transition with its place in the path, and names for its servers. */
export interface LocatedTransition extends PathTransition {
  readonly index: number;
  /** The action's first server. */
  readonly actor: Server;
  /** Its second server. Only an action with two may read it. */
  readonly partner: Server;
}

/** By the name of the model's action: the function that emits the steps for it. */
export interface ActionTranslations {
  readonly [action: string]: (context: TranslationContext, transition: LocatedTransition) => void;
}

/** The translation of an action that real servers take by themselves. */
export function noSteps(): void {}

/** The actions that a schedule must cause, because servers do not take them on their own. */
export const externalActions: ReadonlySet<string> = new Set([
  ...elections,
  "FollowLeader",
  "Crash",
  "CrashInNewLeader",
  "Depart",
  "DiskError",
  "DiskErrorInNewLeader",
  "Upgrade",
  "PowerCut",
  "Depose",
  "NoticeLostQuorum",
]);

/**
 * Emits steps that wait until the real servers have caught up with this state of the model, and empties
 * `busy`. The steps wait for the first message that the model has on each link. Work that no ACK confirms
 * cannot be observed, so the schedule pauses for it.
 */
export function awaitState(
  { out, servers, busy, joining }: TranslationContext,
  { msgs }: ZooKeeperState,
): void {
  // The leader's handler of a joining follower is stopped, so the messages to that follower will not come.
  const receivers = servers.filter((server) => server !== joining?.follower);
  for (const from of servers) {
    for (const to of receivers) {
      const packet = from === to ? undefined : msgs[from][to][0];
      if (packet === undefined) continue;
      out.emit(step.awaitMessage([packet.type], out.name(from), out.name(to)));
      // A server sends an ACK after its work. It may send other messages while it still works.
      if (packet.type === "ACK") busy.delete(from);
    }
  }
  if (busy.size > 0) out.emit(shortPause);
  busy.clear();
}
