export { type Cause, routineCauses } from "./cause-table.ts";
export { namesClientClass, namesServerClass } from "./classes.ts";
export { embeddedNoteIn } from "./embedded-notes.ts";
export type { LoggedRefusal } from "./event-table.ts";
export type { Said } from "./events.ts";
export { LogEntries } from "./log-entries.ts";
export { type OtherOutput, lastOutputAfter } from "./other-output.ts";
export {
  type ParsedEntry,
  type ParsedException,
  entryParser,
  isMisread,
  isStart,
  outlineOf,
} from "./parse-entry.ts";
export { shortened, withoutNumbers } from "./quotes.ts";
export { type LogPattern, preventsStart } from "./signatures.ts";
export type { Statement } from "./statement.ts";
export { type Warning, warningKinds } from "./warnings.ts";
export { knownMessages } from "./known-messages.ts";
