import { levelByWords } from "../heads/index.ts";
import { namesServerClass } from "./classes.ts";
import type { ParsedEntry } from "./parse-entry.ts";
import { shortened } from "./quotes.ts";

/** A line that came after all of the server's own. */
export interface OtherOutput {
  readonly quote: string;
  readonly timeMs: number | undefined;
  /** True if its level or its words suggest a failure. */
  readonly isError: boolean;
  /** True if the server's logger cannot have written it. */
  readonly isForeign: boolean;
}

/** A frame without its exception says nothing, and each collection of garbage is an "Allocation Failure". */
const noise = /^\W*$|^\s*(at \S+\(|\.\.\. \d)|\bGC\b|\[gc\b/;

/**
 * In a container, the start script, the shell and the JVM write to the server's log. If a start fails, the reason
 * is often the last thing that one of them has said. `before` is the result for the previous entry.
 */
export function lastOutputAfter(
  before: OtherOutput | undefined,
  entry: ParsedEntry,
): OtherOutput | undefined {
  const { writer, level, says, message, quote, timeMs, exceptions, warnings } = entry;
  // Without an exception, such a line says that the server has ended, and not why.
  if (says.fails ?? says.stops ?? says.jvmDies ?? says.jvmKillsItself)
    return exceptions.length > 0 ? undefined : before;
  if (writer === "server" || (writer === undefined && namesServerClass(quote))) return undefined;
  // A warning that may be the server's own is a candidate anyway.
  if (writer === undefined && warnings.length > 0) return before;
  if (noise.test(message.quote) || message.userPattern?.verdict === "holds") return before;

  const isError = level === "ERROR" || level === "FATAL" || levelByWords(message.quote) === "WARN";
  if (!isError && (before?.isError === true || level === "INFO")) return before;
  const text = shortened(message.quote).replaceAll(/\p{Cc}/gu, "?");
  return { quote: text, timeMs, isError, isForeign: writer === "other" };
}
