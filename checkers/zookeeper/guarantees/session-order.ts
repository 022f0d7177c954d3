import { countFrom } from "../../../model/sequential/znodes/index.ts";
import { blameFor } from "../../blame.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import type { Verdict } from "../../verdict.ts";
import type { StepVisitor } from "../history/show-steps.ts";
import { isUnknownSession, type Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "./describe.ts";

/**
 * A session never sees older data than before: the zxids of its replies never decrease, and each of its
 * writes has a greater zxid than all replies before. If the session has moved in between, this is the
 * guarantee of a single system image.
 */
export class SessionOrderCheck {
  readonly sameServer: GuaranteeCheck = new GuaranteeCheck(
    "session-order",
    "A session never sees older data than before.",
  );
  readonly acrossServers: GuaranteeCheck = new GuaranteeCheck(
    "single-system-image",
    "A session never sees older data than before, even after it moves to another server.",
  );
  /** By session: the reply with the highest zxid so far. */
  readonly #newest = new Map<string, Step>();

  /** Receives all steps in the order of their invocations. */
  readonly visit: StepVisitor = (step) => {
    if (!step.isAnswered || step.op === "addAuth") return;
    // Recordings erase this zxid if the session may be local.
    if (step.op === "closeSession" && step.zxid === 0) return;
    if (step.zxid <= 0 || isUnknownSession(step.session)) {
      this.sameServer.notChecked("the history does not record their sessions and zxids");
      return;
    }
    // A write has a position if its zxid is that of its own transaction.
    if (step.isWrite && !step.hasPosition) return;

    const newest = this.#newest.get(step.session);
    if (newest !== undefined) this.#checkPair(newest, step);
    // A stale reply does not lower the bar for the next one.
    if (newest === undefined || !goesBack(newest, step)) this.#newest.set(step.session, step);
  };

  #checkPair(earlier: Step, later: Step): void {
    const areServersKnown = earlier.server !== "" && later.server !== "";
    const hasMoved = areServersKnown && earlier.server !== later.server;
    const guarantee = hasMoved ? this.acrossServers : this.sameServer;
    guarantee.checked();
    if (!goesBack(earlier, later)) return;
    guarantee.broken({
      kind: hasMoved ? "stale-after-move" : "session-goes-back",
      details: { session: later.session, earlier: referTo(earlier), later: referTo(later) },
      at: later.reply,
      with: [earlier.invocation, earlier.completion, later.invocation],
      blame: blameFor(later),
    });
  }
}

/** A read may repeat the last zxid. A write is a new transaction, so it needs a higher one. */
function goesBack(earlier: Step, later: Step): boolean {
  return later.hasPosition ? later.zxid <= earlier.zxid : later.zxid < earlier.zxid;
}

/**
 * Like `SessionOrderCheck`, without zxids. On a znode that nobody deletes, the versions that a session sees
 * never decrease. After its own setData, they are at least the version that it made.
 */
export class VersionOrderCheck {
  readonly guarantee: GuaranteeCheck = new GuaranteeCheck(
    "session-order-by-version",
    "A session never sees the version of a znode decrease.",
  );
  readonly #deletablePaths: ReadonlySet<string>;
  /** By session and path. */
  readonly #newest = new Map<string, Map<string, Step>>();

  constructor({ deletablePaths }: Pick<ZookeeperHistory, "deletablePaths">) {
    this.#deletablePaths = deletablePaths;
  }

  /** Receives all steps in the order of their invocations. */
  readonly visit: StepVisitor = (step) => {
    const { stat, session, path } = step;
    if (stat === undefined || isUnknownSession(session)) return;
    if (step.op === "create" || this.#deletablePaths.has(path)) return;

    let seen = this.#newest.get(session);
    if (seen === undefined) this.#newest.set(session, (seen = new Map()));
    const last = seen.get(path);
    if (last !== undefined) {
      this.guarantee.checked();
      const version = last.stat?.version ?? 0;
      // Versions wrap around at 32 bits, so `<` would not do.
      if (countFrom(version, stat.version) < 0) {
        this.guarantee.broken({
          kind: "version-goes-back",
          details: {
            session,
            earlier: referTo(last),
            later: referTo(step),
            versions: [version, stat.version],
          },
          at: step.reply,
          with: [last.invocation, last.completion, step.invocation],
          blame: blameFor(step, last),
          path,
        });
        return;
      }
    }
    seen.set(path, step);
  };

  verdict(): Verdict {
    return this.guarantee.verdict("the versions that a session sees never decrease", "pairs of responses");
  }
}
