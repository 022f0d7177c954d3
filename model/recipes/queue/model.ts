import {
  forAll,
  opaque,
  table,
  vacuous,
  vocabulary,
  withVariants,
  type Client,
  type IdentitySet,
  type Invariant,
  type Model,
  type ModelDefinition,
  type Now,
  type Parameters,
  type PerClient,
  type Taken,
  type Breach,
  type BreachDescription,
  type VariantShape,
} from "../../specification/index.ts";
import { nodeName, sequenceNumber } from "../../sequential/index.ts";
import { commandsTakeEffect, withAnswers } from "../answers.ts";
import type { Decisions } from "../decisions.ts";
import {
  exploration,
  furtherSearches,
  livenessBounds,
  withSideEffects,
  integer,
  reductionOf,
  serviceBounds,
  serviceOf,
  serviceParameters,
} from "../recipe.ts";
import {
  childrenOf,
  clientsOf,
  find,
  recipePresentation,
  treeOf,
  deletedPaths,
  shortName,
  type Participants,
  type ServiceState,
} from "../service/index.ts";
import { changed, clientShape } from "../variant.ts";
import {
  consumerDecisions,
  elementOf,
  type QueueGuarantee,
  type QueueVariant,
  type ConsumerCommand,
  type ConsumerState,
  type Delivery,
} from "./decisions.ts";
import { variants } from "./variants.ts";

/*
 * The model of the queue recipe. Each element is a sequential znode, and each client both adds and consumes
 * elements. Deleting an element and processing it are two steps, and a client can fail between them. So the
 * *delivery*, which is their order, decides what the queue can guarantee:
 *
 *     at-most-once    delete, then process                       each fault may lose an element
 *     at-least-once   process, then delete                       an element may be processed twice
 *     multi           move it to /done in a single transaction   neither
 */

interface Queue extends ServiceState<ConsumerState> {
  /** What each client has processed, in order. These are external effects, which no crash undoes. */
  processed: PerClient<readonly string[]>;
}
const { invariant, stepProperty, witness } = vocabulary<Queue>();

const paths = { queue: "/queue", done: "/done" } as const;

const guaranteesOf: { readonly [delivery in Delivery]: readonly QueueGuarantee[] } = {
  "at-most-once": ["NothingTwice", "NothingLost", "FirstInFirstOut"],
  "at-least-once": ["NothingLost"],
  multi: ["NothingTwice", "NothingLost"],
};

const shape: VariantShape<QueueVariant> = {
  ...clientShape,
  delivery: { oneOf: Object.keys(guaranteesOf) },
  guarantees: { someOf: [...new Set(Object.values(guaranteesOf).flat())] },
};

/** Everything that was processed, client by client. With a multi, the tree records it. */
function processed(now: Now<Queue>, all: IdentitySet<Client>, delivery: Delivery): readonly string[] {
  if (delivery === "multi") return childrenOf(now.tree, paths.done);
  return all.members.flatMap((client) => now.processed[client]);
}

/** Names the element that violates a property. `before` and `now` are the states around the last step. */
function finding(
  { property, before, now }: Breach<Now<Queue>>,
  all: IdentitySet<Client>,
  delivery: Delivery,
): BreachDescription | undefined {
  if (property === "NothingTwice") {
    const elements = processed(now, all, delivery);
    const repeated = elements.find(
      (element, index) => elements.map(elementOf).indexOf(elementOf(element)) < index,
    );
    return describeElement(repeated, "is processed twice");
  }
  if (property === "ElementsOutliveSessions")
    return describeElement(deletedPaths(before, now)[0], "ends with the session of its producer");
  if (property === "NothingLost") {
    // The last step has either deleted the element, or made its consumer drop it.
    const kept = all.members.flatMap((client) => elementAt(now, client) ?? []);
    const deleted = deletedPaths(before, now).find((path) => !kept.includes(nodeName(path)));
    const lost = deleted ?? droppedElement(before, now, all);
    return describeElement(lost, "has left the queue, and nobody will process it");
  }
  if (property === "QueueDrains") return { sentence: "An element can never leave the queue" };
  // FirstInFirstOut is broken by the element that the last step has processed.
  const late = processedElement(before, now, all);
  return describeElement(late, "is processed after an element that was added later");
}

/** The element that a client is deleting or processing. */
function elementAt(now: Now<Queue>, client: Client): string | undefined {
  const consumer = now.client[client];
  return consumer.phase === "processing" || consumer.phase === "deleting" ? consumer.element : undefined;
}

/** The element that a client had before a step, and no longer has. */
function droppedElement(before: Now<Queue>, after: Now<Queue>, all: IdentitySet<Client>): string | undefined {
  return all.members
    .filter((client) => elementAt(before, client) !== elementAt(after, client))
    .map((client) => elementAt(before, client))[0];
}

/** The element that a step has added to a client's `processed`. */
function processedElement(
  before: Now<Queue>,
  after: Now<Queue>,
  all: IdentitySet<Client>,
): string | undefined {
  const consumer = all.members.find(
    (client) => after.processed[client].length > before.processed[client].length,
  );
  return consumer === undefined ? undefined : after.processed[consumer].at(-1);
}

function describeElement(element: string | undefined, problem: string): BreachDescription | undefined {
  if (element === undefined) return undefined;
  const name = shortName(element);
  return { sentence: `Element ${name} ${problem}`, marked: [name] };
}

function guarantees(
  all: IdentitySet<Client>,
  delivery: Delivery,
  claimed: readonly QueueGuarantee[] | undefined,
): Invariant<Queue>[] {
  const checked: readonly string[] = claimed ?? guaranteesOf[delivery];
  // A variant that claims NothingLost by name claims it for every fault, too.
  const mayLose = delivery === "at-most-once" && claimed === undefined;
  const exception = mayLose ? ", except one for each expiry or lost connection" : "";
  return [
    invariant({ name: "NothingTwice", meaning: "No element is processed twice." }, (now) => {
      // A put that is repeated after a lost reply makes a second znode for the same element.
      const elements = processed(now, all, delivery).map(elementOf);
      return elements.length === 0 ? vacuous : new Set(elements).size === elements.length;
    }),
    invariant(
      { name: "NothingLost", meaning: `Every element is in the queue, in work or processed${exception}.` },
      (now) => {
        const queue = childrenOf(now.tree, paths.queue);
        // The parent counts all children that it ever had. Their names are unique, so none is lost if as many
        // different names can still be found.
        const created = find(now.tree, paths.queue)?.created ?? 0;
        // An element that a client is about to process is not lost.
        const held = all.members.flatMap((client) => {
          const consumer = now.client[client];
          const isAwaited = mayLose && consumer.phase === "deleting";
          return consumer.phase === "processing" || isAwaited ? [consumer.element] : [];
        });
        const known = new Set([...queue, ...held, ...processed(now, all, delivery)]);
        const lost = created - known.size;
        const lostMax = mayLose ? now.expiries + now.losses : 0;
        return created === 0 ? vacuous : lost >= 0 && lost <= lostMax;
      },
    ),
    invariant(
      {
        name: "FirstInFirstOut",
        meaning: "Each consumer processes elements in the order in which they were added.",
      },
      (now) =>
        forAll(all.members, (client) => {
          const sequences = now.processed[client].map((element) => sequenceNumber(element) ?? 0);
          return sequences.length < 2
            ? vacuous
            : sequences.every((n, i) => i === 0 || n >= (sequences[i - 1] ?? 0));
        }),
    ),
  ].filter(({ name }) => checked.includes(name));
}

/** The service does not know of `processed`. An element joins it when its client reports it as done. */
function recordProcessed(next: Queue, client: Client, before: ConsumerState, taken: Taken): void {
  // Only the action Command has a command's name as its second parameter.
  const [, command] = taken.parameters;
  if (command !== "processed" || before.phase !== "processing") return;
  next.processed[client] = [...next.processed[client], nodeName(before.element)];
}

/** The properties tell elements apart by their names, so a name without the tag would look like a duplicate. */
function withTaggedNames(decisions: Decisions<ConsumerState, ConsumerCommand>): typeof decisions {
  return {
    ...decisions,
    decide(state, event) {
      const decision = decisions.decide(state, event);
      const { request } = decision;
      const isPut = event.type === "command" && event.command === "put";
      if (isPut && request?.op === "create" && request.sequential && !request.path.includes(event.tag))
        throw new TypeError(
          "the variant must keep event.tag in an element's name, because it identifies the element",
        );
      return decision;
    },
  };
}

function build(parameters: Parameters, variant: QueueVariant): Model<unknown> {
  const { initial, actions } = serviceOf(parameters);
  const bounds = serviceBounds(parameters);
  const all = clientsOf(bounds, { symmetric: true });
  const { delivery = "at-most-once" } = variant;
  const decisions = withTaggedNames(changed(consumerDecisions(paths, delivery), variant));
  const participants: Participants<ConsumerState> = {
    all,
    decisions: () => decisions,
    begins: { commands: ["put"], times: Number(parameters["puts"]) },
    believes: ({ phase }) => phase === "processing",
  };
  const model: Model<Queue> = {
    name: "queue",
    parameters,
    reduction: reductionOf(parameters),
    recipe: { participants },
    identities: [all],
    initial: [{ ...initial(treeOf(paths.queue, paths.done), participants), processed: table(all, () => []) }],
    actions: withSideEffects<ConsumerState, Queue>(actions(participants, bounds), recordProcessed),
    invariants: guarantees(all, delivery, variant.guarantees),
    stepProperties: [
      stepProperty(
        { name: "ElementsOutliveSessions", meaning: "The end of a session removes no element." },
        (before, after, { action }) =>
          action === "Expire" ? deletedPaths(before, after).length === 0 : vacuous,
      ),
      commandsTakeEffect(),
    ],
    recoverable: [
      {
        name: "QueueDrains",
        meaning: "It always remains possible that the consumers empty the queue.",
        to: (now) => childrenOf(now.tree, paths.queue).length === 0,
      },
    ],
    witnesses: [
      witness(
        { name: "SomethingIsProcessed", meaning: "An element is processed." },
        (now) => processed(now, all, delivery).length > 0,
      ),
      witness(
        { name: "TwoAreProcessed", meaning: "Two elements are processed." },
        (now) => processed(now, all, delivery).length > 1,
      ),
    ],
    presentation: {
      ...recipePresentation("Queues", "sc_recipes_Queues"),
      finding: (breach) => finding(breach, all, delivery),
    },
  };
  return opaque(withAnswers(model, participants, ["putting", "deleting", "moving"], ["listing"]));
}

/** A queue of elements, each processed at most once, at least once, or exactly once. */
export const queueModel: ModelDefinition = {
  kind: "model",
  name: "queue",
  summary: "a queue of persistent sequential znodes, taken in their order",
  source: "ZooKeeper Recipes and Solutions, Queues",
  parameters: {
    ...serviceParameters({ clients: 2, expiries: 1, losses: 1 }),
    puts: integer("elements that each client puts", { default: 1, minimum: 0, maximum: 9 }),
  },
  exploration,
  furtherSearches,
  bounds: livenessBounds,
  ...withVariants(variants, shape, build),
};
