import type { Event } from "../../model/index.ts";
import { claimDraft, clientProcess, clientSessionDraft } from "../../model/recipes/index.ts";
import { readEvents } from "../zookeeper/history/read-events.ts";
import type { ZookeeperHistory } from "../zookeeper/history/zookeeper-history.ts";
import { findOverlap } from "./overlaps.ts";
import { type ElectionOptions, traceOwnership } from "./ownership.ts";
import { type ImpliedTenure, impliedTenures } from "./tenures.ts";

/**
 * The history with the sessions, waits and claims that its traffic implies (model/recipes/claims.ts), for
 * pictures. An added event follows the one from which it derives and has its index, so the indexes in
 * findings stay valid.
 */
export function withImpliedClaims(events: readonly Event[], options: ElectionOptions): readonly Event[] {
  const history = readEvents(events);
  const { candidacies } = traceOwnership(history, options);
  const clients = new Map<string, number>();
  const added: Event[] = [];
  const add = ({ index, time }: Event, draft: ReturnType<typeof claimDraft>): void =>
    void added.push({ ...draft, index, time });

  // Each session becomes a client.
  for (const { sessions, firstSighting } of candidacies) {
    for (const session of sessions) {
      if (clients.has(session)) continue;
      add(firstSighting.invocation.read(), clientSessionDraft(clients.size, "session", session));
      clients.set(session, clients.size);
    }
  }

  // A client waits from the first sight of its znode until a response tells it that it is the owner (a
  // grant).
  for (const { sessions, firstSighting, lastSighting, grants } of candidacies) {
    if (!sessions.has(firstSighting.session)) continue;
    const wait = { process: clientProcess(clients.get(firstSighting.session)!), f: "lead", value: null };
    add(firstSighting.invocation.read(), { ...wait, type: "invoke" });
    add((grants[0] ?? lastSighting).reply.read(), { ...wait, type: grants.length > 0 ? "ok" : "info" });
  }

  // Each time for which a session acts as the owner (a tenure) becomes a claim.
  const tenures = impliedTenures(history, candidacies, options);
  for (const [index, tenure] of tenures.entries()) {
    const client = clients.get(tenure.session)!;
    add(tenure.begin, claimDraft(client, { znode: tenure.znode }));
    const end = endOfClaim(tenure, tenures[index + 1], history, options);
    if (end !== undefined) add(end, claimDraft(client, noClaim));
  }
  return [...events, ...added].sort((a, b) => a.index - b.index);
}

const noClaim = undefined;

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
