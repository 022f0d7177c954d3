import { type Breakpoint, type Server, type Value, assert } from "../../../model/index.ts";
import { type ZooKeeperState, breakpoints } from "../../../model/zookeeper/index.ts";

/** One step of a counterexample of the model `zookeeper`. */
export interface PathTransition {
  readonly action: string;
  /** Who acts, and with whom. */
  readonly servers: readonly Server[];
  readonly parameters: readonly Value[];
  readonly before: ZooKeeperState;
  readonly after: ZooKeeperState;
}

/** The actions in which the second server elects the first. */
export const elections: ReadonlySet<string> = new Set([
  "Elect",
  "DiskErrorInGetEpochToPropose",
  "CrashInLoadData",
  "CrashInDiscovery",
]);

/** Whether a server is killed before it has logged what its leader sent. */
export function endsUnlogged({ action, servers, before, after }: PathTransition, server: Server): boolean {
  if (servers[0] !== server) return false;
  if (action === "CrashInNewLeader") return hasNewEpoch(after, server);
  if (action !== "Crash") return false;
  const peer = before.peer[server];
  return peer.state === "FOLLOWING" && peer.queuedRequests.length > 0;
}

/** Whether a server has written the epoch that it accepted as its current one. */
export function hasNewEpoch({ disk }: ZooKeeperState, server: Server): boolean {
  return disk[server].currentEpoch === disk[server].acceptedEpoch;
}

/** Where a real server must stop or fail to take this action. The action must have such a place. */
export function breakpointOf(action: string): Breakpoint {
  const breakpoint = breakpoints[action];
  assert(breakpoint !== undefined, `a breakpoint for ${action}`);
  return breakpoint;
}

/** Why stock servers cannot be made to take a path. */
export class Obstacle extends Error {}

export function hasAction(transitions: readonly PathTransition[], name: string): boolean {
  return transitions.some(({ action }) => action === name);
}

export function serversIn(state: ZooKeeperState): readonly Server[] {
  return Object.keys(state.peer) as unknown as Server[];
}

export function isLooking(state: ZooKeeperState, server: Server): boolean {
  const { state: role } = state.peer[server];
  return role === "LOOKING" || role === "DOWN";
}

export function serves(state: ZooKeeperState, server: Server): boolean {
  const peer = state.peer[server];
  return (peer.state === "LEADING" || peer.state === "FOLLOWING") && peer.phase === "BROADCAST";
}

/** Whether a server leads, and too few followers have acknowledged it. */
export function waitsForQuorum(state: ZooKeeperState, server: Server): boolean {
  const peer = state.peer[server];
  return peer.state === "LEADING" && peer.phase === "SYNCHRONIZATION";
}
