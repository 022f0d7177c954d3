import {
  countFrom,
  countMax,
  isSequential,
  parentPath,
  requestedNames,
  sequenceNumber,
} from "../../../../model/sequential/znodes/index.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { firstAtLeast } from "../../../../model/ascending.ts";
import { sumBy, appendTo } from "../../../support/collections.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import type { ZnodeCall } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { writesOf } from "../history/written.ts";
import { referTo } from "../history/describe.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

interface NumberedZnode {
  readonly call: ZnodeCall;
  readonly path: string;
  readonly number: number;
}

/**
 * The numbers of sequential nodes are unique for each parent and grow with the zxid. Without zxids, they must
 * grow if one create was acknowledged before the other began. Numbers are 32-bit integers: -2147483648
 * follows 2147483647.
 */
export function checkSequentialNodes(history: ZookeeperHistory): Verdict {
  const guarantee = beginCheck("sequential-nodes");
  const byParent = new Map<string, NumberedZnode[]>();
  let lives: ZnodeLives | undefined;
  for (const { call, requested, path } of sequentialCreates(history.calls)) {
    guarantee.checked();
    const number = sequenceNumber(path, requested);
    if (number === undefined) {
      guarantee.broken({
        kind: "missing-sequence-number",
        details: { create: referTo(call), path },
        at: call.reply,
        with: [call.invocation],
        blame: unknownBlame,
        path,
      });
      continue;
    }
    // A parent that is created again counts from 0.
    const parent = parentPath(path);
    const life = history.deletablePaths.has(parent)
      ? (lives ??= new ZnodeLives(history.calls)).during(call, parent)
      : 0;
    if (life === undefined) guarantee.count("in part");
    else appendTo(byParent, `${life} ${parent}`, { call, path, number });
  }

  for (const siblings of byParent.values()) {
    checkUnique(siblings, guarantee);
    checkGrowingByZxid(siblings, guarantee);
    checkGrowingInTime(siblings, guarantee);
  }
  guarantee.covered(sumBy(byParent.values(), (siblings) => siblings.length - 1));
  return guarantee.verdict("the numbers of sequential nodes are unique and increase", "sequential nodes");
}

/** Tells apart the znodes that have had one path, without zxids. */
class ZnodeLives {
  readonly #creates = new Map<string, ZnodeCall[]>();
  /** By path: the indexes at which its creates began and ended, both ascending. */
  readonly #bounds = new Map<string, { readonly begins: number[]; readonly ends: number[] }>();

  constructor(calls: readonly ZnodeCall[]) {
    for (const call of calls.filter(({ outcome }) => outcome === "ok" || outcome === "unknown"))
      for (const { op, path } of writesOf(call)) if (op === "create") appendTo(this.#creates, path, call);
  }

  /** How often the path was created before the call; undefined if a create overlaps the call. */
  during({ invokedAt, completedAt }: ZnodeCall, path: string): number | undefined {
    const { begins, ends } = this.#bounds.getOrInsertComputed(path, () => {
      const creates = [path, ...requestedNames(path)].flatMap((name) => this.#creates.get(name) ?? []);
      return {
        begins: creates.map((call) => call.invokedAt).sort((a, b) => a - b),
        ends: creates
          .filter((call) => call.isAnswered)
          .map((call) => call.completedAt)
          .sort((a, b) => a - b),
      };
    });
    const ended = firstAtLeast(ends, invokedAt);
    return ended === firstAtLeast(begins, completedAt) ? ended : undefined;
  }
}

/** A successful create of /q/n- has `requested` that path, and has got a `path` such as /q/n-0000000007. */
interface SequentialCreate {
  readonly call: ZnodeCall;
  readonly requested: string;
  readonly path: string;
}

/** The successful sequential creates, including those within multis, in the order of their invocations. */
function sequentialCreates(calls: readonly ZnodeCall[]): SequentialCreate[] {
  const creates: SequentialCreate[] = [];
  for (const call of calls) {
    if (call.outcome !== "ok") continue;
    if (call.createsSequential) creates.push({ call, requested: call.path, path: call.createdPath });
    call.results?.forEach((result, i) => {
      const request = call.operations[i];
      if (result.op === "create" && request?.op === "create" && isSequential(request.mode))
        creates.push({ call, requested: request.path, path: result.path });
    });
  }
  return creates;
}

function checkUnique(siblings: readonly NumberedZnode[], guarantee: GuaranteeCheck): void {
  const first = new Map<number, ZnodeCall>();
  for (const { call, path, number } of siblings) {
    const other = first.get(number);
    if (other === undefined) {
      first.set(number, call);
      continue;
    }
    guarantee.broken({
      kind: "repeated-sequence-number",
      details: { first: referTo(other), second: referTo(call), number, isAtLimit: number === countMax },
      at: call.reply,
      with: [other.invocation, other.completion, call.invocation],
      blame: unknownBlame,
      path,
    });
  }
}

/** Compares two numbers of a counter that wraps around. */
function isLess(number: number, other: number): boolean {
  return countFrom(other, number) < 0;
}

/** The numbers grow in the order of the zxids. The creates of one multi are not compared. */
function checkGrowingByZxid(siblings: readonly NumberedZnode[], guarantee: GuaranteeCheck): void {
  const byZxid = siblings.filter(({ call }) => hasZxid(call)).sort((a, b) => a.call.zxid - b.call.zxid);
  byZxid.forEach(({ call, path, number }, i) => {
    const before = byZxid[i - 1];
    // Equal numbers pass here, because `checkUnique` reports them.
    if (before === undefined || before.call.zxid === call.zxid || !isLess(number, before.number)) return;
    guarantee.broken({
      kind: "falling-sequence-number",
      details: { first: referTo(before.call), second: referTo(call), numbers: [before.number, number] },
      at: call.reply,
      with: [before.call.invocation, before.call.completion, call.invocation],
      blame: unknownBlame,
      path,
    });
  });
}

/**
 * No create gets a lower number than the `greatest` that was acknowledged before it began. `siblings` are in
 * the order of their invocations, so one pass over the completions keeps `greatest` up to date.
 */
function checkGrowingInTime(siblings: readonly NumberedZnode[], guarantee: GuaranteeCheck): void {
  const byCompletion = [...siblings].sort((a, b) => a.call.completedAt - b.call.completedAt);
  let greatest: NumberedZnode | undefined;
  let next = 0;
  for (const { call, path, number } of siblings) {
    for (; next < byCompletion.length; next++) {
      const other = byCompletion[next] as NumberedZnode;
      if (other.call.completedAt > call.invokedAt) break;
      if (greatest === undefined || countFrom(greatest.number, other.number) > 0) greatest = other;
    }
    if (greatest === undefined || !isLess(number, greatest.number)) continue;
    // `checkGrowingByZxid` reports the pairs whose zxids show the same order.
    if (hasZxid(greatest.call) && greatest.call.zxid < call.zxid) continue;
    guarantee.broken({
      kind: "falling-sequence-number",
      details: {
        case: "number-against-real-time",
        first: referTo(greatest.call),
        second: referTo(call),
        numbers: [greatest.number, number],
      },
      at: call.reply,
      with: [greatest.call.invocation, greatest.call.completion, call.invocation],
      blame: unknownBlame,
      path,
    });
  }
}
