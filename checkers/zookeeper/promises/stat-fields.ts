import { byteLength, noOwner } from "../../../model/sequential/znodes/index.ts";
import type { Stat } from "../../../model/history/index.ts";
import { blameOneOf } from "../../blame.ts";
import type { See } from "../history/show-steps.ts";
import type { Step } from "../history/steps.ts";
import { eachSighting } from "../replay/implied-transactions.ts";
import { nameOf } from "./describe.ts";
import type { PromiseCheck } from "../../promise-check.ts";

/**
 * Checks Stats without the tree: a Stat fits the data and children in the same answer, its counts fit each other, and
 * a transaction has the same time on every server. The replay compares everything else.
 */
export class StatFieldsCheck {
  readonly #reads: PromiseCheck;
  readonly #writes: PromiseCheck;
  /** By path: the last Stat and the answer that showed it. */
  readonly #last = new Map<string, { readonly stat: Stat; readonly step: Step }>();

  constructor(reads: PromiseCheck, writes: PromiseCheck) {
    this.#reads = reads;
    this.#writes = writes;
  }

  /** Receives all steps. */
  readonly see: See = (step) => eachSighting(step, this.#seeStat);

  readonly #seeStat = (path: string, stat: Stat, step: Step): void => {
    // Servers write below /zookeeper without a transaction.
    const last = path.startsWith("/zookeeper") ? undefined : this.#last.get(path);
    // Equal consecutive Stats are one object.
    if (last?.stat !== stat) this.#last.set(path, { stat, step });
    const promise = step.isWrite ? this.#writes : this.#reads;
    const wrong = inItself(stat) ?? inAnswer(stat, step);
    if (wrong !== undefined)
      promise.broken({
        kind: "inconsistent-stat",
        summary: `${nameOf(step)} shows ${wrong} of ${path}`,
        at: step.reply,
        with: [step.invocation],
        path,
      });
    if (last === undefined) return;
    const times = timesDiffer(stat, last.stat);
    if (times !== undefined)
      promise.broken({
        kind: "times-differ",
        summary: `${nameOf(step)} shows ${times} of ${path}`,
        at: step.reply,
        with: [step.invocation, last.step.invocation, last.step.completion],
        blame: blameOneOf([step.server, last.step.server]),
        path,
      });
  };
}

/** `cversion` counts creates and deletes, so it is even if and only if `numChildren` is even. */
function inItself({ cversion, numChildren, ephemeralOwner }: Stat): string | undefined {
  if (((cversion + numChildren) & 1) !== 0)
    return `cversion ${cversion} and numChildren ${numChildren}, which no node can have together,`;
  if (ephemeralOwner !== noOwner && numChildren !== 0)
    return `numChildren ${numChildren}, though it is ephemeral,`;
  return undefined;
}

/** The data and children in an answer must fit its Stat. */
function inAnswer({ dataLength, numChildren }: Stat, { dataRead, children }: Step): string | undefined {
  // U+FFFD stands for bytes that are not valid UTF-8.
  const isText = dataRead !== undefined && dataRead?.includes("\ufffd") !== true;
  if (isText && byteLength(dataRead) !== dataLength)
    return `dataLength ${dataLength} with ${byteLength(dataRead)} bytes`;
  if (children !== undefined && children.length !== numChildren)
    return `numChildren ${numChildren} with a list of ${children.length} children`;
  return undefined;
}

/** The leader's clock determines the time of a transaction, which is part of it. */
function timesDiffer(stat: Stat, last: Stat): string | undefined {
  if (stat.czxid === last.czxid && stat.ctime !== last.ctime)
    return `ctime ${stat.ctime} after ctime ${last.ctime} of the same transaction`;
  if (stat.mzxid === last.mzxid && stat.mtime !== last.mtime)
    return `mtime ${stat.mtime} after mtime ${last.mtime} of the same transaction`;
  return undefined;
}
