import {
  type Event,
  type Finding,
  fieldsOf,
  isSynced,
  type Json,
  type LoggedTransaction,
  type Operation,
  pairOperations,
  type Zxid,
  hexZxid,
  counterOf,
  refusalIn,
} from "../../model/index.ts";
import { describeFinding, type RuleReport } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import type { LoggedEnsemble } from "./ensemble.ts";
import { type CheckSummary, type LogCheck, logChecks, type LoggedRecord, referToRecord } from "./findings.ts";
import { classifyAbsence, reachedZxid, type ServerLog } from "./server-log.ts";
import type { RebuiltTree } from "./rebuilt-tree.ts";
import { findMissingEffects } from "./written-effects.ts";
import { names } from "../names-of.ts";

/*
 * Compares what clients were told with what the servers logged. Two things link a write to its record. A
 * successful response has the zxid. And each record has the session and the number of its request, which the
 * client calls xid and the log cxid. Only this second link can find a write that got no response.
 */

/**
 * The operations that are logged when they succeed, with the types that their transactions can have. A lone
 * check travels as a multi of one, which is logged as such.
 */
const bodyTypes: { readonly [f: string]: readonly string[] } = {
  create: ["create", "createContainer", "createTTL"],
  delete: ["delete"],
  setData: ["setData"],
  setACL: ["setACL"],
  multi: ["multi"],
  check: ["multi"],
  reconfig: ["reconfig"],
  closeSession: ["closeSession"],
};
const writes: ReadonlySet<string> = new Set(Object.keys(bodyTypes));

/** A write of the history with its transaction, if one was found. */
interface JoinedWrite {
  readonly operation: Operation;
  readonly zxid: Zxid | undefined;
  readonly entry: LoggedRecord | undefined;
}

type WriteViolation = RuleReport & {
  readonly zxid: Zxid;
  readonly operation: Operation;
  /** For a lost write: the servers that lack it. */
  readonly missingOn?: readonly ServerLog[];
};

/**
 * Joins a client history with the logs. An acknowledged write must be logged on a quorum, as the transaction
 * in its response. A failed write has no effect in any log. An unanswered write happened if and only if its
 * (session, cxid) is found. Throws InputError if the history breaks a rule of histories.
 */
export function analyzeHistory(
  history: Iterable<Event>,
  ensemble: LoggedEnsemble,
  trees: readonly RebuiltTree[],
): Verdict[] {
  const { servers } = ensemble;
  const requests = requestIndex(servers);
  const operations = pairOperations(history).filter(({ f }) => !isSynced(f) && writes.has(f));
  const joined = operations.map((operation) => join(operation, servers, requests));
  return [
    checkAcknowledged(joined, ensemble, trees),
    checkFailed(joined),
    resolveUnanswered(joined, servers),
  ];
}

/** Maps (session, cxid) to its records. There are several if a client gave two requests the same number. */
function requestIndex(servers: readonly ServerLog[]): ReadonlyMap<string, LoggedRecord[]> {
  const index = new Map<string, LoggedRecord[]>();
  for (const server of servers) {
    for (const entry of server.entries) {
      const { session, cxid } = entry.record.transaction.header;
      const key = requestKey(session, cxid);
      const known = index.get(key);
      if (known === undefined) index.set(key, [entry]);
      else if (!known.some((other) => other.record.content === entry.record.content)) known.push(entry);
    }
  }
  return index;
}

function requestKey(session: string, xid: number): string {
  return `${session}/${xid}`;
}

/** Finds the record of a write: by its zxid if it was acknowledged, and otherwise by its session and xid. */
function join(
  operation: Operation,
  servers: readonly ServerLog[],
  requests: ReadonlyMap<string, LoggedRecord[]>,
): JoinedWrite {
  const { completion } = operation;
  const byRequest = findByRequest(operation, requests);
  const zxid = completion?.type === "ok" ? completion.zxid : undefined;
  if (zxid === undefined || byRequest?.zxid === zxid)
    return { operation, zxid: byRequest?.zxid, entry: byRequest };

  // The record at the acknowledged zxid may be that of another request. `checkDurability` reports that.
  const holder = servers.find(({ byZxid }) => byZxid.has(zxid));
  return { operation, zxid, entry: holder?.byZxid.get(zxid) };
}

/** The record with the write's session and xid. Of several, the one with the response's zxid is preferred. */
function findByRequest(
  operation: Operation,
  requests: ReadonlyMap<string, LoggedRecord[]>,
): LoggedRecord | undefined {
  const { completion } = operation;
  const session = normalSession(completion?.session);
  if (session === undefined || completion?.xid === undefined) return undefined;
  const candidates = requests.get(requestKey(session, completion.xid)) ?? [];
  const matching = candidates.filter(({ record }) => matchesRequest(operation, record));
  return matching.find(({ zxid }) => zxid === completion.zxid) ?? matching[0];
}

/** Sessions are hex numbers; leading zeros and capitals are ignored. */
function normalSession(session: string | undefined): string | undefined {
  return session === undefined || !/^0x[0-9a-f]{1,16}$/i.test(session)
    ? session
    : `0x${BigInt(session).toString(16)}`;
}

/**
 * True if the record can be the operation's result: its kind, path and data match the request, or it is an
 * error.
 */
function matchesRequest(operation: Operation, record: LoggedTransaction): boolean {
  const { body } = record.transaction;
  if (body.type === "error") return true;
  if (bodyTypes[operation.f]?.includes(body.type) !== true) return false;
  const { path, mode, data } = fieldsOf(operation.invocation.value);
  if (typeof path !== "string" || !("path" in body) || operation.f === "reconfig") return true;
  const isSequential = typeof mode === "string" && mode.includes("sequential");
  const isSamePath = isSequential ? body.path.startsWith(path) : body.path === path;
  const canCompareData = data !== undefined && "data" in body && record.binary !== true;
  return isSamePath && (!canCompareData || body.data === data);
}

/** Readable in the log, or covered by a snapshot. */
function holdsZxid(server: ServerLog, zxid: Zxid): boolean {
  const covered = zxid <= (server.snapshots.at(-1)?.zxid ?? 0);
  return server.byZxid.has(zxid) || (covered && classifyAbsence(server, zxid) === "legal");
}

function checkAcknowledged(
  joined: readonly JoinedWrite[],
  ensemble: LoggedEnsemble,
  trees: readonly RebuiltTree[],
): Verdict {
  const { servers, voters, quorum } = ensemble;
  const broken: WriteViolation[] = [];
  const counts = { acknowledged: 0, logged: 0, inSnapshotsOnly: 0, withoutZxid: 0 };
  for (const { operation, zxid, entry } of joined) {
    if (operation.completion?.type !== "ok") continue;
    counts.acknowledged += 1;
    if (zxid === undefined) {
      counts.withoutZxid += 1;
      continue;
    }
    if (entry !== undefined) counts.logged += 1;
    else if (servers.some((server) => holdsZxid(server, zxid))) counts.inSnapshotsOnly += 1;
    const violation = checkDurability({ operation, zxid, entry }, ensemble, trees);
    if (violation !== undefined) broken.push(violation);
  }

  const total = counts.acknowledged;
  const detailIfHolds =
    `${total - counts.withoutZxid} of ${total} acknowledged writes are on a quorum (${quorum} of ${voters.size})` +
    (counts.inSnapshotsOnly > 0 ? `, ${counts.inSnapshotsOnly} of them in snapshots only` : "");
  const coverage = { examined: total - counts.withoutZxid, skipped: counts.withoutZxid };
  if (broken.length === 0 && counts.withoutZxid > 0) {
    const detail = `${counts.withoutZxid} of ${total} acknowledged writes have neither a zxid nor a session and xid to find them by`;
    return { name: "acknowledged-on-disk", verdict: "unknown", detail, coverage, counts };
  }
  return writesVerdict("acknowledged-on-disk", broken, { detailIfHolds, coverage, counts });
}

/** The first rule that an acknowledged write breaks on the disks, if any. */
function checkDurability(
  { operation, zxid, entry }: JoinedWrite & { readonly zxid: Zxid },
  { servers, voters, quorum }: LoggedEnsemble,
  trees: readonly RebuiltTree[],
): WriteViolation | undefined {
  const write = { f: operation.f, index: operation.completion!.index, zxid };
  const having = servers.filter((server) => holdsZxid(server, zxid));
  if (having.filter((server) => voters.has(server)).length < quorum) {
    const missingOn = [...voters].filter((server) => !having.includes(server));
    const details = { write, servers: names(having), quorum, voters: Math.max(voters.size, quorum) };
    return { kind: "write-not-on-quorum", zxid, operation, missingOn, details };
  }

  const skipping = servers.filter((server) => classifyAbsence(server, zxid) === "lost");
  if (skipping.length > 0) {
    const details = { write, servers: names(skipping) };
    return { kind: "write-skipped", zxid, operation, missingOn: skipping, details };
  }

  const missing = trees.flatMap(({ server, tree }) => {
    if (tree === undefined || reachedZxid(server) < zxid) return [];
    const effects = findMissingEffects(operation, entry?.record.transaction.body, zxid, tree);
    return effects.map((effect) => ({ server, effect }));
  });
  if (missing[0] !== undefined) {
    const missingOn = missing.map(({ server }) => server);
    const details = { write, servers: names(missingOn), gone: missing[0].effect };
    return { kind: "write-without-effect", zxid, operation, missingOn, details };
  }

  if (entry === undefined || isResponseOf(operation, entry)) return undefined;
  const details = { write, record: referToRecord(entry) };
  return { kind: "write-replaced", zxid, operation, missingOn: having, details };
}

/** True if the logged transaction matches the acknowledged operation in kind, path and (if known) request. */
function isResponseOf(operation: Operation, entry: LoggedRecord): boolean {
  const { completion } = operation;
  const { header, body } = entry.record.transaction;
  const session = normalSession(completion?.session);
  if (session !== undefined && header.session !== session) return false;
  if (completion?.xid !== undefined && header.cxid !== completion.xid) return false;
  return body.type !== "error" && matchesRequest(operation, entry.record);
}

/** A server's error is definite: the logs hold an error for that request, or nothing. */
function checkFailed(joined: readonly JoinedWrite[]): Verdict {
  const broken: WriteViolation[] = [];
  const counts = { failed: 0, logged: 0 };
  for (const { operation, entry } of joined) {
    const { completion } = operation;
    if (completion?.type !== "fail" || completion.zxid === undefined) continue;
    counts.failed += 1;
    if (entry === undefined) continue;
    counts.logged += 1;
    if (refusalIn(entry.record.transaction.body) !== undefined) continue;
    const details = {
      f: operation.f,
      index: completion.index,
      error: completion.error,
      record: referToRecord(entry),
    };
    broken.push({ kind: "failed-write-logged", zxid: entry.zxid, operation, details });
  }
  const detailIfHolds = `none of ${counts.failed} writes that a server refused has an effect in a log`;
  return writesVerdict("failed-writes", broken, {
    detailIfHolds,
    coverage: { examined: counts.failed, skipped: 0 },
    counts,
  });
}

/** How many resolutions the verdict lists. */
const resolvedMax = 1_000;

/** Never violated. It reports what happened to the unanswered writes. */
function resolveUnanswered(joined: readonly JoinedWrite[], servers: readonly ServerLog[]): Verdict {
  const open = joined.filter(
    ({ operation }) => operation.completion === undefined || operation.completion.type === "info",
  );
  const counts = { unanswered: open.length, happened: 0, refused: 0, neverLogged: 0, unresolved: 0 };
  const mayBeInSnapshot = servers.some(
    (server) => (server.snapshots.at(-1)?.zxid ?? 0) > 0 && startsLate(server),
  );
  const resolutions: Json[] = [];
  for (const write of open) {
    const { operation, entry } = write;
    const became = fateOf(write, mayBeInSnapshot);
    counts[became] += 1;
    if (resolutions.length >= resolvedMax) continue;
    const resolution = { event: operation.invocation.index, f: operation.f, became };
    if (entry === undefined) resolutions.push(resolution);
    else {
      const holders = servers.filter(({ byZxid }) => byZxid.has(entry.zxid));
      resolutions.push({ ...resolution, zxid: hexZxid(entry.zxid), servers: names(holders) });
    }
  }

  const detail =
    `of ${counts.unanswered} unanswered writes ${counts.happened} happened, ${counts.refused} were refused, ` +
    `${counts.neverLogged} were never logged, ${counts.unresolved} are undetermined`;
  return {
    name: "unanswered-writes",
    verdict: "holds",
    detail,
    ...(open.length === 0 ? { vacuous: true } : {}),
    coverage: { examined: open.length - counts.unresolved, skipped: counts.unresolved },
    counts,
    ...(resolutions.length === 0 ? {} : { evidence: { resolutions } }),
  };
}

function fateOf(
  { operation, entry }: JoinedWrite,
  mayBeInSnapshot: boolean,
): "happened" | "refused" | "neverLogged" | "unresolved" {
  if (entry !== undefined)
    return refusalIn(entry.record.transaction.body) === undefined ? "happened" : "refused";
  // The lack of a record proves something only if we knew what to look for, and the logs are complete.
  const { session, xid } = operation.completion ?? operation.invocation;
  const isIdentified = session !== undefined && xid !== undefined;
  return isIdentified && !mayBeInSnapshot ? "neverLogged" : "unresolved";
}

/**
 * The log begins after the ensemble's first transaction. Earlier ones are only in snapshots, without their
 * requests.
 */
function startsLate(server: ServerLog): boolean {
  const first = server.zxids[0];
  return first === undefined || counterOf(first) !== 1;
}

function writesVerdict(
  name: LogCheck,
  broken: readonly WriteViolation[],
  { detailIfHolds, coverage, counts }: CheckSummary,
): Verdict {
  const [first] = broken;
  const common = { name, meaning: logChecks[name], findings: broken.map(asFinding), coverage };
  const vacuous = coverage.examined === 0;
  if (first === undefined)
    return { ...common, verdict: "holds", detail: detailIfHolds, ...(vacuous ? { vacuous } : {}), counts };
  const more = broken.length > 1 ? ` (and ${broken.length - 1} more)` : "";
  const { invocation, completion } = first.operation;
  const earliest = completion ?? invocation;
  return {
    ...common,
    verdict: "violated",
    detail: `${describeFinding(first)}${more}`,
    violation: {
      summary: describeFinding(first),
      isInDetail: true,
      events: completion === undefined ? [invocation] : [invocation, completion],
      earliest,
    },
    counts: { ...counts, violations: broken.length },
  };
}

function asFinding({ kind, zxid, details, operation, missingOn }: WriteViolation): Finding {
  const { invocation, completion = invocation } = operation;
  const { path } = fieldsOf(completion.value);
  return {
    kind,
    severity: "violation",
    blame: missingOn === undefined ? { oneOf: [] } : { all: missingOn.map(({ name }) => name) },
    zxid,
    ...(typeof path === "string" ? { path } : {}),
    events: [invocation.index, completion.index],
    details,
  };
}
