import { type LoggedException, briefRootCause, rootCause, withoutPackages } from "./log-entries.ts";
import type { Statement } from "./statement.ts";
import { shortened, withoutNumbers } from "./quotes.ts";
import { connectionTable, meaningTable, quorumCode, vagueMessage } from "./warning-table.ts";

/**
 * The kinds of warnings, ordered by how much they say about an outage, the least first. Even a rolling
 * restart causes the first three: a `notice` explains nothing, and the next two only say that the other side
 * was away. A warning that matches no pattern is `unusual`.
 */
export const warningKinds = ["notice", "disconnected", "unreachable", "timeout", "unusual"] as const;

/** An exception, or a warning or an error without one, as an operator sees it. */
export interface Warning {
  /** Equal for warnings that differ only in numbers, addresses and paths. */
  readonly template: string;
  readonly quote: string;
  readonly kind: (typeof warningKinds)[number];
  readonly hasException: boolean;
  /** True if it comes from the code that connects the servers with each other. */
  readonly isOfQuorum: boolean;
  /** True if a signature or a user's pattern gives it a verdict in `analyzeServerLogs`. */
  readonly isChecked: boolean;
}

interface Thrown {
  readonly exception: LoggedException;
  readonly statement: Statement;
}

/**
 * `line` is the entry's first line. Java prints an uncaught exception below whichever line was logged last.
 * If that line is not a warning, it is taken to be unrelated, and `isRelated` is false.
 */
export function warningOf(line: string, message: Statement, isRelated: boolean, thrown?: Thrown): Warning {
  const text = isRelated ? message.quote : "";
  const kind = kindOf(message, thrown);
  const isChecked = [
    message.userPattern,
    isRelated ? message.signature : undefined,
    thrown?.statement.userPattern,
    thrown?.statement.signature,
  ].some((match) => match !== undefined);
  const root = thrown === undefined ? "" : rootCause(thrown.exception);
  return {
    template: [kind, isChecked, templateOf(text), templateOf(root)].join(" "),
    quote: shortened(quoteOf(text, thrown)).replaceAll(/\p{Cc}/gu, "?"),
    kind,
    hasException: thrown !== undefined,
    isOfQuorum: quorumCode.test(line + (thrown?.statement.quote ?? "")),
    isChecked,
  };
}

/** An exception decides, if there is one. Unlike its `cause`, this assumes that nobody has injected a fault. */
function kindOf(message: Statement, thrown: Thrown | undefined): Warning["kind"] {
  if (thrown === undefined && message.occasions.includes("notice")) return "notice";
  const root = thrown === undefined ? message.quote : rootCause(thrown.exception);
  const cause = thrown?.statement.cause;
  const connection = connectionTable.keyOf(root);
  if (connection === "timeout" || connection === "unreachable") return connection;
  // A truncated file also throws an EOFException, but that is no lost connection.
  if (connection === "disconnected" && cause !== "damaged files") return connection;
  // It has a name of its own, and none of them keeps a server from serving.
  if (thrown?.statement.knownException !== undefined) return "notice";
  const isRoutine = cause === "shutdown" || cause === "purges" || connection === "ended";
  return isRoutine ? "notice" : "unusual";
}

/** The root exception first, because the end of a long quote is cut; then what the server was doing. */
function quoteOf(message: string, thrown: Thrown | undefined): string {
  const meaning = meaningTable.keyOf(thrown === undefined ? message : `${thrown.statement.quote} ${message}`);
  const root = thrown === undefined ? message : briefRootCause(thrown.exception);
  if (meaning !== undefined) return `${meaning} (${root})`;
  if (thrown === undefined) return root;

  // The exception that wraps the root takes the place of a vague message.
  const { causes, firstLine, frames } = thrown.exception;
  const outer = causes.length === 0 ? "" : withoutPackages(firstLine);
  const context = vagueMessage.test(message) ? outer : message.trim();
  // Without a message, only its place says what has failed. The frames are those of the outermost exception.
  const isBare = causes.length === 0 && frames.length > 0 && !root.includes(": ");
  const what = isBare ? `${root} in ${frames[0]}` : root;
  return context === "" ? what : `${what} (${context})`;
}

function templateOf(text: string): string {
  return withoutNumbers(text).replaceAll(/\/\S*/g, "/");
}
