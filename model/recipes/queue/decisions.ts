import { childPath, requestedNames } from "../../sequential/index.ts";
import type { Variant } from "../../specification/index.ts";
import { inSequence, rest, send, type Decision } from "../decisions.ts";
import type { RecipeRequest } from "../service/index.ts";
import type { ClientChanges, CorrectClient } from "../variant.ts";

/*
 * A queue (ZooKeeper Recipes and Solutions, Queues): each element is a persistent sequential znode, and the
 * lowest comes first. A client adds elements, takes them out and processes them. The moment at which it
 * deletes an element determines whether the element can be lost or processed twice.
 *
 * The phases of a client that takes an element:
 *
 *     at-most-once    idle -> listing -> deleting -> processing -> idle
 *     at-least-once   idle -> listing -> processing -> deleting -> idle
 *     multi           idle -> listing -> moving -> idle
 */

/**
 * When an element is deleted: before processing (a crash loses it), after processing (a crash processes it
 * twice), or in one multi with the effect of processing, here a znode below `done`.
 */
export type Delivery = "at-most-once" | "at-least-once" | "multi";

/** What a client knows. An element is named by its znode's last path element. */
export type ConsumerState =
  | { readonly phase: "idle" | "putting" | "listing" }
  | { readonly phase: "deleting" | "processing" | "moving"; readonly element: string };

/**
 * `put`: the command's tag becomes an element. `processed`: the element that it was given has been dealt
 * with.
 */
export type ConsumerCommand = "put" | "take" | "processed";

export type ConsumerDecision = Decision<ConsumerState>;
type ConsumerDecisions = CorrectClient<ConsumerState, ConsumerCommand>;

export type QueueGuarantee = "NothingTwice" | "NothingLost" | "FirstInFirstOut";

/** The queue with a change: `zabcheck explore queue --variant ./my-variant.ts`. */
export interface QueueVariant
  extends Variant, ClientChanges<ConsumerState, ConsumerCommand, ConsumerDecisions> {
  /** "at-most-once" by default. */
  readonly delivery?: Delivery;
  /** What the model checks. By default, what the delivery guarantees. Named here, NothingLost allows no loss. */
  readonly guarantees?: readonly QueueGuarantee[];
}

export interface QueueZnodes {
  readonly queue: string;
  /** Where a multi records what was processed. */
  readonly done: string;
}

/**
 * The element that a znode name stands for: the name without the hyphen and the number that the server
 * appended.
 */
export function elementOf(name: string): string {
  const [requested = name] = requestedNames(name);
  return requested.replace(/-$/, "");
}

const idle: ConsumerDecision = rest({ phase: "idle" });

/** One client of a queue. */
export function consumerDecisions({ queue, done }: QueueZnodes, delivery: Delivery): ConsumerDecisions {
  const list: ConsumerDecision = send(
    { phase: "listing" },
    { op: "getChildren", path: queue, watch: false, sync: false },
  );
  return {
    path: queue,
    phases: ["idle", "putting", "listing", "deleting", "processing", "moving"],
    allCommands: ["put", "take", "processed"],
    start: { phase: "idle" },
    commands({ phase }) {
      if (phase === "idle") return ["put", "take"];
      return phase === "processing" ? ["processed"] : [];
    },
    decide(state, event) {
      // The client never repeats an unanswered request, although it cannot know whether that took effect. So
      // an element may be lost or taken again. An expiry acts like a crash: the client drops its element.
      if (event.type === "expired") return idle;
      // Processing needs no connection, so it continues.
      if (event.type === "disconnected") return state.phase === "processing" ? rest(state) : idle;
      switch (state.phase) {
        case "idle":
          if (event.type !== "command") break;
          if (event.command === "take") return list;
          return enqueue(queue, event.tag);
        case "putting":
          return idle;
        case "listing": {
          if (event.type !== "response") break;
          const [first] = event.response.error === null ? inSequence(event.response.children) : [];
          return first === undefined ? idle : take({ queue, done }, delivery, first);
        }
        case "processing":
          if (event.type !== "command") break;
          return delivery === "at-least-once"
            ? send({ phase: "deleting", element: state.element }, removal(queue, state.element))
            : idle;
        case "deleting":
          if (event.type !== "response") break;
          // The element was processed before this delete.
          if (delivery === "at-least-once") return idle;
          // Another client was faster and got the element.
          if (event.response.error !== null) return idle;
          return rest({ phase: "processing", element: state.element });
        case "moving":
          return event.type === "response" ? idle : rest(state);
      }
      return rest(state);
    },
  };
}

function enqueue(queue: string, tag: string): ConsumerDecision {
  const path = childPath(queue, `${tag}-`);
  return send({ phase: "putting" }, { op: "create", path, data: "", ephemeral: false, sequential: true });
}

function take({ queue, done }: QueueZnodes, delivery: Delivery, element: string): ConsumerDecision {
  if (delivery === "at-least-once") return rest({ phase: "processing", element });
  if (delivery === "at-most-once") return send({ phase: "deleting", element }, removal(queue, element));
  const record = {
    op: "create",
    path: childPath(done, element),
    data: "",
    ephemeral: false,
    sequential: false,
  } as const;
  // If another client has taken the element, the delete fails, and the multi then records nothing.
  return send({ phase: "moving", element }, { op: "multi", operations: [removal(queue, element), record] });
}

function removal(queue: string, element: string): RecipeRequest & { readonly op: "delete" } {
  return { op: "delete", path: childPath(queue, element), version: -1 };
}
