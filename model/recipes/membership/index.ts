export {
  memberDecisions,
  memberListDecisions,
  type MemberCommand,
  type MemberListState,
  type MemberState,
} from "./decisions.ts";
export { membershipModel } from "./model.ts";
export * as membershipMistakes from "./mistakes.ts";
