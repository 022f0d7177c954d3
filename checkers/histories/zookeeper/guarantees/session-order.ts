import { countFrom } from "../../../../model/sequential/znodes/index.ts";
import { blameFor } from "../../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import type { CallVisitor } from "../history/call-lists.ts";
import { isUnknownSession, type ZnodeCall, unknownServer } from "../history/calls.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { referTo } from "../history/describe.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/**
 * A session never sees older data than before: the zxids of its replies never decrease, and each of its
 * writes has a greater zxid than all replies before. If the session has moved in between, this is the
 * guarantee of a single system image.
 */
export class SessionOrderCheck {
  readonly sameServer: GuaranteeCheck = beginCheck("session-order");
  readonly acrossServers: GuaranteeCheck = beginCheck("single-system-image");
  /** By session: the reply with the highest zxid so far. */
  readonly #newest = new Map<string, ZnodeCall>();

  readonly visit: CallVisitor = (call) => {
    // A server answers addAuth outside the order of the other requests.
    if (!call.isAnswered || call.op === "addAuth") return;
    // Recordings erase this zxid if the session may be local.
    if (call.op === "closeSession" && call.zxid === 0) return;
    if (call.zxid <= 0 || isUnknownSession(call.session)) {
      this.sameServer.notChecked("the history does not record their sessions and zxids");
      return;
    }
    // A write that never became a transaction has no place in the order of the zxids.
    if (call.isWrite && !call.hasOwnZxid) return;

    const newestCall = this.#newest.get(call.session);
    if (newestCall !== undefined) this.#checkPair(newestCall, call);
    // A stale reply does not lower the bar for the next one.
    if (newestCall === undefined || !goesBack(newestCall, call)) this.#newest.set(call.session, call);
  };

  #checkPair(earlierCall: ZnodeCall, laterCall: ZnodeCall): void {
    const areServersKnown = earlierCall.server !== unknownServer && laterCall.server !== unknownServer;
    const hasMoved = areServersKnown && earlierCall.server !== laterCall.server;
    const guarantee = hasMoved ? this.acrossServers : this.sameServer;
    guarantee.checked();
    if (!goesBack(earlierCall, laterCall)) return;
    guarantee.broken({
      kind: hasMoved ? "stale-after-move" : "session-goes-back",
      details: { session: laterCall.session, earlier: referTo(earlierCall), later: referTo(laterCall) },
      at: laterCall.reply,
      with: [earlierCall.invocation, earlierCall.completion, laterCall.invocation],
      blame: blameFor(laterCall),
    });
  }
}

/** A read may repeat the last zxid. A write is a new transaction, so it needs a higher one. */
function goesBack(earlierCall: ZnodeCall, laterCall: ZnodeCall): boolean {
  return laterCall.hasOwnZxid ? laterCall.zxid <= earlierCall.zxid : laterCall.zxid < earlierCall.zxid;
}

/**
 * Like `SessionOrderCheck`, without the zxids of replies. The versions of a znode that a session sees
 * never decrease. After its own setData, they are at least the version that it made.
 */
export class VersionOrderCheck {
  readonly guarantee: GuaranteeCheck = beginCheck("session-order-by-version");
  readonly #deletablePaths: ReadonlySet<string>;
  /** By session and path. */
  readonly #newest = new Map<string, Map<string, { call: ZnodeCall; czxid: number; version: number }>>();

  constructor({ deletablePaths }: Pick<ZookeeperHistory, "deletablePaths">) {
    this.#deletablePaths = deletablePaths;
  }

  readonly visit: CallVisitor = (call) => {
    const { stat, session, path } = call;
    if (stat === undefined || isUnknownSession(session) || call.op === "create") return;

    let seen = this.#newest.get(session);
    if (seen === undefined) this.#newest.set(session, (seen = new Map()));
    const newest = seen.get(path);
    // A znode that is created again starts at version 0.
    const hasSameCzxid = stat.czxid > 0 && stat.czxid === newest?.czxid;
    if (newest !== undefined && (hasSameCzxid || !this.#deletablePaths.has(path))) {
      this.guarantee.checked();
      const { call: last, version } = newest;
      // Versions wrap around at 32 bits, so `<` would not do.
      if (countFrom(version, stat.version) < 0) {
        this.guarantee.broken({
          kind: "version-goes-back",
          details: {
            session,
            earlier: referTo(last),
            later: referTo(call),
            versions: [version, stat.version],
          },
          at: call.reply,
          with: [last.invocation, last.completion, call.invocation],
          blame: blameFor(call, last),
          path,
        });
        // The higher version stays in `seen`, so that the next response is compared with it, too.
        return;
      }
    }
    if (newest === undefined) seen.set(path, { call, czxid: stat.czxid, version: stat.version });
    else [newest.call, newest.czxid, newest.version] = [call, stat.czxid, stat.version];
  };

  verdict(): Verdict {
    return this.guarantee.verdict("the versions that a session sees never decrease", "pairs of responses");
  }
}
