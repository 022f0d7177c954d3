import { childPath } from "../../sequential/index.ts";
import type { Variants } from "../../specification/index.ts";
import { inSequence, rest, send } from "../decisions.ts";
import type { QueueVariant } from "./decisions.ts";

/** The consumer takes an arbitrary element from the list, and ignores the result of the delete. */
const takesAny: NonNullable<QueueVariant["decide"]> = (state, event, { path }) => {
  if (event.type !== "response") return;
  if (state.phase === "deleting") return rest({ phase: "processing", element: state.element });
  if (state.phase !== "listing" || event.response.error !== null) return;
  const last = inSequence(event.response.children).at(-1);
  return last === undefined
    ? rest({ phase: "idle" })
    : send({ phase: "deleting", element: last }, { op: "delete", path: childPath(path, last), version: -1 });
};

export const variants: Variants<QueueVariant> = {
  "at-least-once": {
    summary:
      "a consumer processes an element and then deletes it: none is lost, but one may be processed twice",
    holds: true,
    delivery: "at-least-once",
  },
  multi: {
    summary:
      "a consumer removes an element and records it as done in one transaction: each is processed exactly once",
    holds: true,
    delivery: "multi",
  },
  careless: {
    summary:
      "a consumer processes an element without checking that its delete succeeded, so two may process the same one",
    holds: false,
    property: "NothingTwice",
    source: "queues over an unordered list of children, deleted without a check",
    parameters: { clients: 2, "sessions-expire": 0, "connection-losses": 0, puts: 1 },
    guarantees: ["NothingTwice"],
    decide: takesAny,
  },
  "last-first": {
    summary: "a consumer does not sort the list of elements, so it may take a newer one before an older one",
    holds: false,
    property: "FirstInFirstOut",
    source: "getChildren guarantees no order",
    parameters: { clients: 1, "sessions-expire": 0, "connection-losses": 0, puts: 2 },
    guarantees: ["FirstInFirstOut"],
    decide: takesAny,
  },
  "exactly-once-by-deletion": {
    summary:
      "a consumer deletes an element before processing it, so a crash or a lost reply loses the element",
    holds: false,
    property: "NothingLost",
    source: "ZooKeeper Recipes and Solutions, Queues, read as exactly once",
    parameters: { clients: 1, "sessions-expire": 1, "connection-losses": 0, puts: 1 },
    guarantees: ["NothingTwice", "NothingLost"],
  },
  "exactly-once-by-processing": {
    summary: "a consumer processes an element before deleting it, so after a crash it is processed again",
    holds: false,
    property: "NothingTwice",
    source: "ZooKeeper Recipes and Solutions, Queues, read as exactly once",
    parameters: { clients: 1, "sessions-expire": 1, "connection-losses": 0, puts: 1 },
    delivery: "at-least-once",
    guarantees: ["NothingTwice", "NothingLost"],
  },
  "ephemeral-elements": {
    summary: "elements are ephemeral znodes, so they end with the session of their producer",
    holds: false,
    property: "ElementsOutliveSessions",
    source: "the create of a lock, copied for a queue",
    parameters: { clients: 1, "sessions-expire": 1, "connection-losses": 0, puts: 1 },
    decide(state, event, recipe) {
      const { state: next, request } = recipe.decide(state, event);
      if (request?.op === "create") return send(next, { ...request, ephemeral: true });
    },
  },
};
