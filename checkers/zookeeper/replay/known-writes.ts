import {
  childPath,
  parentPath,
  type SubRequest,
  type SubResult,
} from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { firstThat } from "../../ascending.ts";
import type { Step } from "../history/steps.ts";
import type { InferredWrite } from "./inserted-transactions.ts";

/** A change of one node that certainly happened, because it was acknowledged or seen. */
export interface KnownWrite {
  readonly kind: "create" | "setData" | "delete";
  readonly path: string;
  readonly step: Step;
  readonly zxid: Zxid;
  /** False if only its order among the observations is known. */
  readonly isZxidExact: boolean;
  /** The data that was written; null for a deletion. */
  readonly data: string | null;
  /** The version and czxid of the node afterwards; undefined if they are unknown. */
  readonly version: number | undefined;
  readonly czxid: Zxid | undefined;
  /** The index of the event that acknowledged it or showed it first. */
  readonly knownAt: number;
  /**
   * True if the created node can disappear without a request: with its session, or because its time is over.
   */
  readonly canExpire: boolean;
}

const none: readonly KnownWrite[] = [];

/** The writes that certainly happened, by path and in the order of their zxids. */
export class KnownWrites {
  readonly #byPath = new Map<string, KnownWrite[]>();
  readonly #children = new Map<string, string[]>();

  /** `inferred`: the writes without a response whose effect somebody has seen. */
  constructor(acknowledgedSteps: readonly Step[], inferred: readonly InferredWrite[]) {
    for (const step of acknowledgedSteps) if (step.outcome === "ok") this.#addAcknowledged(step);
    for (const write of inferred) this.#addInferred(write);
    for (const writes of this.#byPath.values()) writes.sort((a, b) => a.zxid - b.zxid);
  }

  /** A single write is added like a part of a multi, so its response is put into that form. */
  #addAcknowledged(step: Step): void {
    const { op, zxid, completedAt: knownAt } = step;
    const common = { step, zxid, isZxidExact: true, knownAt };
    if (op === "multi") {
      step.operations.forEach((request, i) => this.#add(common, request, step.results?.[i]));
    } else if (op === "create") {
      this.#add(common, step.writeRequest as SubRequest, { op, path: step.createdPath });
    } else if (op === "setData" || op === "delete") {
      const result = op === "setData" && step.stat !== undefined ? { op, stat: step.stat } : undefined;
      this.#add(common, step.writeRequest as SubRequest, result);
    }
  }

  #addInferred({ candidate, position }: InferredWrite): void {
    // The replay may have picked an exact zxid only because it fits. Such a guess must not prove a loss.
    const isZxidExact = position.precision === "observed";
    const common = { step: candidate.step, zxid: position.zxid, isZxidExact, knownAt: position.seenAt };
    for (const request of candidate.requests) {
      // The path of a sequential znode was only in the lost response.
      const isPathKnown = request.op !== "create" || !request.mode.includes("sequential");
      if (isPathKnown) this.#add(common, request, undefined);
    }
  }

  forPath(path: string): readonly KnownWrite[] {
    return this.#byPath.get(path) ?? none;
  }

  /** The names of the node's children that were created or deleted. */
  namesBelow(parent: string): readonly string[] {
    return this.#children.get(parent) ?? [];
  }

  /** The last write of the path up to a zxid. */
  lastUpTo(path: string, upTo: Zxid): KnownWrite | undefined {
    return this.forPath(path)[this.countUpTo(path, upTo) - 1];
  }

  /** The number of writes of the path up to a zxid. */
  countUpTo(path: string, upTo: Zxid): number {
    const writes = this.forPath(path);
    return firstThat(writes.length, (at) => writes[at]!.zxid > upTo);
  }

  #add(
    common: Pick<KnownWrite, "step" | "zxid" | "isZxidExact" | "knownAt">,
    request: SubRequest,
    result: SubResult | undefined,
  ): void {
    if (request.op === "check") return;
    const path = result?.op === "create" ? result.path : request.path;
    const stat = result?.op === "setData" ? result.stat : undefined;
    const isCreate = request.op === "create";
    const write: KnownWrite = {
      ...common,
      kind: request.op,
      path,
      data: "data" in request ? request.data : null,
      version: isCreate ? 0 : stat?.version,
      czxid: isCreate && common.isZxidExact ? common.zxid : stat?.czxid,
      canExpire: isCreate && request.mode !== "persistent" && request.mode !== "persistent-sequential",
    };
    const knownWrites = this.#byPath.get(path);
    if (knownWrites !== undefined) {
      knownWrites.push(write);
      return;
    }

    // This is the first write of the path, so its name is also entered below its parent.
    this.#byPath.set(path, [write]);
    const parent = parentPath(path);
    const name = path.slice(childPath(parent, "").length);
    const siblings = this.#children.get(parent);
    if (siblings === undefined) this.#children.set(parent, [name]);
    else siblings.push(name);
  }
}
