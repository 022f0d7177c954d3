import { type ClientState, type Ensemble, diskOf, meet } from "./ensemble.ts";
import {
  type History,
  type Id,
  type Request,
  isOpen,
  longestPrefix,
  since,
  writesOfOpenSession,
} from "./history.ts";
import { send } from "./links.ts";
import type { Fact, RequestClass, Role } from "./situation.ts";

/* Each server has one client. It keeps its session from term to term, and never moves to another server. */

function update({ members }: Ensemble, id: Id, change: Partial<ClientState>): void {
  members[id]!.client = { ...members[id]!.client, ...change };
}

export function roleOf({ members, setup }: Ensemble): Role {
  const { link } = members[setup.tested]!;
  if (link === null) return { kind: "leads" };
  return { kind: link.isObserver ? "observes" : "follows" };
}

/** The client sends a request. A learner forwards it, and a leader must handle it. */
export async function request(
  ensemble: Ensemble,
  at: Id,
  kind: Request["kind"],
  voters?: readonly Id[],
): Promise<Request> {
  const { client, link } = ensemble.members[at]!;
  const number = ++ensemble.requests;
  const session = kind === "createSession" ? number : client.session!;
  const sent: Request = { number, kind, at, session, ...(voters && { voters }) };
  // A client that sends either has given up its session.
  const keepsSession = kind !== "createSession" && kind !== "closeSession";
  update(ensemble, at, { pending: [...client.pending, sent], ...(!keepsSession && { session: null }) });
  await ensemble.server.request(sent);
  if (link !== null) await send(ensemble, link, at, { type: "REQUEST", zxid: -1, request: sent });
  return sent;
}

/** The oldest pending request gets its response. */
export async function respond(ensemble: Ensemble, at: Id): Promise<void> {
  const { client, applied } = ensemble.members[at]!;
  const [answered, ...pending] = client.pending as readonly [Request, ...Request[]];
  update(ensemble, at, { pending });
  await ensemble.server.respond(answered, applied!);
  if (answered.kind === "createSession" && client.state === "away")
    update(ensemble, at, { session: answered.session, state: "connected" });
  if (answered.kind === "closeSession") update(ensemble, at, { state: "away" });
  if (at === ensemble.setup.tested)
    meet(ensemble, roleOf(ensemble), { kind: "answered", request: classOf(answered) });
}

export function classOf({ kind }: Request): RequestClass {
  return kind === "createSession" || kind === "closeSession" || kind === "sync" ? kind : "write";
}

/** A server applies what is committed, and answers its client. */
export async function apply(ensemble: Ensemble, id: Id, committed: History): Promise<void> {
  const { server, tested, setup, members } = ensemble;
  const member = members[id]!;
  const news = since(member.applied!, committed);
  if (id === setup.tested && news.length > 0) {
    if (tested.gate === "apply") return server.reach({ at: "gate", gate: "apply" });
    await server.reach({ at: "applied", history: committed });
  }
  for (const history of news) {
    const write = history.write!;
    member.applied = history;
    if (write === member.client.pending[0]) await respond(ensemble, id);
    if (id === setup.tested) meet(ensemble, roleOf(ensemble), effectOf(history));
  }
}

/** What the last transaction does. Some writes need the one znode that `create` makes and `delete` removes. */
function effectOf({ write, previous }: History): Fact {
  const { kind, session } = write!;
  if (kind === "closeSession" || kind === "expiry") {
    const hasEphemerals = writesOfOpenSession(previous!, session).some((each) => each.kind === "ephemeral");
    return { kind: "session-ends", hasEphemerals, by: kind };
  }
  if (!["create", "delete", "setData", "setACL"].includes(kind)) return { kind: "applies", write: kind };
  const last = longestPrefix(previous!, (each) => ["create", "delete"].includes(each.write!.kind));
  return { kind: "applies", write: kind, exists: last.write?.kind === "create" };
}

/** A server has begun to serve, and its client comes back. A learner asks the leader whether the session lives. */
export async function resume(ensemble: Ensemble, id: Id): Promise<void> {
  const { server, setup, tested, members } = ensemble;
  const member = members[id]!;
  const { session } = member.client;
  const lastZxid = Math.max(member.applied!.zxid, member.epochStart);
  // A server refuses a client that has seen more. It can have lost the start of an epoch in a restart.
  if (session === null || (id === setup.tested && lastZxid < tested.seen)) return;
  update(ensemble, id, { state: "connecting" });
  await server.resume(id, session);
  if (member.link === null) await resumed(ensemble, id, isOpen(diskOf(ensemble, id).history, session));
  else await send(ensemble, member.link, id, { type: "REVALIDATE", zxid: -1, session });
}

export async function resumed(ensemble: Ensemble, id: Id, isValid: boolean): Promise<void> {
  await ensemble.server.resume(id, ensemble.members[id]!.client.session!, isValid);
  update(ensemble, id, isValid ? { state: "connected" } : { state: "away", session: null });
  if (id === ensemble.setup.tested)
    meet(ensemble, roleOf(ensemble), { kind: "client-returns", isOpen: isValid });
}

/** A server stops serving. Its client's pending requests may or may not take effect. */
export async function stopServing(ensemble: Ensemble, id: Id, isAlive: boolean): Promise<void> {
  const member = ensemble.members[id]!;
  const { state, pending } = member.client;
  member.applied = null;
  if (id === ensemble.setup.tested) ensemble.tested.shown = null;
  update(ensemble, id, { state: "away", pending: [] });
  if (state !== "away" || pending.length > 0) await ensemble.server.disconnect(id, isAlive);
}

/** The tested server's client reads, if there is something new and no request is in the way. */
export async function read(ensemble: Ensemble): Promise<boolean> {
  const { server, setup, tested, members } = ensemble;
  const { applied, client } = members[setup.tested]!;
  const isFree = client.state === "connected" && client.pending.length === 0 && tested.gate !== "apply";
  if (applied === null || !isFree || tested.shown === applied) return false;
  const expected = Math.max(applied.zxid, members[setup.tested]!.epochStart);
  tested.seen = await server.read(ensemble.histories.get(tested.seen)!, applied, expected);
  tested.shown = applied;
  return true;
}
