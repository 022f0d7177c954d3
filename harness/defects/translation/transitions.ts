import { decodeValue, type Counterexample } from "../../../checkers/exploration/index.ts";
import {
  isIdentity,
  evaluateInvariant,
  take,
  type Model,
  type Parameters,
  type Server,
  type Value,
} from "../../../model/index.ts";
import { zookeeperModel, type ZooKeeperState } from "../../../model/zookeeper/index.ts";

/*
 * The model can take steps that no schedule can force on a stock server. This file rewrites a counterexample
 * into a path that can be forced, mostly by adding crashes. It replays each rewritten path in the model, and
 * keeps the rewrite only if the path still violates the property.
 */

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

type Step = Pick<PathTransition, "action" | "parameters">;

/** The replacement for a step that stock servers cannot take; undefined if they can take it as it is. */
type Rewrite = (transitions: readonly PathTransition[], at: number) => readonly Step[] | undefined;

const rewrites: readonly Rewrite[] = [
  /** A leader that is alone keeps waiting for a quorum for half a minute. So it is killed instead. */
  function killAbandonedLeader(transitions, at) {
    const { action, servers, before, after } = transitions[at]!;
    const abandoned = serversIn(before).find(
      (server) => waitsForQuorum(before, server) && isLooking(after, server),
    );
    if (abandoned === undefined) return undefined;
    if (servers[0] !== abandoned) return [transitions[at]!, crashOf(abandoned)];
    return action === "Crash" ? undefined : [crashOf(abandoned)];
  },

  /** Only a process that has not logged anything yet can be kept from writing to its log. */
  function restartBeforeSynchronization(transitions, at) {
    const { action, servers } = transitions[at]!;
    if (!beginsTerm(action)) return undefined;
    const needsRestart = (server: Server): boolean =>
      restOfTerm(transitions.slice(at + 1), server).some((transition) => endsUnlogged(transition, server)) &&
      !isFresh(transitions.slice(0, at), server);
    const server = servers.find(needsRestart);
    return server === undefined ? undefined : [crashOf(server), transitions[at]!];
  },
];

function beginsTerm(action: string): boolean {
  return action === "Elect" || action === "FollowLeader";
}

/** The steps until the server takes part in another election or synchronization. */
function restOfTerm(later: readonly PathTransition[], server: Server): readonly PathTransition[] {
  const end = later.findIndex(({ action, servers }) => beginsTerm(action) && servers.includes(server));
  return end === -1 ? later : later.slice(0, end);
}

function crashOf(server: Server): Step {
  return { action: "Crash", parameters: [server] };
}

/** Whether a server is killed before it has logged what its leader sent. */
export function endsUnlogged({ action, servers, before, after }: PathTransition, server: Server): boolean {
  if (servers[0] !== server) return false;
  const peer = before.peer[server];
  return (
    (action === "CrashInNewLeader" && hasNewEpoch(after, server)) ||
    (action === "Crash" && peer.state === "FOLLOWING" && peer.queuedRequests.length > 0)
  );
}

/** Whether a server has written the epoch that it accepted as its current one. */
export function hasNewEpoch({ disk }: ZooKeeperState, server: Server): boolean {
  return disk[server].currentEpoch === disk[server].acceptedEpoch;
}

/** Whether a server was started, and has not met a leader since. */
function isFresh(transitions: readonly PathTransition[], server: Server): boolean {
  const last = transitions.findLast(({ servers }) => servers.includes(server));
  return last?.action === "Crash" || last?.action === "CrashInNewLeader";
}

/** Why stock servers cannot be made to take a path. */
export class Obstacle extends Error {}

/**
 * The steps of a counterexample, changed so that stock servers can take them, as long as the property is
 * still broken. `canBeElected` tells whether real servers would have the winners of a path's elections.
 */
export function performablePath(
  parameters: Parameters,
  { initial, steps, property }: Counterexample,
  canBeElected: (transitions: readonly PathTransition[]) => boolean,
): readonly PathTransition[] {
  // The added crashes must not exceed the model's bound, so it is raised as far as possible.
  const { maximum } = zookeeperModel.parameters["crashes"] as { readonly maximum: number };
  const model = zookeeperModel.build({ ...parameters, crashes: maximum });
  // `with` names the fixes that the exploration has assumed. Stock servers have none of them.
  const stock = zookeeperModel.build({ ...parameters, with: "", crashes: maximum });
  const initialState = decodeValue(initial) as unknown as ZooKeeperState;
  const originalPath = steps.map(({ action, parameters: list }): Step => ({
    action,
    parameters: list.map(decodeValue),
  }));
  const replayIfViolating = (path: readonly Step[], code = model): readonly PathTransition[] | undefined => {
    const walked = replayPath(code, initialState, path);
    return walked && isBroken(code, property, walked.at(-1)?.after ?? initialState) ? walked : undefined;
  };

  // Stock servers also have the defects that the exploration has repaired. What they keep in memory from an
  // earlier term can then lead elsewhere. One more restart, as late as possible, clears that.
  const path = [originalPath, ...withOneRestart(originalPath, serversIn(initialState))].find(
    (each) => replayIfViolating(each, stock) && replayIfViolating(each),
  );
  const transitions = applyRewrites(
    replayPath(model, initialState, path ?? originalPath)!,
    replayIfViolating,
  );

  // In the model, either of two equal servers may win an election. Real servers choose the higher id.
  if (transitions.length === 0 || canBeElected(transitions)) return transitions;
  const alternatives = withSwappedWinners(transitions).map((swapped) => replayIfViolating(swapped));
  return alternatives.find((other) => other !== undefined && canBeElected(other)) ?? transitions;
}

/** Every way to insert one crash into the path, the latest first. */
function withOneRestart(path: readonly Step[], servers: readonly Server[]): readonly (readonly Step[])[] {
  return path
    .flatMap((_, at) => servers.map((server) => path.toSpliced(at, 0, crashOf(server))))
    .toReversed();
}

/** Tries each rewrite at each step, and keeps those after which the path still violates the property. */
function applyRewrites(
  original: readonly PathTransition[],
  replayIfViolating: (path: readonly Step[]) => readonly PathTransition[] | undefined,
): readonly PathTransition[] {
  let transitions = original;
  for (const rewrite of rewrites) {
    for (let at = 0; at < transitions.length; at++) {
      const replacement = rewrite(transitions, at);
      if (replacement === undefined) continue;
      const rewritten = [...transitions.slice(0, at), ...replacement, ...transitions.slice(at + 1)];
      transitions = replayIfViolating(rewritten) ?? transitions;
    }
  }
  return transitions;
}

/** For each election: the path in which the loser wins, and takes the winner's part from then on. */
function withSwappedWinners(transitions: readonly PathTransition[]): readonly (readonly Step[])[] {
  return transitions.flatMap(({ action, servers: [winner, loser] }, at) => {
    if (action !== "Elect") return [];
    const swap = (value: Value): Value => {
      if (value === winner) return loser!;
      return value === loser ? winner! : value;
    };
    const rest = transitions
      .slice(at)
      .map((transition) => ({ ...transition, parameters: transition.parameters.map(swap) }));
    return [[...transitions.slice(0, at), ...rest]];
  });
}

/** Undefined if a step cannot be taken. */
function replayPath(
  { actions }: Model<unknown>,
  initialState: ZooKeeperState,
  steps: readonly Step[],
): readonly PathTransition[] | undefined {
  const transitions: PathTransition[] = [];
  let before = initialState;
  for (const { action, parameters } of steps) {
    const after = take(
      actions.find(({ name }) => name === action)!,
      before,
      parameters,
    );
    if (after === undefined) return undefined;
    const servers = parameters.filter((value): value is Server => isIdentity(value));
    transitions.push({ action, servers, parameters, before, after: after as ZooKeeperState });
    before = after as ZooKeeperState;
  }
  return transitions;
}

function isBroken(model: Model<unknown>, property: string, state: ZooKeeperState): boolean {
  const invariant = model.invariants?.find(({ name }) => name === property);
  return invariant !== undefined && evaluateInvariant(invariant, state) === false;
}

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
