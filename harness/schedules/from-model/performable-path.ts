import { decodeValue, type Counterexample } from "../../../checkers/models/index.ts";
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
import { type PathTransition, endsUnlogged, isLooking, serversIn, waitsForQuorum } from "./transitions.ts";

/*
 * The model can take steps that no schedule can force on a stock server. This file rewrites a counterexample
 * into a path that can be forced, mostly by adding crashes. It replays each rewritten path in the model, and
 * keeps the rewrite only if the path still violates the property.
 */

/** An action of the model with its arguments. It is not a step of a schedule. */
type Step = Pick<PathTransition, "action" | "parameters">;

/**
 * The steps of a counterexample, changed so that stock servers can take them, as long as the property is
 * still broken. `canBeElected` tells whether real servers would have the winners of a path's elections.
 */
export function performablePath(
  parameters: Parameters,
  counterexample: Counterexample,
  canBeElected: (transitions: readonly PathTransition[]) => boolean,
): readonly PathTransition[] {
  const { initial, steps } = counterexample;
  // The added crashes must not exceed the model's bound, so it is raised as far as possible.
  const { maximum } = zookeeperModel.parameters["crashes"] as { readonly maximum: number };
  const explored = zookeeperModel.build({ ...parameters, crashes: maximum });
  // `with` names the fixes that the exploration has assumed. Stock servers have none of them.
  const stock = zookeeperModel.build({ ...parameters, with: "", crashes: maximum });

  const initialState = decodeValue(initial) as unknown as ZooKeeperState;
  const replayExplored = violationReplay(explored, initialState, counterexample);
  const replayStock = violationReplay(stock, initialState, counterexample);
  const originalPath = steps.map(({ action, parameters: list }): Step => ({
    action,
    parameters: list.map(decodeValue),
  }));

  // 1. Make the path work without the assumed fixes, too. Without them, a server may keep something in memory
  // from an earlier term, so that the path no longer ends in the violation. A restart clears that memory.
  const violatesInBoth = (path: readonly Step[]): boolean =>
    replayStock(path) !== undefined && replayExplored(path) !== undefined;
  const candidates = [originalPath, ...withOneRestart(originalPath, serversIn(initialState))];
  const path = candidates.find(violatesInBoth) ?? originalPath;

  // 2. Replace the single steps that no schedule can force.
  const transitions = applyRewrites(replayPath(explored, initialState, path)!, replayExplored);

  // 3. In the model, either of two equal servers may win an election, but real servers choose the higher id.
  // If real servers would not elect the path's winners, let the loser of one election win.
  if (transitions.length === 0 || canBeElected(transitions)) return transitions;
  const alternatives = withSwappedWinners(transitions).map((swapped) => replayExplored(swapped));
  return alternatives.find((other) => other !== undefined && canBeElected(other)) ?? transitions;
}

/** Gives the transitions of a path. Undefined if a step cannot be taken, or the property holds at the end. */
type ViolationReplay = (path: readonly Step[]) => readonly PathTransition[] | undefined;

function violationReplay(
  model: Model<unknown>,
  initialState: ZooKeeperState,
  { property, kind }: Counterexample,
): ViolationReplay {
  return (path) => {
    const transitions = replayPath(model, initialState, path);
    if (transitions === undefined) return undefined;
    const lastState = transitions.at(-1)?.after ?? initialState;
    // A walk has no property, and any possible path may stand in for it.
    return kind === "walk" || isBroken(model, property, lastState) ? transitions : undefined;
  };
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
    const definition = actions.find(({ name }) => name === action)!;
    const after = take(definition, before, parameters) as ZooKeeperState | undefined;
    if (after === undefined) return undefined;
    const servers = parameters.filter((value): value is Server => isIdentity(value));
    transitions.push({ action, servers, parameters, before, after });
    before = after;
  }
  return transitions;
}

function isBroken(model: Model<unknown>, property: string, state: ZooKeeperState): boolean {
  const invariant = model.invariants?.find(({ name }) => name === property);
  return invariant !== undefined && evaluateInvariant(invariant, state) === false;
}

/** Every way to insert one crash into the path, the latest first. */
function withOneRestart(path: readonly Step[], servers: readonly Server[]): readonly (readonly Step[])[] {
  const paths = [...path.keys()].flatMap((index) =>
    servers.map((server) => path.toSpliced(index, 0, crashOf(server))),
  );
  return paths.reverse();
}

function crashOf(server: Server): Step {
  return { action: "Crash", parameters: [server] };
}

/** One step, with the rest of its path. */
interface StepInPath {
  readonly earlier: readonly PathTransition[];
  readonly step: PathTransition;
  readonly later: readonly PathTransition[];
}

/**
 * Tries each rewrite at each step, and keeps those after which the path still violates the property. A
 * rewrite returns the replacement for a step, or undefined if stock servers can take the step as it is.
 */
function applyRewrites(
  original: readonly PathTransition[],
  replayIfViolating: ViolationReplay,
): readonly PathTransition[] {
  let transitions = original;
  for (const rewrite of [killAbandonedLeader, restartBeforeSynchronization]) {
    // A rewrite can insert a step, so the same step may be visited again. If it then has another server that
    // needs a restart, it is rewritten again.
    for (let index = 0; index < transitions.length; index++) {
      const earlier = transitions.slice(0, index);
      const later = transitions.slice(index + 1);
      const replacement = rewrite({ earlier, step: transitions[index]!, later });
      if (replacement === undefined) continue;
      transitions = replayIfViolating([...earlier, ...replacement, ...later]) ?? transitions;
    }
  }
  return transitions;
}

/** A leader that is alone keeps waiting for a quorum for half a minute. So it is killed instead. */
function killAbandonedLeader({ step }: StepInPath): readonly Step[] | undefined {
  const { action, servers, before, after } = step;
  const abandoned = serversIn(before).find(
    (server) => waitsForQuorum(before, server) && isLooking(after, server),
  );
  if (abandoned === undefined) return undefined;

  const [actor] = servers;
  // If the follower has left, the leader is killed afterwards. If the leader itself gives up, the crash
  // replaces that step, unless the step is a crash already.
  if (actor !== abandoned) return [step, crashOf(abandoned)];
  return action === "Crash" ? undefined : [crashOf(abandoned)];
}

/**
 * Only a process that has not logged anything yet can be kept from writing to its log. So a server that must
 * die with unlogged transactions is restarted before its term.
 */
function restartBeforeSynchronization({ earlier, step, later }: StepInPath): readonly Step[] | undefined {
  if (!beginsTerm(step.action)) return undefined;
  const diesUnlogged = (server: Server): boolean =>
    restOfTerm(later, server).some((transition) => endsUnlogged(transition, server));
  const server = step.servers.find((server) => diesUnlogged(server) && !isFresh(earlier, server));
  return server === undefined ? undefined : [crashOf(server), step];
}

function beginsTerm(action: string): boolean {
  return action === "Elect" || action === "FollowLeader";
}

/** The steps until the server takes part in another election or synchronization. */
function restOfTerm(laterTransitions: readonly PathTransition[], server: Server): readonly PathTransition[] {
  const end = laterTransitions.findIndex(
    ({ action, servers }) => beginsTerm(action) && servers.includes(server),
  );
  return end === -1 ? laterTransitions : laterTransitions.slice(0, end);
}

/** Whether a server was started, and has not met a leader since. */
function isFresh(transitions: readonly PathTransition[], server: Server): boolean {
  const last = transitions.findLast(({ servers }) => servers.includes(server));
  return last?.action === "Crash" || last?.action === "CrashInNewLeader";
}

/** For each election: the path in which the loser wins, and takes the winner's part from then on. */
function withSwappedWinners(transitions: readonly PathTransition[]): readonly (readonly Step[])[] {
  return transitions.flatMap(({ action, servers: [winner, loser] }, index) => {
    if (action !== "Elect") return [];
    const swap = (value: Value): Value => {
      if (value === winner) return loser!;
      return value === loser ? winner! : value;
    };
    const rest = transitions
      .slice(index)
      .map((transition) => ({ ...transition, parameters: transition.parameters.map(swap) }));
    return [[...transitions.slice(0, index), ...rest]];
  });
}
