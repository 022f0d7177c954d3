import type { Json } from "../../../model/index.ts";

/**
 * An operation as Jepsen prints it: process, type, function, value, and perhaps an error. In `history.txt` it
 * has no prefix. In a log, the prefix names a Jepsen logger: `jepsen.util` until March 2026, `jepsen.print`
 * since then. Its four groups are the process, the type, the function and the rest:
 *
 *     3  :ok  :cas  [1 2]
 *     INFO  jepsen.util - 3  :fail  :read  nil  :timed-out
 */
export const operation: RegExp =
  /(?:^[\s>]*|\bjepsen\.[\w.$-]+(?:\s+-|:)?\s+(?=[\d:]))(:?[\w.-]+)\s+:(invoke|ok|fail|info)\s+:?(\[(?:[^[\]]|\[[^[\]]*\])*\]|[^\s,{}]+)(?:\s+(.*))?$/;
/** A client's number and two columns, of which one is a type or a keyword. Skipping it could hide a violation. */
export const damagedOperation: RegExp =
  /(?:^|\bjepsen\.(?:util|print)(?:\s+-|:)?\s+)\d+\s+(?::?\w+\s+:|(?:invoke|ok|fail|info)\s+)\w/;
/** Knossos's older files have each operation in brackets: `[0 :invoke :read nil]`. */
export const bracketedLine: RegExp = /^\s*\[\s*(:?[\w.-]+\s+:(?:invoke|ok|fail|info)\s.*)\]\s*$/;
/** A log with one JSON object on each line, which Jepsen writes on demand. */
export const jsonLine: RegExp = /^\{\s*"(?:@timestamp|message)"/;

/** Whether one of these lines shows an operation, or belongs to a log in which one may follow. */
export function isJepsenLog(beginning: string): boolean {
  const isLogLine = /^(?:INFO|WARN|ERROR)\s|\t(?:INFO|WARN|ERROR)\t\[|\bjepsen\.[\w.]+(?:\s+-|:)?\s/;
  return beginning
    .split(/\r?\n/)
    .some((line) => [operation, bracketedLine, isLogLine, jsonLine].some((form) => form.test(line)));
}

/** "zk start-partition" for the function `[:zk :start-partition]`, which is given parsed or as one text. */
export function nameOfVector(parts: readonly Json[]): string | undefined {
  return JSON.stringify(parts)
    .match(/[^\s:,"\\[\]]+/g)
    ?.join(" ");
}
