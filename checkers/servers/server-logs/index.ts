export { analyzeServerLogs } from "./check.ts";
export {
  type Cause,
  type LogPattern,
  type LoggedRefusal,
  knownMessages,
  namesClientClass,
  namesServerClass,
  outlineOf,
  preventsStart,
  warningKinds,
} from "./lines/index.ts";
export {
  readServerLines,
  readServerLog,
  type ReadServerLog,
  type ServerLogOptions,
} from "./read-server-log.ts";
export {
  type EntryHead,
  HeadReader,
  type HeadedLine,
  guessHead,
  hasLandmark,
  unwrap,
} from "./heads/index.ts";
export { exceptionsWithRecords } from "./known-exceptions.ts";
export { logClock } from "./log-clock.ts";
export { type ServerEvent, type ServerEventKind, type ZxidRange, describeDetails } from "./server-events.ts";
export { type WarningGroup, isUnusual } from "./warning-groups.ts";
export { type Incarnation, type LoggedState, type Term, stateOf } from "./incarnations.ts";
export type { Contact } from "./contacts.ts";
export { lagMsMax, refusalsByChanceMax } from "./lasting-refusal.ts";
export type { Setback } from "./setbacks.ts";
export { type Complaint, recurrenceMsMax } from "./complaint-table.ts";
