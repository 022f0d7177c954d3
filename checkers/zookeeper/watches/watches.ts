import { sumBy } from "../../collections.ts";
import { GuaranteeCheck } from "../../guarantee-check.ts";
import type { Doubt } from "../../sentences/index.ts";
import { referTo } from "../guarantees/describe.ts";
import { isUnknownSession, type Step } from "../history/steps.ts";
import type { WatchStep, ZookeeperHistory } from "../history/zookeeper-history.ts";
import { SuspectServers } from "../replay/suspects.ts";
import { ConnectionsWithZxids } from "./connections-with-zxids.ts";
import type { ConnectionContext } from "./server-side.ts";
import { visitInOrder } from "./visit-in-order.ts";
import { WatchedChanges, type WatchedReplay } from "./watched-changes.ts";
import { Connection } from "./connection.ts";
import { WatchViolations } from "./violations.ts";
import { pathsOf, relativeZxidOf } from "./watch-kinds.ts";

/*
 * How watches are checked: the replay shows how the tree changed. A `Connection` is one session's connection
 * to one server, and knows which watches that server holds for it. Replies and events of a connection come in
 * one order, and replies have zxids. That determines what the server has to send, so each event is compared
 * with the next expected one. The slow twin (`testing/watches-twin.ts`) tries all ways in which the servers
 * may have answered. Both must agree.
 *
 * For example, if /a is written at zxids 7 and 8, a connection with a one-shot watch must deliver:
 *
 *     reply to getData /a (zxid 5), any reply (6), NodeDataChanged /a, any reply (7), any reply (8)
 */

/**
 * Checks watches, connection by connection. Every event comes from a watch. A one-shot watch sends one event,
 * a persistent one an event for each change. Events come in the order of their changes, and before any reply
 * that shows the change. None is missing while the connection lasts. Watches that are set again after a
 * reconnection report missed changes at once. Changes that a persistent watch misses while disconnected are
 * only counted, because ZooKeeper does not report them.
 *
 * The check is exact if the changes of a path and the zxids of the replies are known. Transactions are
 * applied in the order of their zxids, and a connection is FIFO. So the reply of zxid z comes after the
 * events of all transactions up to z, and before those of later ones. Replies with the same zxid are in the
 * order of their requests, and the reports of a setWatches come right before its reply. This determines the
 * one sequence that the server must have sent (`Connection`). A history is accepted if and only if the
 * delivered messages are a beginning of that sequence, contain all replies, and each reply lies between its
 * invocation and its completion. The zxids of events are not needed for that, but they must fit. Servers
 * before 3.9 send none, and replace a watch's mode by the next one. A connection counts as one to such a
 * server if none of its events has a zxid.
 *
 * The check never blames a server for something that the history leaves open. It does not check:
 * - the order of events of different paths of one transaction;
 * - missing events of paths whose ACL may hide them, which the verdict counts;
 * - the responses of removeWatches.
 *
 * It is lenient where unknown changes are possible. An event still needs a watch that can have sent it. These
 * cases are:
 * - on connections without zxids, and in reports of setWatches: paths that unanswered writes may have
 *   changed, nodes that disappear with their session or their time, and nodes that are older than the
 *   history;
 * - a request that was lost on a connection without zxids;
 * - several requests that were lost together, each by itself, and a lost setWatches or removeWatches;
 * - watches that were set by replies without a zxid;
 * - an event that the uncertain watches of several requests explain: it uses up none of them;
 * - replies that were recorded after the end of their connection;
 * - everything after an unanswered operation, if no session event shows that its connection has ended.
 */
export function checkWatches(history: ZookeeperHistory, replay: WatchedReplay): GuaranteeCheck {
  return new WatchCheck(history, replay).run();
}

class WatchCheck {
  readonly #guarantee = new GuaranteeCheck(
    "watches",
    "A watch reports every change once, in order, and before its client can read the change.",
  );
  readonly #history: ZookeeperHistory;
  readonly #context: ConnectionContext;
  readonly #connections = new Map<string, Connection>();
  /** The sessions with a connection that began in the history. */
  readonly #connectedSessions = new Set<string>();

  constructor(history: ZookeeperHistory, replay: WatchedReplay) {
    this.#history = history;
    let withZxids: ConnectionsWithZxids | undefined;
    // In an excerpt, a connection that began earlier may have watches whose requests are not shown.
    const mayHaveUnseenWatches = (session: string): boolean =>
      replay.isExcerpt && !this.#connectedSessions.has(session);
    this.#context = {
      changes: new WatchedChanges(replay, history),
      missedChanges: replay.missed,
      mayHide: (path) => history.unreadable.has(path),
      violations: new WatchViolations({
        guarantee: this.#guarantee,
        events: history.events,
        suspects: new SuspectServers(replay.contradictions),
        mayHaveUnseenWatches,
        doubt: findDoubt(history),
      }),
      sendsZxids: (session, index) => (withZxids ??= new ConnectionsWithZxids(history)).has(session, index),
    };
  }

  run(): GuaranteeCheck {
    visitInOrder(this.#history, {
      onInvocation: (step) => this.#connectionFor(step.session, step.invokedAt).onInvocation(step),
      onCompletion: (step) => this.#onCompletion(step),
      onWatchEvent: (watch) => this.#onWatchEvent(watch),
      connectionChanged: (session) => {
        this.#connectedSessions.add(session);
        // Watches end with their connection. `#connectionFor` makes an empty one at the session's next step.
        this.#connections.delete(session);
      },
    });
    return this.#guarantee;
  }

  #onCompletion(step: Step): void {
    if (!step.isAnswered) {
      // A request that was sent and got no response may have ended its connection.
      if (step.outcome === "unknown") this.#connections.get(step.session)?.onUnansweredRequest();
      return;
    }
    if (step.op === "setWatches" && step.outcome === "ok") this.#countMissedChanges(step);
    else if (step.setsWatches && this.#context.mayHide(step.path))
      this.#guarantee.notChecked(
        "their znodes have ACLs that may hide them, so a missing one proves nothing",
      );
    this.#connectionFor(step.session, step.completedAt).onResponse(step);
  }

  #onWatchEvent(watch: WatchStep): void {
    // Such an event confirms a removeWatches, and reports no change.
    if (watch.type.endsWith("Removed")) return;
    this.#guarantee.checked();
    this.#connectionFor(watch.session, watch.index).onWatchEvent(watch);
  }

  #connectionFor(session: string, index: number): Connection {
    let connection = this.#connections.get(session);
    if (connection === undefined) {
      connection = new Connection(this.#context, session, index);
      this.#connections.set(session, connection);
    }
    return connection;
  }

  /**
   * Counts what changed while the client was away: from its last zxid (`relativeZxid`) to this setWatches.
   */
  #countMissedChanges(step: Step): void {
    const { missedChanges, changes, mayHide } = this.#context;
    this.#guarantee.checked(missedChanges.get(step)?.filter(({ path }) => !mayHide(path)).length ?? 0);

    const lastSeenZxid = relativeZxidOf(step);
    const persistentPaths = [...pathsOf(step, "persistent"), ...pathsOf(step, "persistentRecursive")];
    const unreported = sumBy(persistentPaths, (path) => changes.countBetween(path, lastSeenZxid, step.zxid));
    if (unreported > 0) this.#guarantee.count("changes missed by persistent watches", unreported);
  }
}

/** The reason why it is not certain which connection has which watches; undefined if it is. */
function findDoubt({ watching, open }: ZookeeperHistory): Doubt | undefined {
  const isUnknown = ({ session }: Step): boolean => isUnknownSession(session);
  // An unanswered request matters too: it may have ended the connection of any session, and so its watches.
  const unknown = watching.find(isUnknown) ?? open.find(isUnknown);
  return unknown && { withoutSession: referTo(unknown) };
}
