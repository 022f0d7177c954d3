import { unknownBlame } from "../../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { CallVisitor } from "../history/call-lists.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { WritesByZxid } from "../history/writes-by-zxid.ts";
import { referTo, referToWrite } from "../history/describe.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { type StatVisitor, forEachStat } from "../history/for-each-stat.ts";
import type { ZnodeCall } from "../history/calls.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * Writes take effect in real-time order: a write that began after another was acknowledged has a greater
 * zxid, and no two writes have the same one. The visitor receives the history's `writesWithZxid`, in the
 * order of their invocations.
 */
export function writeOrderVisitor(
  { newestReplies }: Pick<ZookeeperHistory, "newestReplies">,
  acknowledgedZxid: WritesByZxid,
  guarantee: GuaranteeCheck,
): CallVisitor {
  const newestBefore = newestReplies.writes.cursor();
  return (call) => {
    const before = newestBefore(call.invokedAt);
    if (before !== undefined && before.zxid >= call.zxid) {
      guarantee.broken({
        kind: "write-against-real-time",
        details: { write: referToWrite(call), earlier: referToWrite(before) },
        at: call.reply,
        with: [before.invocation, before.completion, call.invocation],
        blame: unknownBlame,
      });
    }
    const other = acknowledgedZxid.at(call.zxid);
    if (other !== undefined && other !== call) {
      // Of two writes at one zxid, `acknowledgedZxid` has the one that was answered later.
      guarantee.broken({
        kind: "repeated-zxid",
        details: { write: referToWrite(call), other: referToWrite(other) },
        at: other.reply,
        with: [call.invocation, other.invocation, call.reply],
        blame: unknownBlame,
      });
    }
  };
}

/**
 * Nothing is read before it is written: no reply shows a zxid above its own, and no write gets a zxid that a
 * reply had reached before the write began.
 */
export class FutureCheck {
  readonly #guarantee = beginCheck("never-from-the-future");
  readonly #newestReadBefore: (index: number) => ZnodeCall | undefined;

  constructor({ newestReplies }: Pick<ZookeeperHistory, "newestReplies">) {
    this.#newestReadBefore = newestReplies.reads.cursor();
  }

  readonly visit: CallVisitor = (call) => {
    if (!call.isAnswered || call.zxid <= 0) return;
    if (call.hasOwnZxid) this.#checkWrite(call);
    forEachStat(call, this.#checkStat);
  };

  #checkWrite(write: ZnodeCall): void {
    const read = this.#newestReadBefore(write.invokedAt);
    this.#guarantee.checked();
    if (read === undefined || read.zxid < write.zxid) return;
    this.#guarantee.broken({
      kind: "write-behind-read",
      details: { read: referTo(read), write: referTo(write) },
      at: write.reply,
      with: [read.invocation, read.completion, write.invocation],
      blame: unknownBlame,
    });
  }

  readonly #checkStat: StatVisitor = (path, { czxid, mzxid, pzxid }, call) => {
    this.#guarantee.checked();
    if (mzxid <= call.zxid && pzxid <= call.zxid && czxid <= call.zxid) return;
    this.#guarantee.broken({
      kind: "stat-from-the-future",
      details: { operation: referTo(call), path, shown: Math.max(czxid, mzxid, pzxid) },
      at: call.reply,
      with: [call.invocation],
      path,
    });
  };

  verdict(): Verdict {
    return this.#guarantee.verdict("nothing is read before it is written", "responses");
  }
}
