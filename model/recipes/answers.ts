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
const noCommandIgnored = {
  name: "NoCommandIgnored",
  meaning: "A client that takes a command changes its state, or sends a request.",
};

const { invariant, stepProperty } = vocabulary<ServiceState>();

/** Adds NobodyHangs. In the `busyPhases`, a client waits only for the service, and not for other clients. */
export function withAnswers<S extends Value, State extends ServiceState<S>>(
  model: Model<State>,
  participants: Participants<S>,
  busyPhases: readonly string[],
): Model<State> {
  const isAwake = invariant(nobodyHangs, each(participants.all), (now, client) => {
    const state = now.client[client];
    if (!busyPhases.includes(phaseOf(now, client) ?? "")) return vacuous;
    if (!isQuiet(now, client) || now.watches[client].size > 0) return true;
    // A variant may leave the next move to its user.
    return participants.decisions(client).commands(state as S).length > 0;
  });
  const { invariants = [], presentation } = model;
  return {
    ...model,
    invariants: [...invariants, isAwake as never],
    presentation: {
      ...presentation,
      finding(breach) {
        if (breach.property === noCommandIgnored.name)
          return { sentence: "A client ignores its user's command" };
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
