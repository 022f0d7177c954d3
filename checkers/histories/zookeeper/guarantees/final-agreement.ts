import type { Stat } from "../../../../model/index.ts";
import { blameFor } from "../../../verdicts/blame.ts";
import { maxBy, sumBy } from "../../../support/collections.ts";
import type { Divergence } from "../../../verdicts/sentences/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { type ZnodeCall, unknownServer } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../history/describe.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * When faults are undone and nobody writes, all servers show the same. For each path, the last final reads of
 * all servers must have the same response. Needs no zxids.
 */
export function checkFinalReads(history: ZookeeperHistory): Verdict {
  const guarantee = beginCheck("final-agreement");
  const groups = [...groupFinalReads(history.calls)];
  for (const readByServer of groups) {
    // Equality is transitive, so it is enough to compare each server with the first.
    const [first, ...otherCalls] = readByServer.values();
    if (first === undefined) continue;
    for (const other of otherCalls) {
      guarantee.checked();
      const difference = compareReads(first, other);
      if (difference === undefined) {
        if (statDifference(first.stat, other.stat, childFields) !== undefined)
          guarantee.tolerate("final counts of children");
        continue;
      }
      guarantee.broken({
        kind: "replicas-diverge",
        details: { first: referTo(first), second: referTo(other), difference },
        at: other.reply,
        with: [first.invocation, first.completion, other.invocation],
        blame: blameFor(other, first),
        path: other.path,
      });
    }
  }
  const asked = new Set(
    history.calls
      .filter(({ isFinal, isWrite }) => isFinal && !isWrite)
      .map(({ op, path, server }) => `${op} ${path} ${server}`),
  );
  const leftOut = asked.size - sumBy(groups, ({ size }) => size);
  // Without any pair, the check is not exercised.
  if (groups.some(({ size }) => size > 1))
    guarantee.notChecked("they lack a response or a server, or a write followed them", leftOut);
  return guarantee.verdict("all servers return the same data at the end", "pairs of final reads");
}

/**
 * For each request, such as `getData /a`: the last final read of each server. Reads before the last write are
 * left out, because they may differ legally. Closing a session does not count as such a write. Nor does one
 * that begins after the last response to a final read, like those of a run's lone client.
 */
function groupFinalReads(calls: readonly ZnodeCall[]): Iterable<ReadonlyMap<string, ZnodeCall>> {
  const byRequest = new Map<string, Map<string, ZnodeCall>>();
  const answeredReads = calls.filter(({ isFinal, isAnswered }) => isFinal && isAnswered);
  const readUntil = maxBy(answeredReads, ({ completedAt }) => completedAt)?.completedAt ?? 0;
  const lastWrite = calls.findLastIndex(
    ({ isWrite, op, invokedAt }) => isWrite && op !== "closeSession" && invokedAt < readUntil,
  );
  const callsAfterWrites = calls.slice(Math.max(0, lastWrite));
  for (const call of callsAfterWrites.filter(({ isFinal }) => isFinal)) {
    if (!call.observesTree || call.server === unknownServer) continue;
    const readByServer = byRequest.getOrInsertComputed(`${call.op} ${call.path}`, () => new Map());
    readByServer.set(call.server, call);
  }
  return byRequest.values();
}

const ownFields = [
  "czxid",
  "mzxid",
  "version",
  "aversion",
  "ctime",
  "mtime",
  "dataLength",
  "ephemeralOwner",
] as const;
/** A session that ends between two reads changes these. */
const childFields = ["cversion", "numChildren", "pzxid"] as const;

/** How the second response differs from the first; undefined if they agree. */
function compareReads(first: ZnodeCall, other: ZnodeCall): Divergence | undefined {
  if (first.error !== other.error) return { errors: [first.error ?? null, other.error ?? null] };

  // Both calls are the same request. If that returns no children or no data, both get the same default.
  const children = listDifference(first.children ?? [], other.children ?? []);
  if (children !== undefined) return children;

  const firstData = first.dataRead ?? null;
  const otherData = other.dataRead ?? null;
  if (firstData !== otherData) return { data: [firstData, otherData] };
  const isSameState = first.zxid > 0 && first.zxid === other.zxid;
  return statDifference(first.stat, other.stat, isSameState ? [...ownFields, ...childFields] : ownFields);
}

function listDifference(first: readonly string[], other: readonly string[]): Divergence | undefined {
  const firstNames = new Set(first);
  const otherNames = new Set(other);
  const lacks = first.filter((name) => !otherNames.has(name)).toSorted();
  const besides = other.filter((name) => !firstNames.has(name)).toSorted();
  return lacks.length + besides.length === 0 ? undefined : { lacks, besides };
}

function statDifference(
  first: Stat | undefined,
  other: Stat | undefined,
  fields: readonly (keyof Stat)[],
): Divergence | undefined {
  if (first === undefined || other === undefined) return first === other ? undefined : { lacksStat: true };
  const differing = fields.filter((field) => first[field] !== other[field]);
  if (differing.length === 0) return undefined;
  return { stats: differing.map((field) => ({ field, values: [first[field], other[field]] })) };
}
