import { isResponse } from "../../model/history/index.ts";
import { fieldsOf } from "../../model/json.ts";
import {
  type ClientRequest,
  type ServerTraits,
  type Transaction,
  type ZnodeResponse,
  type ZnodeResult,
  ZnodeServer,
  digestVersion,
  isWrite,
  parseWatchEvent,
} from "../../model/sequential/znodes/index.ts";
import type { LoggedTransaction } from "../../model/server-disk.ts";
import { type Zxid, counterOf } from "../../model/zxid.ts";
import { unknownBlame } from "../blame.ts";
import type { BrokenGuarantee } from "../guarantee-check.ts";
import { noticeOf, type ValueDifference, type ReportWithout, completeReport } from "../sentences/index.ts";
import type { CommittedLog } from "../transaction-logs/index.ts";
import { findDifference } from "./difference.ts";
import {
  type ConnectionState,
  type Exchange,
  referTo,
  superuser,
  writesByHeader,
  hasSessionId,
  writesByZxid,
  pathOf,
} from "./exchanges.ts";
import { type ForeignClients, RestrictedPaths, circumstantialErrors, comparable } from "./foreign-clients.ts";
import { Quotas } from "./quotas.ts";
import { TransactionChecker, sessionErrors } from "./transactions.ts";
import { differOnlyInDeletions, differenceOfEvents } from "./watch-events.ts";

export type Topic = "transactions" | "responses" | "watch-events";

/** Something that the model does differently. */
export type ResponseMismatch = BrokenGuarantee & {
  readonly topic: Topic;
  /** Equal for the same transaction or answer in every replay. */
  readonly key: number;
};

/** What is wrong with a response, apart from which one it is. */
type WrongResponse = ReportWithout<"answered">;

export interface LogReplayResult {
  readonly mismatches: readonly ResponseMismatch[];
  readonly checked: Readonly<Record<Topic, number>>;
  /** The number of cases that were left out, by reason. */
  readonly skipped: Readonly<Record<Topic, ReadonlyMap<string, number>>>;
}

const purged = "their part of the logs was purged";

/** Applies a log, and lets the model answer each request at the zxid of its reply. O(n log n). */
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
 * compared until the tree's digest equals one in the log. From then on the tree is *exact*.
 */
class LogReplay implements LogReplayResult {
  readonly mismatches: ResponseMismatch[] = [];
  readonly checked = { transactions: 0, responses: 0, "watch-events": 0 };
  readonly skipped = { transactions: new Map(), responses: new Map(), "watch-events": new Map() };
  readonly #log: CommittedLog;
  readonly #traits: ServerTraits;
  readonly #server: ZnodeServer<ConnectionState>;
  readonly #quotas: Quotas;
  readonly #transactions: TransactionChecker;
  /** False while the tree may have effects of later transactions. */
  #isExact: boolean;
  /** Set if the history is the traffic of other people's clients, whose identities are unknown. */
  readonly #foreign: ForeignClients | undefined;
  /** For such clients: the paths whose watch events an ACL may hide. */
  readonly #restricted: RestrictedPaths | undefined;
  /**
   * The last transaction's request, and its response. That is unknown if the tree may have had the
   * transaction's effect before.
   */
  #applied:
    | { readonly exchange: Exchange | undefined; readonly result: ZnodeResponse | undefined }
    | undefined;
  /** The transaction that is being applied; -1 between them. */
  #cause: Zxid = -1;

  constructor(log: CommittedLog, traits: ServerTraits, foreign: ForeignClients | undefined) {
    this.#foreign = foreign;
    this.#restricted = foreign && new RestrictedPaths(log.start);
    this.#log = log;
    this.#traits = traits;
    this.#isExact = log.start.lastProcessedZxid === 0;
    this.#server = new ZnodeServer<ConnectionState>({
      features: traits.features,
      tree: log.start,
      deliver: ({ expectedEvents }, event) => expectedEvents.push({ event, cause: this.#cause }),
      identities: ({ identities }) => (traits.checksAcls ? identities : [...identities, ...superuser]),
      session: ({ session }) => session,
    });
    this.#quotas = new Quotas(this.#server.tree);
    this.#transactions = new TransactionChecker(this.#server.tree, traits, this.#quotas, foreign);
  }

  run(exchanges: readonly Exchange[]): LogReplayResult {
    const requestOf = (this.#foreign === undefined ? writesByHeader : writesByZxid)(exchanges);
    const zxidOf = ({ completion }: Exchange): Zxid => completion.zxid ?? 0;
    const answered = exchanges
      .filter(({ completion }) => isResponse(completion))
      .toSorted((a, b) => zxidOf(a) - zxidOf(b));

    let next = 0;
    for (const record of this.#log.records) {
      const { header } = record.transaction;
      while (next < answered.length && zxidOf(answered[next]!) < header.zxid)
        this.#checkExchange(answered[next++]!);
      this.#apply(record, requestOf(header));
    }

    const end = this.#server.tree.lastProcessedZxid;
    for (const exchange of answered.slice(next))
      if (this.#foreign !== undefined && zxidOf(exchange) > end)
        this.#skip("responses", "the log ends before them");
      else this.#checkExchange(exchange);
    return this;
  }

  #apply({ transaction, digest }: LoggedTransaction, exchange: Exchange | undefined): void {
    const { header, body } = transaction;
    this.#checkTransaction(transaction, exchange);

    this.#restricted?.note(body);
    this.#cause = header.zxid;
    const response = this.#server.apply(header, body);
    this.#cause = -1;
    this.#applied = { exchange, result: this.#isExact ? response : undefined };
    this.#isExact ||= this.#treeMatches(digest);
  }

  #treeMatches(digest: LoggedTransaction["digest"]): boolean {
    const { tree } = this.#server;
    if (digest?.version !== digestVersion || Number(digest.value) !== tree.digest) return false;
    // The digest does not cover ACLs, and the snapshot may be that of a server which has lost one.
    return [...tree.entries()].every(([, { acl }]) => acl.length > 0);
  }

  #checkTransaction(transaction: Transaction, exchange: Exchange | undefined): void {
    // The checker tracks sessions, so it must also see the transactions that are skipped.
    const fit = this.#transactions.evaluate(transaction, exchange);
    if (!this.#isExact) return this.#skip("transactions", purged);
    if (fit === "undecided")
      return this.#skip(
        "transactions",
        "the leader may not have applied a change of an ACL, a quota or a session yet",
      );
    if (fit === undefined) return;
    this.checked.transactions++;
    if (fit === "right") return;

    const { header, body } = transaction;
    const cause = exchange === undefined ? body.type : referTo(exchange);
    this.mismatches.push({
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

  #checkExchange(exchange: Exchange): void {
    const { connectionState } = exchange;
    connectionState.identities = exchange.identities;
    const isResultUnknown = this.#applied?.exchange === exchange && this.#applied.result === undefined;
    if (this.#isExact && !isResultUnknown) {
      this.#checkResponse(exchange);
    } else {
      // The model does not execute this request, so it may miss a watch.
      connectionState.isComplete = false;
      this.#skip("responses", purged);
    }

    if (!connectionState.isComplete)
      this.#skip("watch-events", "the beginning of their connection is missing", exchange.events.length);
    else this.#compareEvents(exchange);
    connectionState.expectedEvents = [];
    if (connectionState.last === exchange) this.#server.disconnect(connectionState);
  }

  #checkResponse(exchange: Exchange): void {
    // This needs the model's watches as they are before the request.
    const imitatedDefect = this.#findImitatedDefect(exchange);
    const deviation = this.#executeAndCompare(exchange) ?? imitatedDefect;
    if (deviation === undefined) return;
    const { request, invocation, completion } = exchange;
    this.mismatches.push({
      topic: "responses",
      key: completion.index,
      ...completeReport("answered", referTo(exchange), deviation),
      at: completion,
      with: [invocation],
      path: pathOf(request),
    });
  }

  /**
   * The model imitates some defects of old releases, so that it can check what follows. They are findings all
   * the same.
   */
  #findImitatedDefect({ request, completion, connectionState }: Exchange): WrongResponse | undefined {
    const { eventsNeedRead, watchModesCoexist } = this.#traits.features;
    if (completion.type !== "ok") return undefined;
    if (request.op === "exists" && !eventsNeedRead) {
      const { error } = this.#server.respond({ op: "getData", path: request.path }, connectionState);
      if (error === "NoAuth") return { kind: "exists-without-permission", details: {} };
    }
    if (request.op === "removeWatches" && request.kind !== "any" && !watchModesCoexist) {
      const isPersistent = this.#server.hasPersistentWatch(request.path, connectionState);
      if (isPersistent) return { kind: "half-removed-watch", details: { removed: request.kind } };
    }
    return undefined;
  }

  /** The rule that a wrong result breaks. */
  #wrongResultKind({ request, completion }: Exchange): "foreign-watch" | "wrong-write-result" | "wrong-read" {
    const { persistentWatches, watchModesCoexist } = this.#traits.features;
    if (request.op === "checkWatches" && completion.type === "ok" && persistentWatches && !watchModesCoexist)
      return "foreign-watch";
    return isWrite(request) ? "wrong-write-result" : "wrong-read";
  }

  /** Lets the model execute a read, which may set watches. A write has the result of its transaction. */
  #executeAndCompare(exchange: Exchange): WrongResponse | undefined {
    const { request, completion, connectionState } = exchange;
    const { zxid = 0, error = "ok" } = completion;
    if (sessionErrors.has(error)) return undefined;
    const dependsOnClient =
      circumstantialErrors.has(error) ||
      request.op === "whoAmI" ||
      (request.op === "getEphemerals" && !hasSessionId(connectionState));
    if (this.#foreign !== undefined && dependsOnClient) {
      this.#skip("responses", "they depend on who the client is");
      return undefined;
    }
    // The log was applied up to this zxid, so the tree is there unless the log lacks it. A zxid such as 2:0
    // only marks the start of an epoch, and is in no log.
    if (counterOf(zxid) > 0 && zxid !== this.#server.tree.lastProcessedZxid)
      return { kind: "uncommitted-zxid", details: {} };
    if (completion.f === "ping") return undefined;
    const dependsOnWatches = request.op === "checkWatches" || request.op === "removeWatches";
    if (dependsOnWatches && !connectionState.isComplete) return undefined;

    const logged = this.#applied?.exchange === exchange ? this.#applied.result : undefined;
    const expected = isWrite(request) ? logged : this.#server.respond(request, connectionState);
    // `acknowledged-on-disk` finds a successful write that the log lacks.
    if (expected === undefined)
      return error === "ok" ? undefined : { kind: "unlogged-refusal", details: { error } };
    return this.#compareResult(exchange, expected);
  }

  #compareResult(exchange: Exchange, expected: ZnodeResponse): WrongResponse | undefined {
    const { request, completion } = exchange;
    const found = { ...fieldsOf(completion.value), outcome: completion.error ?? "ok" };
    const deviation = (difference: ValueDifference | undefined): WrongResponse | undefined =>
      difference && { kind: this.#wrongResultKind(exchange), details: { difference } };
    // Servers write below /zookeeper without a transaction.
    if ("path" in request && request.path.startsWith("/zookeeper"))
      return deviation(this.#differenceOfCounters(exchange));

    this.checked.responses++;
    if (expected.error !== null) {
      const results = request.op === "multi" ? expected.results : undefined;
      return deviation(findDifference({ outcome: expected.error, results }, found));
    }

    const expectedResult = { outcome: "ok", ...this.#resultForRelease(request, expected.result) };
    if (this.#foreign !== undefined) {
      const visible = withoutUnsentStats(comparable(expectedResult, this.#foreign, "log"), found);
      return deviation(findDifference(visible, comparable(found, this.#foreign, "history")));
    }
    const wrong = findDifference(expectedResult, withoutAddresses(found));
    if (wrong === undefined || request.op !== "multi") return deviation(wrong);
    // A multi that only lacks the Stats of its creates gets a kind of its own.
    const apartFromStats = findDifference(withoutUnsentStats(expectedResult, found), found);
    return deviation(apartFromStats) ?? { kind: "multi-without-stat", details: { difference: wrong } };
  }

  /** Checks a read of a quota's counters, whose data begin like "count=3,bytes=17". */
  #differenceOfCounters({ request, completion }: Exchange): ValueDifference | undefined {
    const isCounted =
      request.op === "getData" && completion.type === "ok" && this.#traits.quotas !== "ignored";
    const data = isCounted ? this.#quotas.countersOf(request.path) : undefined;
    if (data === undefined) return undefined;
    this.checked.responses++;
    const [counters] = /^count=-?\d+,bytes=-?\d+/.exec(String(fieldsOf(completion.value)["data"])) ?? [];
    return findDifference({ data }, { data: counters });
  }

  /** The parts of the model's result that this request gets from this release. */
  #resultForRelease({ op }: ClientRequest, result: ZnodeResult): object {
    if (op === "check") return {};
    if (this.#traits.features.extendedOperations) return withoutAddresses(result);
    // Older releases return no Stat for a create, alone or in a multi.
    const results = result.results?.map((result) =>
      result.op === "create" ? { ...result, stat: undefined } : result,
    );
    return op === "create" ? { path: result.path } : { ...result, results };
  }

  #compareEvents(exchange: Exchange): void {
    const { completion } = exchange;
    const isChecked = (path: string): boolean => this.#restricted?.has(path) !== true;
    const expectedEvents = exchange.connectionState.expectedEvents.filter(({ event }) =>
      isChecked(event.path),
    );
    const events = exchange.events.filter((event) => isChecked(parseWatchEvent(event)!.path));
    if (events.length < exchange.events.length)
      this.#skip("watch-events", "an ACL may hide them", exchange.events.length - events.length);
    this.checked["watch-events"] += Math.max(expectedEvents.length, events.length);
    const difference = differenceOfEvents(expectedEvents, events);
    if (difference === undefined) return;

    const isAboutDeletions = this.#traits.optimizedWatches && differOnlyInDeletions(expectedEvents, events);
    const { missed, sent } = difference;
    const kind = missed === undefined ? "unexpected-watch-event" : "missed-watch-event";
    this.mismatches.push({
      topic: "watch-events",
      key: completion.index,
      kind: isAboutDeletions ? "wrong-child-watch" : kind,
      details: {
        case: "events-differ",
        before: referTo(exchange),
        missed: missed && noticeOf(missed),
        sent: sent && noticeOf(sent),
      },
      at: completion,
      with: [sent?.event],
      path: (missed ?? sent)?.path,
    });
  }

  #skip(topic: Topic, reason: string, count: number = 1): void {
    const counts = this.skipped[topic];
    counts.set(reason, (counts.get(reason) ?? 0) + count);
  }
}

/** The history does not have the clients' addresses, so only the digest identities of whoAmI are compared. */
function withoutAddresses(result: object): object {
  const { identities } = result as ZnodeResult;
  return identities === undefined
    ? result
    : { ...result, identities: identities.filter(({ scheme }) => scheme === "digest") };
}

/** A client may send a create or a getChildren of the older kind, whose response has no Stat. */
function withoutUnsentStats(expected: object, found: object): object {
  const wanted = expected as ZnodeResult;
  const given = found as ZnodeResult;
  const results = wanted.results?.map((result, i) =>
    result.op === "create" ? withoutUnsentStats(result, given.results?.[i] ?? {}) : result,
  );
  const isOptional = "path" in wanted || "children" in wanted;
  return { ...wanted, results, stat: isOptional && given.stat === undefined ? undefined : wanted.stat };
}
