/**
 * `zabcheck/model`: write a model or a data type, and build or read histories. Only names that are listed
 * here are stable; modules use `index.ts`.
 */

// Models: state, actions, properties.
export { disabled, vacuous, type PropertyResult } from "./specification/returned.ts";
export {
  forAll,
  opaque,
  update,
  type Action,
  type Model,
  type ModelDefinition,
  type Now,
  type Parameters,
} from "./specification/model.ts";
export type { Adding, AddingTo, Additions } from "./specification/additions.ts";
export type { Fle } from "./fast-leader-election/state.ts";
export { receiveMessage, sendMessage } from "./fast-leader-election/added-messages.ts";
export { vocabulary } from "./specification/vocabulary.ts";
export {
  clients,
  each,
  nameOf,
  pairs,
  product,
  servers,
  table,
  type Client,
  type IdentitySet,
  type PerClient,
  type PerPair,
  type PerServer,
  type Server,
} from "./specification/identity.ts";
export { equal, setOf, type FiniteSet, type Value } from "./specification/value.ts";
export { measuring } from "./specification/measure.ts";
export { refinement } from "./specification/refinement.ts";
// Models that record what their clients see.
export { complete, invoke, type RecordedHistory } from "./specification/recorded-history.ts";
export { models } from "./registry.ts";

// Histories: the events of a run, and the file format.
export type { Event } from "./history/events.ts";
export type { Json } from "./json.ts";
export { HistoryBuilder } from "./history/builder.ts";
export { encodeEvent, encodeHeader } from "./history/encode.ts";
export { HistoryDecoder } from "./history/decode.ts";

// Data types to check a history against, and what one of your own must provide.
export type { Call, SequentialSpecification } from "./sequential/specification.ts";
export {
  appendList,
  casRegister,
  counter,
  fifoQueue,
  keyValue,
  mutex,
  ownedMutex,
  priorityQueue,
  readWriteLock,
  register,
  semaphore,
  setOfValues,
  stack,
  uniqueIds,
} from "./sequential/data-types/index.ts";

export { InputError, OperationError } from "./errors.ts";
