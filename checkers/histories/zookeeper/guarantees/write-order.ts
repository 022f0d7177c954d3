import { unknownBlame } from "../../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { StepVisitor } from "../history/step-lists.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import type { WritesByZxid } from "../history/writes-by-zxid.ts";
import { referTo } from "../history/describe.ts";

/**
 * Writes take effect in real-time order: a write that began after another was acknowledged has a greater
 * zxid, and no two writes have the same one. The visitor receives the history's `writesWithZxid`, in the
 * order of their invocations.
 */
export function writeOrderVisitor(
  { newestReplies }: Pick<ZookeeperHistory, "newestReplies">,
  acknowledgedZxid: WritesByZxid,
  guarantee: GuaranteeCheck,
): StepVisitor {
  const newestBefore = newestReplies.writes.cursor();
  return (step) => {
    const before = newestBefore(step.invokedAt);
    if (before !== undefined && before.zxid >= step.zxid) {
      guarantee.broken({
        kind: "write-against-real-time",
        details: { write: referTo(step), earlier: referTo(before) },
        at: step.reply,
        with: [before.invocation, before.completion, step.invocation],
        blame: unknownBlame,
      });
    }
    const other = acknowledgedZxid.at(step.zxid);
    if (other !== undefined && other !== step) {
      // Of two writes at one zxid, `acknowledgedZxid` has the one that was answered later.
      guarantee.broken({
        kind: "repeated-zxid",
        details: { write: referTo(step), other: referTo(other) },
        at: other.reply,
        with: [step.invocation, other.invocation, step.reply],
        blame: unknownBlame,
      });
    }
  };
}
