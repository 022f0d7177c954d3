import type { Blame, ServerName } from "../../model/index.ts";

/** The check cannot tell which server is at fault. */
export const unknownBlame: Blame = { oneOf: [] };

/** A server as a history names it: undefined or "" if it is unknown. */
type RecordedServer = ServerName | undefined;

/** Each of these servers is at fault. Unknown ones are left out. */
export function blameAll(servers: readonly RecordedServer[]): Blame {
  const all = [...new Set(servers.filter(isKnown))].sort();
  return all.length === 0 ? unknownBlame : { all };
}

/** At least one of these servers is at fault. If one of them is unknown, it may be any server. */
export function blameOneOf(servers: readonly RecordedServer[]): Blame {
  if (!servers.every(isKnown)) return unknownBlame;
  const oneOf = [...new Set(servers)].sort();
  return oneOf.length === 1 ? { all: oneOf } : { oneOf };
}

/** A response to a request. */
export interface ServerResponse {
  readonly server: RecordedServer;
  readonly isWrite: boolean;
}

/**
 * The blame for a wrong response. The `otherResponses` contradict it, and a read among them may be the wrong
 * one instead. The leader decides the result of a write, and a history need not say who led.
 */
export function blameFor(wrongResponse: ServerResponse, ...otherResponses: readonly ServerResponse[]): Blame {
  if (wrongResponse.isWrite) return unknownBlame;
  return blameOneOf(
    [wrongResponse, ...otherResponses].filter(({ isWrite }) => !isWrite).map(({ server }) => server),
  );
}

function isKnown(server: RecordedServer): server is ServerName {
  return server !== undefined && server !== "";
}
