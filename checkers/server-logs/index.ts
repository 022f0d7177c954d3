export { judgeServerLogs, type JudgedServerLogs } from "./check.ts";
export { type Cause } from "./ordinary.ts";
export type { LogPattern } from "./patterns.ts";
export {
  readServerLines,
  readServerLog,
  type ReadServerLog,
  type ServerLogOptions,
} from "./read-server-log.ts";
export { shownOnDisks } from "./suspect-ranges.ts";
export type { ServerEvent, ServerEventKind } from "./server-events.ts";

export { headOf, unwrap } from "./layouts.ts";
