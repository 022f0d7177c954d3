export {
  memberDecisions,
  memberListDecisions,
  type MemberCommand,
  type MemberListState,
  type MembershipVariant,
  type MemberState,
} from "./decisions.ts";
export { membershipModel } from "./model.ts";
