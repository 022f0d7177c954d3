import type { Stat } from "../../../../model/history/index.ts";
import { parentPath } from "../../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../../model/zxid.ts";
import { appendTo } from "../../../support/collections.ts";
import { hasZxid } from "../../../support/zxids.ts";
import { forEachStat } from "../history/for-each-stat.ts";
import type { ZnodeCall, WritePart } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";

/** A refused write whose effect a response shows. */
export interface AppliedRefusal {
  readonly write: ZnodeCall;
  readonly part: WritePart;
  /** The first such response, and the zxid that it gives the change. */
  readonly shownBy: ZnodeCall;
  readonly zxid: Zxid;
}

type Refusal = Pick<AppliedRefusal, "write" | "part">;

/**
 * The writes that a server has refused. The scan believes each refusal. If one took effect all the same, the
 * responses after it look as if an earlier write were lost. This changes no verdict on those responses, only
 * their explanation. O(n).
 */
export class RefusedWrites {
  readonly #byPath = new Map<string, Refusal[]>();
  /** Only those whose zxid no successful write has. */
  readonly #byZxid = new Map<Zxid, Refusal[]>();
  /** The others, by path and data. Left out if a write that may have succeeded has sent the same. */
  readonly #byData = new Map<string, Refusal>();
  readonly #successes: ReadonlySet<Zxid>;
  readonly #applied = new Map<string, Map<ZnodeCall, AppliedRefusal>>();
  readonly #byChange = new Map<Zxid, AppliedRefusal[]>();
  /** By a refused write, and by each response that shows its effect. */
  readonly #byCall = new Map<ZnodeCall, AppliedRefusal[]>();

  constructor({ calls, answered, writesWithZxid }: ZookeeperHistory) {
    this.#successes = new Set(
      writesWithZxid.filter(({ outcome }) => outcome === "ok").map(({ zxid }) => zxid),
    );
    for (const write of calls.filter(({ outcome }) => outcome === "rejected")) {
      const hasOwnZxid = write.hasOwnZxid && !this.#successes.has(write.zxid);
      for (const part of write.parts) {
        appendTo(this.#byPath, part.path, { write, part });
        if (hasOwnZxid) appendTo(this.#byZxid, write.zxid, { write, part });
        else if ("data" in part) this.#byData.set(keyOf(part.path, part.data), { write, part });
      }
    }
    for (const { parts } of calls.filter(({ outcome }) => outcome === "ok" || outcome === "unknown"))
      for (const part of parts) if ("data" in part) this.#byData.delete(keyOf(part.path, part.data));
    for (const call of answered) forEachStat(call, this.#visitStat);
  }

  /** The applied refusal that this call is or shows, if it changed this znode or one of its children. */
  shownWith(call: ZnodeCall, path: string): AppliedRefusal | undefined {
    return this.#byCall.get(call)?.find((refusal) => changes(refusal, path));
  }

  /** The applied refusal that has changed this znode or one of its children at that zxid. */
  appliedAt(path: string, zxid: Zxid): AppliedRefusal | undefined {
    return this.#byChange.get(zxid)?.find((refusal) => changes(refusal, path));
  }

  /** True if a refused write has provably made this change after one zxid, and up to another. */
  hasApplied(op: WritePart["op"], path: string, after: Zxid, upTo: Zxid): boolean {
    const applied = [...(this.#applied.get(path)?.values() ?? [])];
    return applied.some(({ part, zxid }) => part.op === op && after < zxid && zxid <= upTo);
  }

  /** The first refused write that would have made this change after a known one. */
  firstAfter(
    op: WritePart["op"],
    path: string,
    known: { readonly call: ZnodeCall; readonly zxid: Zxid },
  ): ZnodeCall | undefined {
    const follows = (write: ZnodeCall): boolean =>
      hasZxid(write) ? write.zxid >= known.zxid : write.completedAt > known.call.invokedAt;
    return this.#byPath.get(path)?.find(({ write, part }) => part.op === op && follows(write))?.write;
  }

  readonly #visitStat = (path: string, stat: Stat, call: ZnodeCall, data?: string | null): void => {
    const { czxid, mzxid, pzxid } = stat;
    const note = (zxid: Zxid, fits: (part: WritePart) => boolean): void => {
      const refusal = this.#byZxid.get(zxid)?.find(({ part }) => fits(part));
      if (refusal !== undefined) this.#note({ ...refusal, shownBy: call, zxid });
    };
    const hasData = (part: WritePart): boolean =>
      "data" in part && (data === undefined || (data ?? "") === (part.data ?? ""));
    note(mzxid, (part) => part.path === path && hasData(part));
    if (czxid !== mzxid) note(czxid, (part) => part.path === path && part.op === "create");
    note(pzxid, ({ op, path: child }) => (op === "create" || op === "delete") && parentPath(child) === path);

    const sender = data === undefined ? undefined : this.#byData.get(keyOf(path, data));
    if (sender === undefined || this.#successes.has(mzxid)) return;
    if (sender.write.zxid < mzxid && sender.write.invokedAt < call.completedAt)
      this.#note({ ...sender, shownBy: call, zxid: mzxid });
  };

  #note(shown: AppliedRefusal): void {
    const ofPath = this.#applied.getOrInsertComputed(
      shown.part.path,
      () => new Map<ZnodeCall, AppliedRefusal>(),
    );
    if (!ofPath.has(shown.write)) {
      ofPath.set(shown.write, shown);
      appendTo(this.#byChange, shown.zxid, shown);
      appendTo(this.#byCall, shown.write, shown);
    }
    appendTo(this.#byCall, shown.shownBy, shown);
  }
}

function changes({ part }: Refusal, path: string): boolean {
  return part.path === path || parentPath(part.path) === path;
}

function keyOf(path: string, data: string | null): string {
  return `${path}\0${data ?? ""}`;
}
