import {
  type Client,
  type Model,
  type Now,
  type StepProperty,
  type Value,
  each,
  equal,
  nameOf,
  vacuous,
  vocabulary,
} from "../specification/index.ts";
import { isQuiet } from "./recipe.ts";
import { type Participants, type ServiceState, phaseOf } from "./service/index.ts";

/* A client that does nothing breaks no guarantee about safety. These properties make it serve its user. */

const nobodyHangs = {
  name: "NobodyHangs",
  meaning: "A client that owes its user an answer has a request or a watch that can bring it.",
};
const everyCallReturns = {
  name: "EveryCallReturns",
  meaning: "It always remains possible that every client that owes its user an answer gives it.",
};
const noCommandIgnored = {
  name: "NoCommandIgnored",
  meaning: "A client that takes a command changes its state, or sends a request.",
};

const { invariant, stepProperty } = vocabulary<ServiceState>();

/**
 * Adds NobodyHangs, and EveryCallReturns for a client that repeats a request or waits for a watch without end. In
 * the `busyPhases`, a client waits only for the service or its user. A variant may wait for other clients in the `blockingPhases`.
 */
export function withAnswers<S extends Value, State extends ServiceState<S>>(
  model: Model<State>,
  participants: Participants<S>,
  busyPhases: readonly string[],
  blockingPhases: readonly string[] = [],
): Model<State> {
  // A variant may leave the next move to its user.
  const takesCommands = (now: Now<ServiceState>, client: Client): boolean =>
    participants.decisions(client).commands(now.client[client] as S).length > 0;
  const isAwake = invariant(nobodyHangs, each(participants.all), (now, client) => {
    if (![...busyPhases, ...blockingPhases].includes(phaseOf(now, client) ?? "")) return vacuous;
    return !isQuiet(now, client) || now.watches[client].size > 0 || takesCommands(now, client);
  });
  const allHaveAnswered = (now: Now<ServiceState>): boolean =>
    participants.all.members.every(
      (client) => !busyPhases.includes(phaseOf(now, client) ?? "") || takesCommands(now, client),
    );
  const { invariants = [], recoverable = [], presentation } = model;
  return {
    ...model,
    invariants: [...invariants, isAwake as never],
    recoverable: [...recoverable, { ...everyCallReturns, to: allHaveAnswered as never }],
    presentation: {
      ...presentation,
      finding(breach) {
        if (breach.property === noCommandIgnored.name)
          return { sentence: "A client ignores its user's command" };
        if (breach.property === everyCallReturns.name)
          return { sentence: "A client can never finish its user's call" };
        if (breach.property !== nobodyHangs.name) return presentation?.finding?.(breach);
        const client = breach.parameters[0] as Client;
        const phase = phaseOf(breach.now as Now<ServiceState>, client);
        return {
          sentence: `${nameOf(client)} stays in the phase ${phase}, with no request and no watch`,
          marked: [nameOf(client)],
        };
      },
    },
  };
}

/** For a recipe without `nobodyGivesUp`, which says more. */
export function commandsTakeEffect<State>(): StepProperty<State> {
  return stepProperty(noCommandIgnored, (before, after, { action, parameters }) => {
    if (action !== "Command") return vacuous;
    const client = parameters[0] as Client;
    return after.request[client] !== null || !equal(before.client[client], after.client[client]);
  }) as never;
}
