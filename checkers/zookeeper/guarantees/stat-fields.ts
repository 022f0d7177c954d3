import { byteLength, noOwner } from "../../../model/sequential/znodes/index.ts";
import type { Stat } from "../../../model/history/index.ts";
import { blameOneOf } from "../../blame.ts";
import type { StatMisfit, DetailsOf } from "../../sentences/index.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import { isInSystemTree } from "../history/server-managed.ts";
import type { StepVisitor } from "../history/show-steps.ts";
import type { Step } from "../history/steps.ts";
import { referTo } from "./describe.ts";
import type { GuaranteeCheck } from "../../guarantee-check.ts";

/**
 * Checks Stats without the tree: a Stat fits the data and children in the same response, its counts fit each
 * other, and a transaction has the same time on every server. The replay compares everything else.
 */
export class StatFieldsCheck {
  readonly #reads: GuaranteeCheck;
  readonly #writes: GuaranteeCheck;
  /** By path: the last Stat and the response that showed it. */
  readonly #last = new Map<string, { readonly stat: Stat; readonly step: Step }>();

  constructor(reads: GuaranteeCheck, writes: GuaranteeCheck) {
    this.#reads = reads;
    this.#writes = writes;
  }

  /** Receives all steps. */
  readonly visit: StepVisitor = (step) => forEachStat(step, this.#checkStat);

  readonly #checkStat = (path: string, stat: Stat, step: Step): void => {
    // Servers write below /zookeeper without a transaction, so equal zxids do not imply equal times there.
    const last = isInSystemTree(path) ? undefined : this.#last.get(path);
    // The reader of the history interns Stats: equal consecutive ones are one object, so `!==` compares them.
    if (last?.stat !== stat) this.#last.set(path, { stat, step });
    const guarantee = step.isWrite ? this.#writes : this.#reads;
    const wrong = findInconsistentCounts(stat) ?? findWrongLengths(stat, step);
    if (wrong !== undefined)
      guarantee.broken({
        kind: "inconsistent-stat",
        details: { operation: referTo(step), path, wrong },
        at: step.reply,
        with: [step.invocation],
        path,
      });
    if (last === undefined) return;
    const times = timesDiffer(stat, last.stat);
    if (times !== undefined)
      guarantee.broken({
        kind: "times-differ",
        details: { operation: referTo(step), path, times },
        at: step.reply,
        with: [step.invocation, last.step.invocation, last.step.completion],
        blame: blameOneOf([step.server, last.step.server]),
        path,
      });
  };
}

/**
 * `cversion` is creates + deletes, and `numChildren` is creates - deletes, so their sum must be even. An
 * ephemeral znode cannot have children.
 */
function findInconsistentCounts({ cversion, numChildren, ephemeralOwner }: Stat): StatMisfit | undefined {
  if (((cversion + numChildren) & 1) !== 0) return { cversion, numChildren };
  if (ephemeralOwner !== noOwner && numChildren !== 0) return { ephemeralOwner, numChildren };
  return undefined;
}

/** The data and children in a response must fit its Stat. */
function findWrongLengths(
  { dataLength, numChildren }: Stat,
  { dataRead, children }: Step,
): StatMisfit | undefined {
  // A decoder puts U+FFFD in place of bytes that are not valid UTF-8. Their number is then unknown.
  const isText = dataRead !== undefined && dataRead?.includes("\ufffd") !== true;
  if (isText && byteLength(dataRead) !== dataLength) return { dataLength, bytes: byteLength(dataRead) };
  if (children !== undefined && children.length !== numChildren)
    return { numChildren, listed: children.length };
  return undefined;
}

/** The leader's clock determines the time of a transaction, which is part of it. */
function timesDiffer(stat: Stat, last: Stat): DetailsOf<"times-differ">["times"] | undefined {
  if (stat.czxid === last.czxid && stat.ctime !== last.ctime)
    return { field: "ctime", now: stat.ctime, before: last.ctime };
  if (stat.mzxid === last.mzxid && stat.mtime !== last.mtime)
    return { field: "mtime", now: stat.mtime, before: last.mtime };
  return undefined;
}
