import { disabled, isTaken, type Action, type Server, type Taken } from "../specification/index.ts";
import { isDurable } from "./properties.ts";
import type { Zab } from "./protocol/state.ts";
import type { Protocol, StepName, StepParameters } from "./protocol/steps.ts";
import { immediateSteps, takeImmediate, type Take } from "./reduction.ts";

/** A protocol, and what limits its exploration. Each new epoch needs a failure, so epochs need no bound. */
export interface Setting extends Protocol {
  readonly transactionsMax: number;
  readonly failuresMax: number;
  /** Whether some steps are no actions of their own, but follow another step at once (reduction.ts). */
  readonly isReduced: boolean;
}

const failures: readonly StepName[] = ["Crash", "CrashInSync", "DropFollower"];

/** The steps of the protocol as actions for the model checker. */
export function actionsOf(setting: Setting): readonly Action<Zab>[] {
  const { steps, isReduced, transactionsMax } = setting;
  const lists = parameterLists(setting);
  const names = (Object.keys(steps) as StepName[]).filter(
    (name) => !isReduced || !immediateSteps.includes(name),
  );
  return names.map((name) => {
    const fault = failures.includes(name);
    return {
      name,
      fault,
      parameters: lists[name],
      // Pages show the guards of `wrapped`. The cast is needed because a step takes `(zab, rules, ...)`, and
      // an effect takes `(now, next, ...)`.
      wrapped: steps[name] as never,
      effect(now, next, ...parameters) {
        if (fault && !mayFail(setting, now, name)) return disabled;
        if (name === "Propose" && now.everProposed.length === transactionsMax) return disabled;
        if (!perform(setting, next, { action: name, parameters })) return disabled;
        if (fault) next.failures++;
      },
    };
  });
}

/**
 * Once Durability is broken, a quorum may crash beyond the bound, so that the path reaches the lost write.
 */
function mayFail({ failuresMax, rules }: Setting, zab: Zab, step: StepName): boolean {
  if (zab.failures < failuresMax) return true;
  if (step !== "Crash" || zab.failures >= failuresMax + rules.quorum) return false;
  return rules.servers.some((server) => isDurable(zab, rules, server) === false);
}

/**
 * Takes a step, and those that follow it at once, by changing `zab` in place. `onStep` is called after each.
 * Returns false if the first step is not possible.
 */
export function perform(setting: Setting, zab: Zab, taken: Taken, onStep?: (step: Taken) => void): boolean {
  const { steps, rules, isReduced } = setting;
  const take: Take = (name, ...parameters) => {
    if (!isTaken(steps[name](zab, rules, ...parameters))) return false;
    onStep?.({ action: name, parameters });
    return true;
  };
  const parameters = taken.parameters as StepParameters[StepName];
  const [actor] = parameters;
  const leaderBefore = zab.leader[actor];
  if (!take(taken.action as StepName, ...parameters)) return false;
  // The immediate steps happen under the actor's leader. The actor has one before the step, except in Follow,
  // which gives it one. After a step such as Crash, it has none any more.
  const leader = leaderBefore ?? zab.leader[actor]!;
  if (isReduced) takeImmediate(zab, rules.servers, take, leader, actor);
  return true;
}

/** For each step, all the parameters with which the model checker tries it. */
function parameterLists({ rules: { servers }, transactionsMax }: Setting): {
  readonly [Name in StepName]: readonly StepParameters[Name][];
} {
  const withEach = <T>(seconds: readonly T[]): [Server, T][] =>
    servers.flatMap((server) => seconds.map((second): [Server, T] => [server, second]));
  const eachServer = servers.map((server): [Server] => [server]);
  // A leader is also its own follower, so it counts its own acknowledgements.
  const allPairs = withEach(servers);
  const distinctPairs = allPairs.filter(([first, second]) => first !== second);
  const logLengths = Array.from({ length: transactionsMax + 1 }, (_, length) => length);
  return {
    Follow: distinctPairs,
    CountEpoch: distinctPairs,
    AcceptEpoch: eachServer,
    CountPromise: distinctPairs,
    AcceptHistory: eachServer,
    CountSynced: allPairs,
    StartServing: eachServer,
    Propose: eachServer,
    AcceptProposal: eachServer,
    CountAck: allPairs,
    Deliver: eachServer,
    Crash: eachServer,
    CrashInSync: withEach(logLengths),
    DropFollower: distinctPairs,
    LoseFollower: distinctPairs,
    LoseLeader: eachServer,
    StepDown: eachServer,
  };
}
