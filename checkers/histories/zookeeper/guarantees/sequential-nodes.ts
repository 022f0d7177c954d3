import {
  countFrom,
  countMax,
  isSequential,
  parentPath,
  requestedNames,
  sequenceNumber,
} from "../../../../model/sequential/znodes/index.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import { firstAtLeast } from "../../../support/ascending.ts";
import { appendTo, getOrCreate } from "../../../support/collections.ts";
import { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { hasZxid } from "../../../support/zxids.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { writesOf } from "../history/written.ts";
import { referTo } from "../history/describe.ts";

interface NumberedZnode {
  readonly step: Step;
  readonly path: string;
  readonly number: number;
}

/**
 * The numbers of sequential nodes are unique for each parent and grow with the zxid. Without zxids, they must
 * grow if one create was acknowledged before the other began. Numbers are 32-bit integers: -2147483648
 * follows 2147483647.
 */
export function checkSequentialNodes(history: ZookeeperHistory): Verdict {
  const guarantee = new GuaranteeCheck(
    "sequential-nodes",
    "Each sequential znode gets a greater number than its siblings before it.",
  );
  const byParent = new Map<string, NumberedZnode[]>();
  let lives: ZnodeLives | undefined;
  for (const { step, requested, path } of sequentialCreates(history.steps)) {
    guarantee.checked();
    const number = sequenceNumber(path, requested);
    if (number === undefined) {
      guarantee.broken({
        kind: "missing-sequence-number",
        details: { create: referTo(step), path },
        at: step.reply,
        with: [step.invocation],
        blame: unknownBlame,
        path,
      });
      continue;
    }
    // A parent that is created again counts from 0.
    const parent = parentPath(path);
    const life = history.deletablePaths.has(parent)
      ? (lives ??= new ZnodeLives(history.steps)).during(step, parent)
      : 0;
    if (life === undefined) guarantee.count("in part");
    else appendTo(byParent, `${life} ${parent}`, { step, path, number });
  }

  for (const siblings of byParent.values()) {
    checkUnique(siblings, guarantee);
    checkGrowingByZxid(siblings, guarantee);
    checkGrowingInTime(siblings, guarantee);
  }
  return guarantee.verdict("the numbers of sequential nodes are unique and increase", "sequential nodes");
}

/** Tells apart the znodes that have had one path, without zxids. */
class ZnodeLives {
  readonly #creates = new Map<string, Step[]>();
  /** By path: the indexes at which its creates began and ended, both ascending. */
  readonly #bounds = new Map<string, { readonly begins: number[]; readonly ends: number[] }>();

  constructor(steps: readonly Step[]) {
    for (const step of steps.filter(({ outcome }) => outcome === "ok" || outcome === "unknown"))
      for (const { op, path } of writesOf(step)) if (op === "create") appendTo(this.#creates, path, step);
  }

  /** How often the path was created before the step; undefined if a create overlaps the step. */
  during({ invokedAt, completedAt }: Step, path: string): number | undefined {
    const { begins, ends } = getOrCreate(this.#bounds, path, () => {
      const creates = [path, ...requestedNames(path)].flatMap((name) => this.#creates.get(name) ?? []);
      return {
        begins: creates.map((step) => step.invokedAt).sort((a, b) => a - b),
        ends: creates
          .filter((step) => step.isAnswered)
          .map((step) => step.completedAt)
          .sort((a, b) => a - b),
      };
    });
    const ended = firstAtLeast(ends, invokedAt);
    return ended === firstAtLeast(begins, completedAt) ? ended : undefined;
  }
}

/** A successful create of /q/n- has `requested` that path, and has got a `path` such as /q/n-0000000007. */
interface SequentialCreate {
  readonly step: Step;
  readonly requested: string;
  readonly path: string;
}

/** The successful sequential creates, including those within multis, in the order of their invocations. */
function sequentialCreates(steps: readonly Step[]): SequentialCreate[] {
  const creates: SequentialCreate[] = [];
  for (const step of steps) {
    if (step.outcome !== "ok") continue;
    if (step.createsSequential) creates.push({ step, requested: step.path, path: step.createdPath });
    step.results?.forEach((result, i) => {
      const request = step.operations[i];
      if (result.op === "create" && request?.op === "create" && isSequential(request.mode))
        creates.push({ step, requested: request.path, path: result.path });
    });
  }
  return creates;
}

function checkUnique(siblings: readonly NumberedZnode[], guarantee: GuaranteeCheck): void {
  const first = new Map<number, Step>();
  for (const { step, path, number } of siblings) {
    const other = first.get(number);
    if (other === undefined) {
      first.set(number, step);
      continue;
    }
    guarantee.broken({
      kind: "repeated-sequence-number",
      details: { first: referTo(other), second: referTo(step), number, isAtLimit: number === countMax },
      at: step.reply,
      with: [other.invocation, other.completion, step.invocation],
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
  const byZxid = siblings.filter(({ step }) => hasZxid(step)).sort((a, b) => a.step.zxid - b.step.zxid);
  byZxid.forEach(({ step, path, number }, i) => {
    const before = byZxid[i - 1];
    // Equal numbers pass here, because `checkUnique` reports them.
    if (before === undefined || before.step.zxid === step.zxid || !isLess(number, before.number)) return;
    guarantee.broken({
      kind: "falling-sequence-number",
      details: { first: referTo(before.step), second: referTo(step), numbers: [before.number, number] },
      at: step.reply,
      with: [before.step.invocation, before.step.completion, step.invocation],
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
  const byCompletion = [...siblings].sort((a, b) => a.step.completedAt - b.step.completedAt);
  let greatest: NumberedZnode | undefined;
  let next = 0;
  for (const { step, path, number } of siblings) {
    for (; next < byCompletion.length; next++) {
      const other = byCompletion[next] as NumberedZnode;
      if (other.step.completedAt > step.invokedAt) break;
      if (greatest === undefined || countFrom(greatest.number, other.number) > 0) greatest = other;
    }
    if (greatest === undefined || !isLess(number, greatest.number)) continue;
    // `checkGrowingByZxid` reports the pairs whose zxids show the same order.
    if (hasZxid(greatest.step) && greatest.step.zxid < step.zxid) continue;
    guarantee.broken({
      kind: "falling-sequence-number",
      details: {
        case: "number-against-real-time",
        first: referTo(greatest.step),
        second: referTo(step),
        numbers: [greatest.number, number],
      },
      at: step.reply,
      with: [greatest.step.invocation, greatest.step.completion, step.invocation],
      blame: unknownBlame,
      path,
    });
  }
}
