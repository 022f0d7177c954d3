import type { Stat } from "../../../model/index.ts";
import { blameFor } from "../../blame.ts";
import type { Verdict } from "../../verdict.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { showField } from "../replay/differences.ts";
import { listed, nameOf } from "./describe.ts";
import { PromiseCheck } from "../../promise-check.ts";

/**
 * When faults are undone and nobody writes, all servers show the same. For each path, the last final reads of all
 * servers must have the same answer. Does not use zxids.
 */
export function checkFinalReads(history: ZookeeperHistory): Verdict {
  const promise = new PromiseCheck(
    "final-agreement",
    "When all faults are undone and nobody writes, all servers show the same.",
  );
  const last = new Map<string, Map<string, Step>>();
  const lastWrite = history.steps.findLastIndex((step) => step.isWrite && step.op !== "closeSession");
  for (const step of history.steps.slice(Math.max(0, lastWrite))) {
    if (!step.isFinal || !step.isAnswered || step.server === "") continue;
    const key = `${step.op} ${step.path}`;
    const servers = last.get(key);
    if (servers === undefined) last.set(key, new Map([[step.server, step]]));
    else servers.set(step.server, step);
  }
  for (const servers of last.values()) {
    const [first, ...others] = servers.values();
    if (first === undefined) continue;
    for (const other of others) {
      promise.checked();
      const difference = differenceOf(first, other);
      if (difference === undefined) continue;
      promise.broken({
        kind: "replicas-diverge",
        summary: `in the end ${first.server} answers ${nameOf(first)} and ${other.server} answers ${nameOf(other)}: ${difference}`,
        at: other.reply,
        with: [first.invocation, first.completion, other.invocation],
        blame: blameFor(other, first),
        path: other.path,
      });
    }
  }
  return promise.verdict("all servers show the same at the end", "pairs of final reads");
}

/** The fields of a Stat that have to agree. The counts of children are left out, because sessions may still end. */
const fields = ["czxid", "mzxid", "version", "aversion", "ctime", "mtime"] as const;

/** Describes how the second answer differs from the first; undefined if they agree. */
function differenceOf(first: Step, other: Step): string | undefined {
  if (first.error !== other.error)
    return `${first.error ?? "a node"} on the first, ${other.error ?? "a node"} on the second`;
  const children = listDifference(first.children ?? [], other.children ?? []);
  if (children !== undefined) return `the second ${children}`;
  const [one, two] = [first.dataRead ?? null, other.dataRead ?? null];
  if (one !== two) return `data ${brief(one)} on the first, ${brief(two)} on the second`;
  return statDifference(first.stat, other.stat);
}

/** "lacks 3, 7; has 9 besides" */
function listDifference(first: readonly string[], other: readonly string[]): string | undefined {
  const [expected, found] = [new Set(first), new Set(other)];
  const lacks = first.filter((name) => !found.has(name)).toSorted();
  const besides = other.filter((name) => !expected.has(name)).toSorted();
  const parts = [
    lacks.length === 0 ? "" : `lacks ${listed(lacks)}`,
    besides.length === 0 ? "" : `has ${listed(besides)} besides`,
  ].filter((part) => part !== "");
  return parts.length === 0 ? undefined : parts.join("; ");
}

function statDifference(first: Stat | undefined, other: Stat | undefined): string | undefined {
  if (first === undefined || other === undefined) return first === other ? undefined : "only one has a Stat";
  const differing = fields.filter((field) => first[field] !== other[field]);
  if (differing.length === 0) return undefined;
  const shown = (stat: Stat): string => differing.map((field) => showField(field, stat[field])).join(", ");
  return `${shown(first)} on the first; ${shown(other)} on the second`;
}

function brief(data: string | null): string {
  const text = JSON.stringify(data);
  return text.length <= 120 ? text : `${text.slice(0, 120)}...`;
}
