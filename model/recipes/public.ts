/**
 * `zabcheck/model/recipes`: write a variant of a recipe. The package has the sources of their decisions in
 * model/recipes.
 */

export type { BarrierVariant, ParticipantState } from "./barrier/decisions.ts";
export type { ConfigurationVariant, ReaderState, WriterState } from "./configuration/decisions.ts";
export {
  outOfElection,
  type CandidateDecision,
  type CandidateDecisions,
  type CandidateState,
  type ElectionVariant,
} from "./leader-election/decisions.ts";
export { modeOf, recipeBlockers, type LockState, type LockVariant } from "./lock/decisions.ts";
export type { MemberListState, MembershipVariant, MemberState } from "./membership/decisions.ts";
export type { ConsumerState, QueueVariant } from "./queue/decisions.ts";
export type { TakerState, UniqueIdsVariant } from "./unique-ids/decisions.ts";

export { inSequence, rest, send, type Decision, type RecipeEvent } from "./decisions.ts";
export type { ServiceState } from "./service/service.ts";
export type { RecipeRequest, RecipeResponse } from "./service/requests.ts";
export { childPath, nodeName } from "../sequential/index.ts";
export type { Variants } from "../specification/index.ts";
