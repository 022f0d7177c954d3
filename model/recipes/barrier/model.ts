import {
  nameOf,
  opaque,
  vacuous,
  vocabulary,
  withVariants,
  type Breach,
  type BreachDescription,
  type Client,
  type Model,
  type ModelDefinition,
  type Now,
  type Parameters,
  type IdentitySet,
} from "../../specification/index.ts";
import {
  exploration,
  furtherSearches,
  livenessBounds,
  isUnaware,
  reductionOf,
  serviceBounds,
  serviceOf,
  serviceParameters,
  type Properties,
} from "../recipe.ts";
import {
  clientsOf,
  recipePresentation,
  unnumberedTreeOf,
  serviceFinding,
  type Participants,
  type ServiceState,
} from "../service/index.ts";
import { changed, clientShape } from "../variant.ts";
import { participantDecisions, type BarrierVariant, type ParticipantState } from "./decisions.ts";
import { variants } from "./variants.ts";

/*
 * The model of the double barrier. At the first barrier, clients wait until all have joined, and then work.
 * At the second, they wait until all have finished. decisions.ts has the client, and service/ the ZooKeeper
 * that it talks to. This file adds the properties.
 *
 * `again` is true once a client has lost a session in which it had begun to join. A client is *unaware* if
 * its session has expired and it does not know yet.
 */

type Barrier = ServiceState<ParticipantState>;
const { invariant, witness } = vocabulary<Barrier>();

const barrierPath = "/barrier";

type Phases = readonly ParticipantState["phase"][];
const beforeJoining: Phases = ["outside", "looking for ready"];
const entering: Phases = ["joining", "counting", "announcing", "waiting"];
const leaving: Phases = ["looking for others", "removing", "watching others", "waiting for others"];
const finished: Phases = ["done", "expelled"];

/** Whether the client has never joined. */
function isOutside({ phase, again }: ParticipantState): boolean {
  return beforeJoining.includes(phase) && !again;
}

/** Whether the client has passed the first barrier: it works, is leaving, or is done. */
function isBeyondEntering({ phase }: ParticipantState): boolean {
  return phase === "working" || leaving.includes(phase) || phase === "done";
}

/** Whether the client is entering or working, so that the others must wait for it before they finish. */
function mustBeAwaited({ phase, again }: ParticipantState): boolean {
  if (phase === "working") return true;
  // The others cannot see a client whose session has expired, and may finish without it. They must wait for
  // it again only after it has created a new znode and has seen that they have not begun.
  if (again) return phase === "waiting" || phase === "announcing";
  return beforeJoining.includes(phase) || entering.includes(phase);
}

function build(parameters: Parameters, variant: BarrierVariant): Model<unknown> {
  const { initial, actions } = serviceOf(parameters);
  const bounds = serviceBounds(parameters);
  // Its participants are ordered by their names: the lowest waits for the highest.
  const all = clientsOf(bounds, { symmetric: false });
  const decisions = new Map(
    all.members.map((client) => [
      client,
      changed(participantDecisions(barrierPath, nameOf(client), bounds.clients), variant),
    ]),
  );
  const participants: Participants<ParticipantState> = {
    all,
    decisions: (client) => decisions.get(client)!,
    // The barrier is used once.
    begins: { commands: ["enter"], times: 1 },
    // A working client sends no requests, so in that phase it can stay unaware of an expiry.
    believes: ({ phase }) => phase === "working",
  };
  const model: Model<Barrier> = {
    name: "double-barrier",
    parameters,
    reduction: reductionOf(parameters),
    recipe: { participants },
    identities: [all],
    initial: [initial(unnumberedTreeOf(barrierPath), participants)],
    actions: actions(participants, bounds),
    ...properties(all),
    presentation: {
      ...recipePresentation("Double Barriers", "sc_doubleBarriers"),
      finding,
    },
  };
  return opaque(model);
}

/** The parameter of both invariants is the client that the others have not waited for. */
function finding(breach: Breach<Now<ServiceState>>): BreachDescription | undefined {
  const marked = (breach.parameters as readonly Client[]).map(nameOf);
  const [leftBehind] = marked;
  switch (breach.property) {
    case "EnterTogether":
      return { sentence: `A client starts to work before ${leftBehind} has entered`, marked };
    case "LeaveTogether":
      return { sentence: `A client leaves while ${leftBehind} still works`, marked };
    default:
      return serviceFinding(breach);
  }
}

function properties(all: IdentitySet<Client>): Properties<Barrier> {
  const some = (now: Now<Barrier>, test: (state: ParticipantState) => boolean): boolean =>
    all.members.some((client) => test(now.client[client]));
  const each = all.members.map((client) => [client] as const);
  return {
    invariants: [
      invariant(
        { name: "EnterTogether", meaning: "No client starts to work before all clients have entered." },
        each,
        (now, client: Client) => (some(now, isBeyondEntering) ? !isOutside(now.client[client]) : vacuous),
      ),
      // An unaware client is exempt. It may still work, but its znode is gone, so the others cannot know.
      invariant(
        {
          name: "LeaveTogether",
          meaning: "No client leaves while another one that it can know of is still working.",
        },
        each,
        (now, client: Client) =>
          some(now, ({ phase }) => phase === "done")
            ? !mustBeAwaited(now.client[client]) || isUnaware(now, client)
            : vacuous,
      ),
    ],
    witnesses: [
      witness({ name: "AllWork", meaning: "All clients work at the same time." }, (now) =>
        all.members.every((client) => now.client[client].phase === "working"),
      ),
      witness({ name: "AllAreDone", meaning: "All clients have left." }, (now) =>
        all.members.every((client) => now.client[client].phase === "done"),
      ),
    ],
    recoverable: [
      {
        name: "AllWillBeThrough",
        meaning: "It always remains possible that every client gets through both barriers.",
        to: (now) => all.members.every((client) => finished.includes(now.client[client].phase)),
      },
    ],
  };
}

/** Clients begin together and end together. */
export const doubleBarrierModel: ModelDefinition = {
  kind: "model",
  name: "double-barrier",
  summary: "nobody begins before all have joined, or goes before all have finished",
  source: "ZooKeeper Recipes and Solutions, Double Barriers",
  parameters: serviceParameters({ clients: 3, expiries: 1, losses: 1 }),
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(variants, clientShape, build),
};
