import { fieldsOf } from "../../model/json.ts";
import {
  type ClientRequest,
  type ServerTraits,
  type ZnodeResponse,
  type ZnodeResult,
  ZnodeServer,
  isWrite,
} from "../../model/sequential/znodes/index.ts";
import { counterOf } from "../../model/zxid.ts";
import { type ReportWithout, type ValueDifference, completeReport } from "../sentences/index.ts";
import { isInSystemTree } from "../zookeeper/index.ts";
import { initialZxid } from "../zxids.ts";
import { findDifference } from "./difference.ts";
import { type Exchange, hasSessionId, pathOf, referTo } from "./exchanges.ts";
import { type ForeignClients, circumstantialErrors, comparable } from "./foreign-clients.ts";
import type { ModelConnection } from "./model-connection.ts";
import { Quotas } from "./quotas.ts";
import { ReplayTally } from "./replay-tally.ts";
import { sessionErrors } from "./transactions.ts";

/** What is wrong with a response, apart from which one it is. */
type WrongResponse = ReportWithout<"answered">;

interface ResponseContext {
  /** The model. The caller applies the log to it, up to the zxid of each response. */
  readonly server: ZnodeServer<ModelConnection>;
  readonly traits: ServerTraits;
  readonly quotas: Quotas;
  /** Set if the history is the traffic of other people's clients, whose identities are unknown. */
  readonly foreign: ForeignClients | undefined;
  readonly tally: ReplayTally;
}

/** Compares the response of a real server with that of the model. An *exchange* is a request and response. */
export class ResponseChecker {
  readonly #traits: ServerTraits;
  readonly #server: ZnodeServer<ModelConnection>;
  readonly #quotas: Quotas;
  readonly #foreign: ForeignClients | undefined;
  readonly #tally: ReplayTally;

  constructor({ server, traits, quotas, foreign, tally }: ResponseContext) {
    this.#server = server;
    this.#traits = traits;
    this.#quotas = quotas;
    this.#foreign = foreign;
    this.#tally = tally;
  }

  /** `writeResult` is the result of the request's transaction, if the log has one. */
  check(exchange: Exchange, connection: ModelConnection, writeResult: ZnodeResponse | undefined): void {
    // This needs the model's watches as they are before the request.
    const imitatedDefect = this.#findImitatedDefect(exchange, connection);
    const deviation = this.#executeAndCompare(exchange, connection, writeResult) ?? imitatedDefect;
    if (deviation === undefined) return;

    const { request, invocation, completion } = exchange;
    this.#tally.mismatches.push({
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
  #findImitatedDefect(
    { request, completion }: Exchange,
    connection: ModelConnection,
  ): WrongResponse | undefined {
    const { eventsNeedRead, watchModesCoexist } = this.#traits.features;
    if (completion.type !== "ok") return undefined;

    if (request.op === "exists" && !eventsNeedRead) {
      // Such a release answers an exists without checking the ACL. A getData on the model shows whether the
      // client has the permission to read.
      const { error } = this.#server.respond({ op: "getData", path: request.path }, connection);
      if (error === "NoAuth") return { kind: "exists-without-permission", details: {} };
    }

    const removesOneKind = request.op === "removeWatches" && request.kind !== "any";
    if (removesOneKind && !watchModesCoexist) {
      const isPersistent = this.#server.hasPersistentWatch(request.path, connection);
      if (isPersistent) return { kind: "half-removed-watch", details: { removed: request.kind } };
    }
    return undefined;
  }

  /**
   * Lets the model execute a read, which may set watches. A write has the result of its transaction. The
   * model executes nothing that the server has refused for a reason which the model cannot know.
   */
  #executeAndCompare(
    exchange: Exchange,
    connection: ModelConnection,
    writeResult: ZnodeResponse | undefined,
  ): WrongResponse | undefined {
    const { request, completion } = exchange;
    const { zxid = initialZxid, error = "ok" } = completion;
    // These errors are about the session. They say nothing about the tree, so there is nothing to compare.
    if (sessionErrors.has(error)) return undefined;
    if (this.#foreign !== undefined && dependsOnClient(exchange)) {
      this.#tally.skip("responses", "they depend on who the client is");
      return undefined;
    }

    // The log was applied up to this zxid, so the tree is there unless the log lacks it. A zxid such as 2:0
    // only marks the start of an epoch, and is in no log.
    if (counterOf(zxid) > 0 && zxid !== this.#server.tree.lastProcessedZxid)
      return { kind: "uncommitted-zxid", details: {} };

    // A ping has only its zxid. A request about watches has no certain result if the model may lack some.
    if (completion.f === "ping") return undefined;
    const dependsOnWatches = request.op === "checkWatches" || request.op === "removeWatches";
    if (dependsOnWatches && !connection.hasAllWatches) return undefined;

    const expected = isWrite(request) ? writeResult : this.#server.respond(request, connection);
    if (expected !== undefined) return this.#compareResult(exchange, expected);
    // The log lacks this write. If it succeeded, the check `acknowledged-on-disk` reports that.
    return error === "ok" ? undefined : { kind: "unlogged-refusal", details: { error } };
  }

  /** Counts the response as checked, if there is something to compare it with. */
  #compareResult(exchange: Exchange, expected: ZnodeResponse): WrongResponse | undefined {
    const { request, completion } = exchange;
    // Servers write below /zookeeper without a transaction, so the model's tree does not apply there.
    if ("path" in request && isInSystemTree(request.path)) return this.#compareCounters(exchange);

    this.#tally.checked.responses++;
    const actual = { ...fieldsOf(completion.value), outcome: completion.error ?? "ok" };
    if (expected.error === null) return this.#compareWithSuccess(exchange, expected.result, actual);

    const results = request.op === "multi" ? expected.results : undefined;
    return this.#toFinding(exchange, findDifference({ outcome: expected.error, results }, actual));
  }

  /** `actual` has the fields of the real response, and its `outcome`: "ok" or an error. */
  #compareWithSuccess(exchange: Exchange, result: ZnodeResult, actual: object): WrongResponse | undefined {
    const { request } = exchange;
    const expected = { outcome: "ok", ...this.#resultForRelease(request, result) };
    if (this.#foreign !== undefined) {
      const visible = withoutUnsentStats(comparable(expected, this.#foreign, "log"), actual);
      return this.#toFinding(exchange, findDifference(visible, comparable(actual, this.#foreign, "history")));
    }

    const difference = findDifference(expected, withoutAddresses(actual));
    if (difference === undefined) return undefined;
    if (request.op !== "multi") return this.#toFinding(exchange, difference);

    // A multi that only lacks the Stats of its creates gets a kind of its own.
    const apartFromStats = findDifference(withoutUnsentStats(expected, actual), actual);
    if (apartFromStats === undefined) return { kind: "multi-without-stat", details: { difference } };
    return this.#toFinding(exchange, apartFromStats);
  }

  #toFinding(exchange: Exchange, difference: ValueDifference | undefined): WrongResponse | undefined {
    return difference && { kind: this.#wrongResultKind(exchange), details: { difference } };
  }

  /** The rule that a wrong result breaks. */
  #wrongResultKind({ request, completion }: Exchange): "foreign-watch" | "wrong-write-result" | "wrong-read" {
    const { persistentWatches, watchModesCoexist } = this.#traits.features;
    const hasOneModePerPath = persistentWatches && !watchModesCoexist;
    const hasFoundWatch = request.op === "checkWatches" && completion.type === "ok";
    if (hasFoundWatch && hasOneModePerPath) return "foreign-watch";
    return isWrite(request) ? "wrong-write-result" : "wrong-read";
  }

  /** Checks a read of a quota's counters, whose data begin like "count=3,bytes=17". */
  #compareCounters(exchange: Exchange): WrongResponse | undefined {
    const { request, completion } = exchange;
    if (request.op !== "getData" || completion.type !== "ok") return undefined;
    if (this.#traits.quotas === "ignored") return undefined;
    const data = this.#quotas.countersOf(request.path);
    if (data === undefined) return undefined;

    this.#tally.checked.responses++;
    const [counters] = /^count=-?\d+,bytes=-?\d+/.exec(String(fieldsOf(completion.value)["data"])) ?? [];
    return this.#toFinding(exchange, findDifference({ data }, { data: counters }));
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
}

function dependsOnClient({ request, completion, connection }: Exchange): boolean {
  if (circumstantialErrors.has(completion.error) || request.op === "whoAmI") return true;
  return request.op === "getEphemerals" && !hasSessionId(connection);
}

/** The history does not have the clients' addresses, so only the digest identities of whoAmI are compared. */
function withoutAddresses(result: object): object {
  const { identities } = result as ZnodeResult;
  return identities === undefined
    ? result
    : { ...result, identities: identities.filter(({ scheme }) => scheme === "digest") };
}

/** A client may send a create or a getChildren of the older kind, whose response has no Stat. */
function withoutUnsentStats(expected: object, actual: object): object {
  const expectedResult = expected as ZnodeResult;
  const actualResult = actual as ZnodeResult;
  const results = expectedResult.results?.map((result, i) =>
    result.op === "create" ? withoutUnsentStats(result, actualResult.results?.[i] ?? {}) : result,
  );
  // The result of a create has `path`, and that of a getChildren has `children`. An expected Stat that is
  // undefined matches anything in `findDifference`.
  const isOptional = "path" in expectedResult || "children" in expectedResult;
  return {
    ...expectedResult,
    results,
    stat: isOptional && actualResult.stat === undefined ? undefined : expectedResult.stat,
  };
}
