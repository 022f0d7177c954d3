import { setTimeout as sleep } from "node:timers/promises";
import {
  type GivenServer,
  type SavedStatus,
  hasRole,
  loggingOf,
  mergeStatuses,
  newestCommitted,
  parseSavedStatus,
} from "../../../checkers/index.ts";
import { type Endpoint, type FourLetterReply, askServer } from "../../../clusters/index.ts";
import { InputError, type Zxid } from "../../../model/index.ts";
import { parseServers, readCredentials } from "../../run/connected.ts";
import { askAdminServer } from "./admin-server.ts";

/** With a hanging server, the whole command still takes under two seconds. */
export const timeoutDefaultMs = 1500;

/** Between two questions to a server that lags. */
const pauseMs = 100;

/** These only read. An admin server knows the same names, but shows the members only for `voting_view`. */
type Word = "srvr" | "mntr" | "conf" | "voting_view";

export interface ConnectFlags {
  readonly credentials?: string | undefined;
  readonly timeout?: number | undefined;
}

/**
 * Asks all servers at once for their status. An address is HOST:PORT for the four-letter words, or the URL of an
 * admin server. Throws InputError for an invalid address or file of credentials.
 */
export async function askServers(
  addresses: string,
  { credentials, timeout: timeoutMs = timeoutDefaultMs }: ConnectFlags,
): Promise<readonly GivenServer[]> {
  const { tls } = credentials === undefined ? {} : readCredentials(credentials);
  const names = addresses.split(",").map((address) => address.trim());
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined)
    throw new InputError(`--connect: ${twice} is given twice`, "name each server once");
  const askers = names.map((name) => askerOf(name, tls, timeoutMs));

  // The first round waits for the servers that hang, so that the answers of the second are all fresh.
  const first = await Promise.all(askers.map(async (ask) => statusOf([await ask("srvr")])));
  const committed = newestCommitted(first);
  return Promise.all(
    askers.map(async (ask, at) => ({
      name: names[at]!,
      status: first[at]!.isSilent ? first[at] : await statusAfter(committed, ask, timeoutMs),
    })),
  );
}

/**
 * Waits until the server has applied `committed`, which shows that it hears from its leader, and until it writes
 * to its log. A leader whose disk hangs goes on committing for as long as its followers alone are a quorum.
 */
async function statusAfter(committed: Zxid | undefined, ask: Ask, timeoutMs: number): Promise<SavedStatus> {
  const words = ["srvr", "mntr", "conf", "voting_view"] as const;
  const untilMs = performance.now() + timeoutMs;
  let first: SavedStatus | undefined;
  for (;;) {
    const status = statusOf(await Promise.all(words.map(ask)));
    first ??= status;
    const lags = committed !== undefined && (status.zxid ?? Infinity) < committed;
    const isLogStuck = status.role !== "observer" && hasNotLogged(first, status);
    if (!hasRole(status) || !(lags || isLogStuck)) return status;
    if (performance.now() >= untilMs) return { ...status, lacks: lags ? committed : undefined, isLogStuck };
    await sleep(pauseMs);
  }
}

function hasNotLogged(earlier: SavedStatus, later: SavedStatus): boolean {
  const [before, after] = [loggingOf(earlier), loggingOf(later)];
  return before !== undefined && before.queued > before.flushed && after?.flushed === before.flushed;
}

type Ask = (word: Word) => Promise<FourLetterReply>;

function askerOf(address: string, tls: Endpoint["tls"], timeoutMs: number): Ask {
  const [, scheme, authority = address, path = ""] = /^(https?):\/\/([^/]*)(\/[!-~]*)?$/.exec(address) ?? [];
  const { host, port } = parseServers(authority)[0]!;
  if (scheme === undefined)
    return async (word) =>
      word === "voting_view"
        ? { answered: false, reason: "it is no four-letter word" }
        : askServer(word, { host, port, tls, timeoutMs });
  const base = path.replace(/\/$/, "") || "/commands";
  const keys = scheme === "https" ? (tls ?? {}) : undefined;
  return (word) => askAdminServer(base, word, { host, port, tls: keys, timeoutMs });
}

/** A server that is going down can answer one word, and not the next. `srvr` is the first, and decides. */
function statusOf(replies: readonly FourLetterReply[]): SavedStatus {
  const statuses = replies.map((reply) => (reply.answered ? parseSavedStatus(reply.text) : undefined));
  if (statuses[0] !== undefined) return mergeStatuses(statuses.filter((status) => status !== undefined));
  const [first] = replies;
  return {
    isSilent: true,
    failure: first!.answered ? "its response is not one of ZooKeeper" : first!.reason,
  };
}
