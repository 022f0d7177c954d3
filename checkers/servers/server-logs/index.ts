export { analyzeServerLogs } from "./check.ts";
export type { Cause } from "./ordinary.ts";
export { type LogPattern, preventsStart } from "./signatures.ts";
export {
  readServerLines,
  readServerLog,
  type ReadServerLog,
  type ServerLogOptions,
} from "./read-server-log.ts";
export { logClock } from "./log-clock.ts";
export { type ServerEvent, type ServerEventKind, type ZxidRange, describeDetails } from "./server-events.ts";
export { parseEntryHead, unwrap } from "./layouts.ts";
export { type WarningGroup, isUnusual, warningKinds } from "./warning-groups.ts";
export {
  type Incarnation,
  type LoggedState,
  type Term,
  isStartOfServer,
  myidIn,
  stateOf,
} from "./incarnations.ts";
export type { Contact } from "./contacts.ts";
