import { countFrom } from "../../../../model/sequential/znodes/index.ts";
import { blameFor } from "../../../verdicts/blame.ts";
import { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { StepVisitor } from "../history/step-lists.ts";
import { isUnknownSession, type Step, unknownServer } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../history/describe.ts";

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

  readonly visit: StepVisitor = (step) => {
    // A server answers addAuth outside the order of the other requests.
    if (!step.isAnswered || step.op === "addAuth") return;
    // Recordings erase this zxid if the session may be local.
    if (step.op === "closeSession" && step.zxid === 0) return;
    if (step.zxid <= 0 || isUnknownSession(step.session)) {
      this.sameServer.notChecked("the history does not record their sessions and zxids");
      return;
    }
    // A write that never became a transaction has no place in the order of the zxids.
    if (step.isWrite && !step.hasOwnZxid) return;

    const newestStep = this.#newest.get(step.session);
    if (newestStep !== undefined) this.#checkPair(newestStep, step);
    // A stale reply does not lower the bar for the next one.
    if (newestStep === undefined || !goesBack(newestStep, step)) this.#newest.set(step.session, step);
  };

  #checkPair(earlierStep: Step, laterStep: Step): void {
    const areServersKnown = earlierStep.server !== unknownServer && laterStep.server !== unknownServer;
    const hasMoved = areServersKnown && earlierStep.server !== laterStep.server;
    const guarantee = hasMoved ? this.acrossServers : this.sameServer;
    guarantee.checked();
    if (!goesBack(earlierStep, laterStep)) return;
    guarantee.broken({
      kind: hasMoved ? "stale-after-move" : "session-goes-back",
      details: { session: laterStep.session, earlier: referTo(earlierStep), later: referTo(laterStep) },
      at: laterStep.reply,
      with: [earlierStep.invocation, earlierStep.completion, laterStep.invocation],
      blame: blameFor(laterStep),
    });
  }
}

/** A read may repeat the last zxid. A write is a new transaction, so it needs a higher one. */
function goesBack(earlierStep: Step, laterStep: Step): boolean {
  return laterStep.hasOwnZxid ? laterStep.zxid <= earlierStep.zxid : laterStep.zxid < earlierStep.zxid;
}

/**
 * Like `SessionOrderCheck`, without the zxids of replies. The versions of a znode that a session sees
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

  readonly visit: StepVisitor = (step) => {
    const { stat, session, path } = step;
    if (stat === undefined || isUnknownSession(session) || step.op === "create") return;

    let seen = this.#newest.get(session);
    if (seen === undefined) this.#newest.set(session, (seen = new Map()));
    const last = seen.get(path);
    // A znode that is created again starts at version 0.
    const hasSameCzxid = stat.czxid > 0 && stat.czxid === last?.stat?.czxid;
    if (last !== undefined && (hasSameCzxid || !this.#deletablePaths.has(path))) {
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
        // The higher version stays in `seen`, so that the next response is compared with it, too.
        return;
      }
    }
    seen.set(path, step);
  };

  verdict(): Verdict {
    return this.guarantee.verdict("the versions that a session sees never decrease", "pairs of responses");
  }
}
