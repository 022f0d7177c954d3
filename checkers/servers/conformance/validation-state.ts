import type { MessageEvent, Server } from "../../../model/index.ts";
import { ZabExecution, type StepName, type ZabZxid } from "../../../model/zab/index.ts";
import { ToleranceTally } from "../../verdicts/tolerances/index.ts";
import { DeviationError, type WrongMessage } from "./deviation.ts";
import { Hindsight } from "./hindsight.ts";
import { collectLinks, type LearnerConnection } from "./links.ts";
import { type ModelLeader, leaveLeader, serverAt } from "./model-steps.ts";
import { zeroZxid } from "./zxids.ts";

/**
 * The model of ZAB as it runs beside the recorded messages, and who leads and follows at the current message.
 * A *link* is one connection from a learner to a leader, and a *term* is one attempt of a server to lead.
 *
 * The two ends of a link close separately, so a message can arrive after its sender or its receiver has left.
 * `isFollowing` and `leaderOf` say which ends are still open.
 */
export class ValidationState {
  readonly model: ZabExecution;
  readonly quorum: number;
  /** All links of the record, by name. */
  readonly followerLinks: ReadonlyMap<string, LearnerConnection>;
  readonly observerLinks: ReadonlyMap<string, LearnerConnection>;
  readonly hindsight: Hindsight;
  readonly tolerated: ToleranceTally = new ToleranceTally();

  position = 0;
  /** The newest COMMIT of any leader. */
  lastCommit: ZabZxid = zeroZxid;
  /** Of the servers that lead now. */
  readonly termByLeader: Map<number, ModelLeader> = new Map();
  /** Of the servers that follow now. */
  readonly linkByFollower: Map<number, LearnerConnection> = new Map();
  /** The link on which each server was last synchronized. */
  readonly lastSyncByServer: Map<number, LearnerConnection> = new Map();

  constructor(events: readonly MessageEvent[], voters: number, variant?: string, firstCounter?: number) {
    this.model = new ZabExecution(voters, variant, firstCounter);
    this.quorum = Math.floor(voters / 2) + 1;

    const isVoter = (server: number): boolean => server >= 1 && server <= voters;
    const links = [...collectLinks(events)];
    this.followerLinks = new Map(links.filter(([, link]) => isVoter(link.leader) && isVoter(link.learner)));
    this.observerLinks = collectLinks(events, "OBSERVERINFO");
    this.hindsight = new Hindsight(events, this.followerLinks, voters);
  }

  /** The server looks for a leader again, unless it does so already. */
  leave(server: number): void {
    const link = this.linkByFollower.get(server);
    if (link !== undefined) leaveLeader(this.model, this.hindsight, link, this.position);
    this.termByLeader.get(server)?.endTerm();
    this.linkByFollower.delete(server);
    this.termByLeader.delete(server);
  }

  /** Undefined if the leader has closed its end. */
  leaderOf(link: LearnerConnection): ModelLeader | undefined {
    const leader = this.termByLeader.get(link.leader);
    return leader?.has(link) === true ? leader : undefined;
  }

  /** False if the follower has closed its end. */
  isFollowing(link: LearnerConnection): boolean {
    return this.linkByFollower.get(link.learner) === link;
  }

  followerOf({ learner }: LearnerConnection): Server {
    return serverAt(this.model, learner);
  }
}

/** Ends the validation with a deviation of this server. */
export function reject(server: number, wrongMessage: WrongMessage): never {
  throw new DeviationError(server, wrongMessage);
}

export function rejectIfWrong(server: number, wrongMessage: WrongMessage | undefined): void {
  if (wrongMessage !== undefined) reject(server, wrongMessage);
}

/** The model cannot take the step. Its parameters are servers, and the first one gets the blame. */
export function rejectStep(action: StepName, ...parameters: readonly [number, ...number[]]): never {
  throw new DeviationError(parameters[0], { kind: "impossible-message", details: { action, parameters } });
}

/** The leader has sent a message of this type before it had the quorum for that. */
export function rejectWithoutQuorum({ leader, learner }: LearnerConnection, type: string): never {
  throw new DeviationError(leader, { kind: "phase-without-quorum", details: { type, learner } });
}
