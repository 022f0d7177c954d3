import type { Server } from "../../specification/index.ts";
import { AcceptProposal, CountAck, Deliver, Propose } from "./broadcast.ts";
import { AcceptEpoch, CountEpoch, CountPromise, Follow } from "./discovery.ts";
import { Crash, CrashInSync, DropFollower, LoseFollower, LoseLeader, StepDown } from "./failures.ts";
import type { Rules } from "./rules.ts";
import type { AnyZab, Outcome, Zab } from "./state.ts";
import { AcceptHistory, CountSynced, StartServing } from "./synchronization.ts";

/** The parameters of each step. The first one is the server that takes it. */
export interface StepParameters {
  Follow: [follower: Server, leader: Server];
  CountEpoch: [leader: Server, follower: Server];
  AcceptEpoch: [follower: Server];
  CountPromise: [leader: Server, follower: Server];
  AcceptHistory: [follower: Server];
  CountSynced: [leader: Server, follower: Server];
  StartServing: [follower: Server];
  Propose: [leader: Server];
  AcceptProposal: [follower: Server];
  CountAck: [leader: Server, follower: Server];
  Deliver: [follower: Server];
  Crash: [server: Server];
  CrashInSync: [follower: Server, length: number];
  DropFollower: [leader: Server, follower: Server];
  LoseFollower: [leader: Server, follower: Server];
  LoseLeader: [follower: Server];
  StepDown: [leader: Server];
}

export type StepName = keyof StepParameters;

export type Steps<State extends AnyZab = Zab> = {
  readonly [Name in StepName]: (zab: State, rules: Rules, ...parameters: StepParameters[Name]) => Outcome;
};

/** Everything that can happen. No step takes a message that a variant has added. */
export const steps: Steps<AnyZab> = {
  Follow,
  CountEpoch,
  AcceptEpoch,
  CountPromise,
  AcceptHistory,
  CountSynced,
  StartServing,
  Propose,
  AcceptProposal,
  CountAck,
  Deliver,
  Crash,
  CrashInSync,
  DropFollower,
  LoseFollower,
  LoseLeader,
  StepDown,
} satisfies Steps as Steps<AnyZab>;

/** ZAB, or a variant of it. */
export interface Protocol {
  readonly rules: Rules;
  readonly steps: Steps;
}
