import type { Event } from "../../../model/index.ts";
import { claimDraft, clientProcess, clientSessionDraft } from "../../../model/recipes/index.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { type ImpliedTenure, findOverlap, impliedTenures } from "./tenures.ts";
import { type ElectionOptions, type SeenCandidacy, traceOwnership } from "./ownership.ts";

/*
 * Reports draw a lock or an election from the waits and claims of its clients. Captured traffic has no such
 * events, so this file derives them.
 */

/**
 * The history with the sessions, waits and claims that its traffic implies (model/recipes/claims.ts), for
 * pictures. An added event follows the one from which it derives and has its index, so the indexes in
 * findings stay valid.
 */
export function withImpliedClaims(events: readonly Event[], options: ElectionOptions): readonly Event[] {
  const history = readEvents(events);
  const { candidacies } = traceOwnership(history, options);
  const clients = numberClients(candidacies);
  const tenures = impliedTenures(history, candidacies, options);

  const added = [...clients].map(([session, { number, firstEvent }]) =>
    eventAt(firstEvent, clientSessionDraft(number, "session", session)),
  );
  for (const candidacy of candidacies) added.push(...waitOf(candidacy, clients));
  for (const [index, tenure] of tenures.entries()) {
    const { number } = clients.get(tenure.session)!;
    added.push(eventAt(tenure.begin, claimDraft(number, { znode: tenure.znode })));
    const end = endOfClaim(tenure, tenures[index + 1], history, options);
    if (end !== undefined) added.push(eventAt(end, claimDraft(number, undefined)));
  }
  // The sort is stable, so the events with one index keep this order.
  return [...events, ...added].sort((a, b) => a.index - b.index);
}

interface ImpliedClient {
  readonly number: number;
  /** The request that first shows one of its znodes. */
  readonly firstEvent: Event;
}

/** Each session with a candidacy becomes a client. The key is the session. */
function numberClients(candidacies: readonly SeenCandidacy[]): ReadonlyMap<string, ImpliedClient> {
  const clients = new Map<string, ImpliedClient>();
  for (const { sessions, firstSighting } of candidacies) {
    for (const session of sessions) {
      if (clients.has(session)) continue;
      clients.set(session, { number: clients.size, firstEvent: firstSighting.invocation.read() });
    }
  }
  return clients;
}

/**
 * A client waits from the first sight of its znode until its first grant. Without a grant, the wait ends with
 * an unknown outcome at the last sight. There is no wait if another session saw the znode first.
 */
function waitOf(
  { sessions, firstSighting, lastSighting, grants }: SeenCandidacy,
  clients: ReadonlyMap<string, ImpliedClient>,
): readonly Event[] {
  if (!sessions.has(firstSighting.session)) return [];
  const { number } = clients.get(firstSighting.session)!;
  const wait = { process: clientProcess(number), f: "lead", value: null };
  const begin = eventAt(firstSighting.invocation.read(), { ...wait, type: "invoke" });
  const [grant] = grants;
  if (grant === undefined) return [begin, eventAt(lastSighting.reply.read(), { ...wait, type: "info" })];
  return [begin, eventAt(grant.reply.read(), { ...wait, type: "ok" })];
}

function eventAt({ index, time }: Event, draft: ReturnType<typeof claimDraft>): Event {
  return { ...draft, index, time };
}

/** The traffic may lack the end of a tenure. So the next one ends it, unless an overlap is proven. */
function endOfClaim(
  tenure: ImpliedTenure,
  next: ImpliedTenure | undefined,
  history: ZookeeperHistory,
  options: ElectionOptions,
): Event | undefined {
  const { begin, end } = tenure;
  if (next === undefined) return end;
  const endsBeforeNext = end !== undefined && end.index <= next.begin.index;
  if (endsBeforeNext || findOverlap(tenure, next, history, options) !== undefined) return end;
  return history.events.at(Math.max(begin.index, next.begin.index));
}
