/* What an error message quotes from a server's log. */
import type { DockerServer } from "./docker-server.ts";

type Logged = Pick<DockerServer, "log">;

const logTail = { linesRead: 20, linesQuoted: 5, charsMax: 1000 };
const exceptionSearch = { linesRead: 400, charsMax: 500 };

/** The end of the log without stack frames, as one line for an error message. */
export async function lastLogLines(server: Logged): Promise<string> {
  const log = await server.log(logTail.linesRead).catch(() => "");
  const lines = log.split("\n").filter((line) => line.trim() !== "" && !/^\s+at /.test(line));
  return lines.slice(-logTail.linesQuoted).join(" | ").slice(-logTail.charsMax);
}

/**
 * Why the server does not start, in its own words: the root cause of its last exception, or else the end of
 * its log.
 */
export async function startFailure(server: Logged): Promise<string> {
  const lines = (await server.log(exceptionSearch.linesRead).catch(() => "")).split("\n");
  // Exceptions of connections are no reason: every server fails to reach the others while they start.
  const isReason = (line: string): boolean =>
    /^(Caused by: )?[\w.$]+(Exception|Error)\b/.test(line) &&
    !/\b(Connect|Socket|EOF|Interrupted)Exception\b/.test(line);
  const reason = lines
    .findLast(isReason)
    ?.replace(/^Caused by: /, "")
    .slice(0, exceptionSearch.charsMax);
  return reason === undefined ? `its log ends: ${await lastLogLines(server)}` : `it logged: ${reason}`;
}
