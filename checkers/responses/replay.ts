import { isResponse } from "../../model/history/index.ts";
import {
  type ServerTraits,
  type Transaction,
  type ZnodeResponse,
  ZnodeServer,
  digestVersion,
} from "../../model/sequential/znodes/index.ts";
import type { LoggedTransaction } from "../../model/server-disk.ts";
import type { Zxid } from "../../model/zxid.ts";
import { unknownBlame } from "../blame.ts";
import { SortedCursor } from "../collections.ts";
import { completeReport } from "../sentences/index.ts";
import type { CommittedLog } from "../transaction-logs/index.ts";
import { initialZxid } from "../zxids.ts";
import { type Exchange, type RecordedConnection, referTo, superuser, pathOf } from "./exchanges.ts";
import { writesByHeader, writesByZxid } from "./logged-writes.ts";
import type { ForeignClients } from "./foreign-clients.ts";
import type { ModelConnection } from "./model-connection.ts";
import { Quotas } from "./quotas.ts";
import { type LogReplayResult, ReplayTally } from "./replay-tally.ts";
import { ResponseChecker } from "./response-checker.ts";
import { TransactionChecker } from "./transactions.ts";
import { WatchEventChecker } from "./watch-events.ts";

// Why something is not compared.
const purged = "their part of the logs was purged";
const inFlight = "the leader may not have applied a change of an ACL, a quota or a session yet";

/** The cause of a watch event that a request has triggered. */
const noTransaction: Zxid = -1;

interface AppliedWrite {
  readonly exchange: Exchange;
  /** "unknown" if the tree was not verified, and so may have had the write's effect before. */
  readonly result: ZnodeResponse | "unknown";
}

/**
 * Applies a log, and lets the model answer each request at the zxid of its reply. It changes none of its
 * arguments. O(n log n).
 */
export function replay(
  log: CommittedLog,
  exchanges: readonly Exchange[],
  traits: ServerTraits,
  foreign?: ForeignClients,
): LogReplayResult {
  return new LogReplay(log, traits, foreign).run(exchanges);
}

/**
 * Runs the znode model through the log. Each transaction is first compared with the one that the model would
 * prepare, and then applied. The responses with its zxid follow: a write must have the result of that
 * transaction, and a read what the model now answers. Each response also ends a batch of watch events.
 *
 *     log:        1:5 setData /a                           1:6 delete /a
 *     responses:                   setData, getData at 1:5                 exists at 1:6
 *
 * After a purge, the log starts at a fuzzy snapshot, which may have effects of later transactions. Nothing is
 * compared until the tree's digest equals one in the log. From then on the tree is *verified*.
 */
class LogReplay {
  readonly #tally = new ReplayTally();
  readonly #log: CommittedLog;
  readonly #server: ZnodeServer<ModelConnection>;
  readonly #connections = new Map<RecordedConnection, ModelConnection>();
  readonly #transactions: TransactionChecker;
  readonly #responses: ResponseChecker;
  readonly #watchEvents: WatchEventChecker;
  /** True if the history is the traffic of other people's clients. */
  readonly #isForeign: boolean;

  // Where the replay stands.
  #isTreeVerified: boolean;
  /** The request of the last transaction, if the history has it. */
  #lastWrite: AppliedWrite | undefined;
  /** The transaction that is being applied, to which the model's watch events belong. */
  #currentZxid: Zxid = noTransaction;

  constructor(log: CommittedLog, traits: ServerTraits, foreign: ForeignClients | undefined) {
    this.#isForeign = foreign !== undefined;
    this.#log = log;
    this.#isTreeVerified = log.start.lastProcessedZxid === initialZxid;
    this.#server = new ZnodeServer<ModelConnection>({
      features: traits.features,
      tree: log.start,
      deliver: ({ expectedEvents }, event) => expectedEvents.push({ event, cause: this.#currentZxid }),
      identities: ({ identities }) => (traits.checksAcls ? identities : [...identities, ...superuser]),
      session: ({ session }) => session,
    });
    const quotas = new Quotas(this.#server.tree);
    this.#transactions = new TransactionChecker(this.#server.tree, traits, quotas, foreign);
    this.#responses = new ResponseChecker({
      server: this.#server,
      traits,
      quotas,
      foreign,
      tally: this.#tally,
    });
    this.#watchEvents = new WatchEventChecker(log.start, traits, foreign, this.#tally);
  }

  run(exchanges: readonly Exchange[]): LogReplayResult {
    const requestOf = this.#isForeign ? writesByZxid(exchanges) : writesByHeader(exchanges);
    const zxidOf = ({ completion }: Exchange): Zxid => completion.zxid ?? initialZxid;
    const answeredExchanges = exchanges.filter(({ completion }) => isResponse(completion));
    const lastByConnection = new Map(answeredExchanges.map((exchange) => [exchange.connection, exchange]));
    const answer = (exchange: Exchange): void => {
      const connection = this.#modelConnectionOf(exchange);
      this.#checkExchange(exchange, connection);
      if (lastByConnection.get(exchange.connection) === exchange) this.#server.disconnect(connection);
    };

    // The sort is stable, so responses with the same zxid stay in the order in which they arrived.
    const inZxidOrder = answeredExchanges.toSorted((a, b) => zxidOf(a) - zxidOf(b));
    const responses = new SortedCursor(inZxidOrder, zxidOf);
    for (const record of this.#log.records) {
      const { header } = record.transaction;
      while (responses.nextKey < header.zxid) answer(responses.take());
      this.#apply(record, requestOf(header));
    }

    while (!responses.isDone) {
      const exchange = responses.take();
      const isAfterLog = zxidOf(exchange) > this.#server.tree.lastProcessedZxid;
      // Foreign traffic may continue after the log was copied. For our own clients such a zxid is a finding.
      if (this.#isForeign && isAfterLog) this.#tally.skip("responses", "the log ends before them");
      else answer(exchange);
    }
    return this.#tally;
  }

  #modelConnectionOf({ connection: recorded, identities }: Exchange): ModelConnection {
    let connection = this.#connections.get(recorded);
    if (connection === undefined) {
      const { session, hasHandshake } = recorded;
      connection = { session, identities, expectedEvents: [], hasAllWatches: hasHandshake };
      this.#connections.set(recorded, connection);
    }
    return connection;
  }

  #apply({ transaction, digest }: LoggedTransaction, exchange: Exchange | undefined): void {
    const { header, body } = transaction;
    this.#checkTransaction(transaction, exchange);

    this.#watchEvents.noteTransaction(body);
    this.#currentZxid = header.zxid;
    const response = this.#server.apply(header, body);
    this.#currentZxid = noTransaction;

    // The order matters. The result depends on the tree before this transaction, and the digest only verifies
    // the tree after it.
    this.#lastWrite = exchange && { exchange, result: this.#isTreeVerified ? response : "unknown" };
    this.#isTreeVerified ||= this.#treeMatches(digest);
  }

  #treeMatches(digest: LoggedTransaction["digest"]): boolean {
    const { tree } = this.#server;
    if (digest?.version !== digestVersion || Number(digest.value) !== tree.digest) return false;
    // The digest does not cover ACLs, and the snapshot may be that of a server which has lost one.
    return [...tree.entries()].every(([, { acl }]) => acl.length > 0);
  }

  #checkTransaction(transaction: Transaction, exchange: Exchange | undefined): void {
    // The checker tracks sessions, so it must also see the transactions that are skipped.
    const fit = this.#transactions.checkNext(transaction, exchange);
    if (!this.#isTreeVerified) return this.#tally.skip("transactions", purged);
    if (fit === "undecided") return this.#tally.skip("transactions", inFlight);
    if (fit === "not compared") return;
    this.#tally.checked.transactions++;
    if (fit === "right") return;

    const { header, body } = transaction;
    const cause = exchange === undefined ? body.type : referTo(exchange);
    this.#tally.mismatches.push({
      topic: "transactions",
      key: header.zxid,
      ...completeReport("logged", { cause, zxid: header.zxid }, fit),
      at: exchange?.completion,
      with: [exchange?.invocation],
      blame: unknownBlame,
      path: pathOf(exchange?.request ?? body),
      zxid: header.zxid,
    });
  }

  #checkExchange(exchange: Exchange, connection: ModelConnection): void {
    connection.identities = exchange.identities;
    // The response to a write has the zxid of its transaction, so that must be the one that was applied last.
    const writeResult = this.#lastWrite?.exchange === exchange ? this.#lastWrite.result : undefined;
    if (this.#isTreeVerified && writeResult !== "unknown") {
      this.#responses.check(exchange, connection, writeResult);
    } else {
      // The model does not execute this request, so it may miss a watch.
      connection.hasAllWatches = false;
      this.#tally.skip("responses", purged);
    }

    // The response ends the connection's batch of watch events.
    this.#watchEvents.check(exchange, connection);
    connection.expectedEvents = [];
  }
}
