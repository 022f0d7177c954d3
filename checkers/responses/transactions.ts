import { isResponse } from "../../model/history/index.ts";
import {
  type AuthId,
  RequestPreparation,
  type ServerTraits,
  type SubRequest,
  type Transaction,
  type TransactionBody,
  type TransactionHeader,
  ZnodeTree,
  isWrite,
  parentPath,
  ttlOf,
  type RefusedPart,
  refusalIn,
  createsEphemeral,
} from "../../model/sequential/znodes/index.ts";
import type { ValueDifference, DetailsOf, ReportWithout } from "../sentences/index.ts";
import { differenceOf } from "./difference.ts";
import { type Exchange, superuser } from "./exchanges.ts";
import { type ForeignClients, circumstantialErrors, comparable } from "./foreign-clients.ts";
import { Quotas } from "./quotas.ts";

/** What is wrong with a transaction. The replay adds which one it is. */
type WrongTransaction = ReportWithout<"logged">;

/** What is wrong with a logged transaction; "undecided" if the leader may have seen an older state. */
export type TransactionFit = WrongTransaction | "right" | "undecided";

/** They depend on who owns the session, which the log does not say. */
export const sessionErrors: ReadonlySet<string | undefined> = new Set([
  "SessionExpired",
  "SessionMoved",
  "UnknownSession",
  "EphemeralOnLocalSession",
  "ThrottledOp",
]);

/** Compares transactions with those that the model's leader prepares. Call it for each one, before the tree applies it. */
export class TransactionChecker {
  readonly #tree: ZnodeTree;
  readonly #traits: ServerTraits;
  readonly #quotas: Quotas;
  readonly #foreign: ForeignClients | undefined;
  readonly #preparation: RequestPreparation;
  /** The global sessions; undefined if the log does not begin with the ensemble. */
  readonly #opened: Set<string> | undefined;
  readonly #closed = new Set<string>();
  /** Znodes that have lost a child with its session. */
  readonly #bereaved = new Set<string>();

  constructor(tree: ZnodeTree, traits: ServerTraits, quotas: Quotas, foreign?: ForeignClients) {
    this.#foreign = foreign;
    const { features, extendedTypes } = traits;
    this.#tree = tree;
    this.#opened = tree.lastProcessedZxid === 0 ? new Set() : undefined;
    this.#traits = traits;
    this.#quotas = quotas;
    this.#preparation = new RequestPreparation(tree, {
      features,
      extendedTypes,
      checkSessions: false,
      appliesAtOnce: true,
    });
  }

  /** Undefined if there is nothing to compare it with. */
  evaluate({ header, body }: Transaction, exchange: Exchange | undefined): TransactionFit | undefined {
    if (body.type === "deleteContainer") return this.#collection(header, body.path);
    if (body.type === "createSession") this.#opened?.add(header.session);
    if (body.type === "closeSession") {
      const own = [...this.#tree.ephemeralsOf(header.session)];
      this.#closed.add(header.session);
      for (const path of own) this.#bereaved.add(parentPath(path));
      return checked(body.paths === null ? undefined : differenceOf({ paths: own }, body));
    }
    if (exchange === undefined || !isWrite(exchange.request)) return undefined;
    const foreign = this.#foreign;
    const request = foreign === undefined ? exchange.request : comparable(exchange.request, foreign, false);
    const refusal = refusalIn(body);
    if (foreign !== undefined && circumstantialErrors.has(refusal?.error)) return "undecided";
    const isStillLocal =
      this.#traits.localSessions &&
      this.#opened?.has(header.session) === false &&
      isResponse(exchange.completion);
    if (
      isStillLocal &&
      createsEphemeral(request) &&
      (refusal?.error === "SessionExpired" || refusal?.error === "UnknownSession")
    )
      return {
        details: { error: refusal.error },
        kind: "session-not-upgraded",
      };
    if (request.op === "reconfig" || request.op === "closeSession" || sessionErrors.has(refusal?.error))
      return undefined;
    // With local sessions, a leader cannot tell a closed session of a follower from a local one (`write-after-end`).
    if (refusal === undefined && this.#closed.has(header.session) && !this.#traits.localSessions)
      return { kind: "success-after-session-end", details: { case: "logged-after-session-end" } };
    const parts = request.op === "multi" ? request.operations : [request];
    const quota = this.#quota(parts, refusal);
    if (quota !== undefined) return quota;
    const differenceFor = (identities: readonly AuthId[]): ValueDifference | undefined => {
      const sent = request.op === "check" ? ({ op: "multi", operations: [request] } as const) : request;
      return differenceOf(
        shown(this.#preparation.prepare(header, sent, identities)),
        shown(foreign === undefined ? body : comparable(body, foreign, true)),
      );
    };
    const difference = differenceFor(
      this.#traits.checksAcls ? exchange.identities : [...exchange.identities, ...superuser],
    );
    if (difference === undefined) return "right";
    const culprits = refusal === undefined ? parts : parts.slice(0, refusal.at + 1);
    if (refusal?.error === "NotEmpty" && this.#bereaved.has(culprits.at(-1)?.path ?? "")) return "undecided";
    const hasNewAcl = culprits
      .flatMap(({ path }) => [path, parentPath(path)])
      .some((path) => (this.#tree.node(path)?.aversion ?? 0) > 0);
    if (
      hasNewAcl &&
      (refusal?.error === "NoAuth" || differenceFor([...exchange.identities, ...superuser]) === undefined)
    )
      return "undecided";
    return { kind: "wrong-transaction", details: { difference } };
  }

  #quota(
    parts: readonly (SubRequest | { readonly op: "setACL" })[],
    refusal: RefusedPart | undefined,
  ): TransactionFit | undefined {
    const refusals = parts.map((part) =>
      this.#traits.quotas === "enforced" && part.op !== "setACL" ? this.#quotas.refuses(part) : "never",
    );
    if (refusal === undefined)
      return refusals.includes("always") ? { kind: "ignored-quota", details: {} } : undefined;
    if (refusal.error !== "QuotaExceeded" || refusals[refusal.at] === "never") return undefined;
    return refusals[refusal.at] === "always" ? "right" : "undecided";
  }

  /** `ContainerManager` chooses its candidates earlier, so a TTL is counted from the znode's creation. */
  #collection({ timeMs }: TransactionHeader, path: string): TransactionFit {
    const node = this.#tree.node(path);
    const wrong = (why: DetailsOf<"wrong-collection">["why"]): TransactionFit => ({
      kind: "wrong-collection",
      details: { path, why },
    });
    if (node === undefined) return wrong("absent");
    if ((node.children?.size ?? 0) > 0) return wrong("parent");
    if (this.#tree.containers.has(path))
      return node.creates > 0 || this.#foreign !== undefined ? "right" : wrong("unused");
    if (!this.#tree.ttls.has(path)) return wrong("persistent");
    const [ageMs, ttlMs] = [timeMs - Math.min(node.ctime, node.mtime), ttlOf(node.ephemeralOwner)];
    return ageMs >= ttlMs ? "right" : wrong({ ageMs, ttlMs });
  }
}

function checked(difference: ValueDifference | undefined): TransactionFit {
  return difference === undefined ? "right" : { kind: "wrong-transaction", details: { difference } };
}

/** A transaction with its outcome first, so that a difference in it is reported before those that follow from it. */
function shown(body: TransactionBody): object {
  const refusal = refusalIn(body);
  return refusal === undefined
    ? { outcome: "ok", ...body }
    : { outcome: refusal.error, "refused part": refusal.at };
}
