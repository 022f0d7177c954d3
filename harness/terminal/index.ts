export {
  formatDuration,
  integerBetween,
  oneOf,
  optionWithDefault,
  parseDurationMs,
  parseSeed,
  parseSizeBytes,
  print,
  printJson,
  quoted,
  resultsOption,
} from "./command-line.ts";
export { exitCodeOf, exitCodes } from "./exit-codes.ts";
export { supervisedVariable, withInterruption } from "./interruption.ts";
export { type KnownDefects, counted, knownDefectsOption } from "./known-defects.ts";
export { ownCommand } from "./own-command.ts";
export { duration } from "./progress.ts";
export { verdictMarks } from "./verdicts.ts";
export { version } from "./version.ts";
