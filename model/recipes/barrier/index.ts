export {
  participantDecisions,
  type ParticipantCommand,
  type BarrierVariant,
  type ParticipantState,
} from "./decisions.ts";
export { doubleBarrierModel } from "./model.ts";
