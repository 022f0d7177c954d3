import {
  RequestPreparation,
  type Transaction,
  type TransactionBody,
  type TreeDigest,
  type WriteRequest,
  type ZnodeRequest,
  type ZnodeResponse,
  ZnodeTree,
  type Zxid,
  digestVersion,
  openAcl,
  statOf,
} from "../../model/index.ts";
import {
  type Conduct,
  type Deviation,
  type History,
  type Request,
  contains,
  wrongField,
} from "../../model/peers/index.ts";
import { type Addresses, modelZxid, realZxid } from "./addresses.ts";

/** So long that no session expires by itself. */
export const sessionTimeoutMs = 3_600_000;
/** The clock of a peer. */
const peerTimeMs = 1_800_000_000_000;
const configPath = "/zookeeper/config";

/** A history, with its last transaction and the tree after it. */
interface Content {
  readonly transaction: Transaction;
  readonly tree: ZnodeTree;
  readonly response: ZnodeResponse;
}

interface Logged {
  readonly transaction: Transaction;
  readonly digest?: TreeDigest | undefined;
}

/** A session or a znode of a tree, or its absence. */
type Entry = Extract<Conduct, { kind: "entry" | "no-entry" }>;

export interface TreeDifference {
  readonly seen: Entry;
  readonly expected: Entry;
}

/** What the model's requests and zxids stand for. The model of znodes decides what each request does. */
export class Contents {
  readonly #addresses: Addresses;
  readonly #histories = new Map<number, History>();
  readonly #contents = new Map<History, Content>();
  readonly #sessions = new Map<number, string>([[0, "0x1"]]);
  readonly #xids = new Map<Request, number>();
  readonly #emptyTree = new ZnodeTree({ digests: true });
  #xid = 0;

  constructor(addresses: Addresses) {
    this.#addresses = addresses;
  }

  name(zxid: number, history: History): void {
    this.#histories.set(zxid, history);
  }

  historyOf(zxid: Zxid): History | undefined {
    return this.#histories.get(modelZxid(zxid));
  }

  /** True if a transaction after `history` creates just this surplus session, or ends just this missing one. */
  isDueLater({ seen, expected }: TreeDifference, history: History): boolean {
    if (seen.type !== "session" || seen.kind === expected.kind) return false;
    const kinds = seen.kind === "entry" ? ["createSession"] : ["closeSession", "expiry"];
    // The tested server may not have told us the id of a session that it has just created.
    const isOfSession = ({ kind, session }: Request): boolean =>
      kinds.includes(kind) && (this.#sessions.get(session) ?? seen.name) === seen.name;
    return this.#histories
      .values()
      .some((each) => each !== history && contains(each, history) && isOfSession(each.write!));
  }

  /** The id of a session. The tested server chooses those of its own clients, and `seen` tells us. */
  sessionId(session: number, seen?: string): string {
    return this.#sessions.getOrInsertComputed(
      session,
      () => seen ?? `0x7f${session.toString(16).padStart(14, "0")}`,
    );
  }

  nextXid(): number {
    return ++this.#xid;
  }

  xidOf(request: Request): number {
    const isByServer = request.kind === "createSession" || request.kind === "expiry";
    return isByServer ? 0 : this.#xids.getOrInsertComputed(request, () => this.nextXid());
  }

  /** What the client sends. There is none for createSession. */
  requestOf({ kind, number, voters }: Request): ZnodeRequest {
    const data = `v${number}`;
    const create = { op: "create", path: "/n-", data, mode: "persistent-sequential" } as const;
    switch (kind) {
      case "create":
        return { ...create, path: "/a", mode: "persistent" };
      case "sequential":
        return create;
      case "ephemeral":
        return { ...create, mode: "ephemeral-sequential" };
      case "delete":
        return { op: "delete", path: "/a", version: -1 };
      case "setData":
        return { op: "setData", path: "/a", data, version: -1 };
      case "setACL":
        return {
          op: "setACL",
          path: "/a",
          version: -1,
          acl: [...openAcl, { permissions: 1, scheme: "ip", id: `10.0.0.${number % 4}` }],
        };
      case "multi":
        return { op: "multi", operations: [create, { ...create, mode: "ephemeral-sequential" }] };
      case "sync":
        return { op: "sync", path: "/" };
      case "reconfig":
        return {
          op: "reconfig",
          joining: null,
          leaving: null,
          members: this.#addresses.members(voters!).join(","),
          version: -1,
        };
      default:
        return { op: "closeSession" };
    }
  }

  treeOf(history: History): ZnodeTree {
    return history.write === null ? this.#emptyTree : this.of(history).tree;
  }

  digestOf(history: History): TreeDigest {
    return { version: digestVersion, value: `0x${this.treeOf(history).digest.toString(16)}` };
  }

  of(history: History): Content {
    return this.#contents.getOrInsertComputed(history, () => this.#prepare(history, peerTimeMs));
  }

  #prepare(history: History, timeMs: number): Content {
    const write = history.write!;
    const header = {
      session: this.sessionId(write.session),
      cxid: this.xidOf(write),
      zxid: realZxid(history.zxid),
      timeMs,
    };
    const tree = this.treeOf(history.previous!).copy();
    let body: TransactionBody = { type: "createSession", timeoutMs: sessionTimeoutMs };
    if (write.kind === "reconfig") {
      const data = this.#addresses.text({ voters: write.voters!, version: history.zxid });
      body = { type: "reconfig", path: configPath, data, version: -1 };
    } else if (write.kind !== "createSession") {
      const preparation = new RequestPreparation(tree, { checkSessions: false, appliesAtOnce: true });
      body = preparation.prepare(header, this.requestOf(write) as WriteRequest);
    }
    return { transaction: { header, body }, tree, response: tree.apply(header, body) };
  }

  /**
   * A transaction that the tested server has sent or logged must be the last of this history. The first sight of
   * one that it has prepared itself tells its time. Throws Deviation.
   */
  require(history: History, { transaction, digest }: Logged, of: Conduct, kind: Deviation["kind"]): void {
    const { header } = transaction;
    const write = history.write!;
    if (write.kind === "createSession") this.sessionId(write.session, header.session);
    const expected = this.#contents.getOrInsertComputed(history, () =>
      this.#prepare(history, header.timeMs),
    ).transaction;
    const sorted = ({ body }: Transaction): TransactionBody =>
      body.type === "closeSession" ? { ...body, paths: body.paths?.toSorted() ?? null } : body;
    const saw = { ...header, ...sorted(transaction), digest: digest?.value };
    const allowed = { ...expected.header, ...sorted(expected), digest: this.digestOf(history).value };
    for (const [field, value] of Object.entries(saw)) {
      const [one, other] = [value, allowed[field as keyof typeof allowed]].map((each) =>
        JSON.stringify(each),
      );
      // Old releases have no digest, and do not list what closeSession deletes.
      const isOptional = (field === "digest" || field === "paths") && (value ?? null) === null;
      if (field === "data" && saw.type === "reconfig") {
        this.#addresses.require(of, String(value), { voters: write.voters!, version: history.zxid });
      } else if (one !== other && !isOptional) {
        throw wrongField(kind, of, field, [String(one), other ?? "none"]);
      }
    }
  }

  /** Where a tree differs from that of a history. */
  differences(tree: ZnodeTree, history: History): readonly TreeDifference[] {
    const right = this.treeOf(history);
    return [
      ...differing("session", sessionsOf(tree), sessionsOf(right)),
      ...differing("znode", znodesOf(tree), znodesOf(right)),
    ];
  }
}

type Values = ReadonlyMap<string, string>;

function differing(type: Entry["type"], seen: Values, expected: Values): readonly TreeDifference[] {
  const entry = (name: string, value: string | undefined): Entry =>
    value === undefined ? { kind: "no-entry", type, name } : { kind: "entry", type, name, value };
  return [...new Set([...seen.keys(), ...expected.keys()])]
    .filter((name) => seen.get(name) !== expected.get(name))
    .map((name) => ({ seen: entry(name, seen.get(name)), expected: entry(name, expected.get(name)) }));
}

function sessionsOf(tree: ZnodeTree): Values {
  return new Map([...tree.sessions].map(([id, timeoutMs]) => [id, `with ${timeoutMs} ms`]));
}

/** Each server writes its own configuration into its tree. */
function znodesOf(tree: ZnodeTree): Values {
  const znodes = new Map<string, string>();
  for (const [path, node] of tree.entries())
    if (path !== configPath)
      znodes.set(path, JSON.stringify({ data: node.data, ...statOf(node), acl: node.acl }));
  return znodes;
}
