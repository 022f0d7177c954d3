import { isDeepStrictEqual } from "node:util";
import {
  type EventDraft,
  type ZnodeOutcome,
  type ZnodeRequest,
  type ZnodeResponse,
  type ZnodeResult,
  type Zxid,
  formatZxid,
  serverName,
  sessionsProcess,
  statOf,
  znodeCompletion,
  znodeInvocation,
} from "../../model/index.ts";
import {
  Deviation,
  type History,
  type Id,
  type Request,
  contains,
  wrongField,
} from "../../model/peers/index.ts";
import { JuteReader } from "../protocol/jute-reader.ts";
import { JuteWriter } from "../protocol/jute-writer.ts";
import { readConnectResponse, readReplyHeader, writeConnectRequest } from "../protocol/records.ts";
import { readResponse } from "../protocol/replies.ts";
import { requestType, writeRequest } from "../protocol/requests.ts";
import { modelZxid, realZxid } from "./addresses.ts";
import { type Contents, sessionTimeoutMs } from "./contents.ts";
import { type Wire, framed } from "./network.ts";

/** A request without its response. */
interface Call {
  readonly request: ZnodeRequest;
  readonly xid: number;
  readonly process: number;
  readonly session: string;
}

const reads: readonly ZnodeRequest[] = [
  { op: "getChildren", path: "/" },
  { op: "getData", path: "/a" },
  { op: "getACL", path: "/a" },
];

/** The clients of all servers, and their history. Only the tested server's has a connection. */
export class Clients {
  readonly #tested: Id;
  readonly #contents: Contents;
  readonly #dial: () => Promise<Wire>;
  readonly #record: (event: EventDraft) => void;
  readonly #calls = new Map<Id, Call[]>();
  readonly #connected = new Map<Id, string>();
  /** A process has one request at a time, and ends with one that gets no response. */
  readonly #busyProcesses = new Set<number>();
  #wire: Wire | undefined;
  #password = "";
  #lastZxidSeen: Zxid = 0;

  constructor(
    tested: Id,
    contents: Contents,
    dial: () => Promise<Wire>,
    record: (event: EventDraft) => void,
  ) {
    this.#tested = tested;
    this.#contents = contents;
    this.#dial = dial;
    this.#record = record;
  }

  async request(request: Request): Promise<void> {
    const { at, kind } = request;
    if (kind === "createSession") return at === this.#tested ? this.#connect("0x0") : undefined;
    this.#send(at, this.#contents.requestOf(request), this.#contents.xidOf(request));
  }

  async respond({ at, kind, session }: Request, history: History): Promise<void> {
    if (kind === "createSession")
      return this.#connected.has(at) ? undefined : this.resume(at, session, true, false);
    const zxid = realZxid(history.zxid);
    const expected =
      kind === "sync" ? { error: null, zxid, result: { path: "/" } } : this.#contents.of(history).response;
    await this.#receive(
      at,
      (seen) => (this.#contents.historyOf(seen) === history ? { ...expected, zxid: seen } : expected),
      expected,
    );
    if (kind === "closeSession") await this.disconnect(at, true);
  }

  async resume(at: Id, number: number, isValid?: boolean, resumed: boolean = true): Promise<void> {
    if (isValid === undefined)
      return at === this.#tested ? this.#connect(this.#contents.sessionId(number)) : undefined;
    const what = { kind: "handshake" } as const;
    // A server that applies the end of the session closes the connection instead.
    const bytes =
      at === this.#tested &&
      (await (isValid ? this.#wire!.required(what, framed) : this.#wire!.next(what, framed)));
    if (bytes) {
      const response = readConnectResponse(new JuteReader(bytes, 4));
      const saw = `${response.session} with ${response.timeoutMs} ms`;
      const allowed = isValid
        ? `${this.#contents.sessionId(number, response.session)} with ${sessionTimeoutMs} ms`
        : "0x0 with 0 ms";
      if (saw !== allowed) throw wrongField("wrong-response", what, "session", [saw, allowed]);
      this.#password = response.password;
    }
    const session = this.#contents.sessionId(number);
    if (isValid) this.#connected.set(at, session);
    const lastZxidSeen = at === this.#tested ? this.#lastZxidSeen : 0;
    this.#report(at, session, isValid ? "connect" : "session-expired", {
      resumed,
      timeoutMs: sessionTimeoutMs,
      lastZxidSeen,
    });
  }

  /** With `isByServer`, the tested server must close the connection, and send nothing before. */
  async disconnect(at: Id, isByServer: boolean): Promise<void> {
    const reason = "its server stopped serving";
    while (this.#calls.get(at)?.length)
      this.#complete(at, ({ xid }) => ({ outcome: "unknown", reason, xid }));
    if (this.#connected.has(at)) this.#report(at, this.#connected.get(at)!, "disconnect", { reason });
    this.#connected.delete(at);
    if (at !== this.#tested) return;
    if (isByServer && (await this.#wire!.next({ kind: "disconnect" }, framed)) !== null)
      throw new Deviation("wrong-response", { kind: "any-response" }, { kind: "disconnect" });
    this.#wire?.socket.destroy();
  }

  /** Throws Deviation if the tested server has sent a response that is not due. */
  requireSilence(): void {
    if (this.#wire?.socket.destroyed === false && this.#wire.unread.length > 0)
      throw new Deviation("wrong-response", { kind: "any-response" }, { kind: "no-response" });
  }

  /** Each read must show a history from `least` to `most`. Returns the zxid of the last. */
  async read(least: History, most: History): Promise<Zxid> {
    for (const request of reads) this.#send(this.#tested, request, this.#contents.nextXid());
    let zxid = 0;
    for (const request of reads) {
      ({ zxid } = await this.#receive(this.#tested, (seen) => {
        const history = this.#contents.historyOf(seen);
        if (history !== undefined && contains(history, least) && contains(most, history))
          return this.#answer(request, history, seen);
        const allowed = { kind: "read", least: least.zxid, zxid: most.zxid } as const;
        throw new Deviation("wrong-response", { kind: "read", zxid: modelZxid(seen) }, allowed);
      }));
    }
    return zxid;
  }

  #answer(request: ZnodeRequest, history: History, zxid: Zxid): ZnodeResponse {
    const node = this.#contents.treeOf(history).node((request as { readonly path: string }).path);
    if (node === undefined) return { error: "NoNode", zxid };
    const children = [...(node.children ?? [])].toSorted();
    return { error: null, zxid, result: { stat: statOf(node), data: node.data, acl: node.acl, children } };
  }

  async #connect(session: string): Promise<void> {
    this.#wire?.socket.destroy();
    this.#wire = await this.#dial();
    if (session === "0x0") this.#lastZxidSeen = 0;
    const password = session === "0x0" ? "00".repeat(16) : this.#password;
    const request = {
      protocolVersion: 0,
      lastZxidSeen: this.#lastZxidSeen,
      timeoutMs: sessionTimeoutMs,
      session,
      password,
      readOnly: false,
    };
    this.#write((writer) => writeConnectRequest(writer, request));
  }

  #write(body: (writer: JuteWriter) => void): void {
    const writer = new JuteWriter();
    writer.frame(body);
    this.#wire!.socket.write(writer.take());
  }

  #send(at: Id, request: ZnodeRequest, xid: number): void {
    let process = 0;
    while (this.#busyProcesses.has(process)) process++;
    this.#busyProcesses.add(process);
    this.#calls.getOrInsert(at, []).push({ request, xid, process, session: this.#connected.get(at)! });
    this.#record(znodeInvocation(process, request));
    if (at === this.#tested) this.#write((writer) => writeRequest(writer, request, xid, "3.4"));
  }

  /** The oldest request gets its response: `modelled` from a peer, and from the tested server what is `expected` at its zxid. */
  async #receive(
    at: Id,
    expected: (zxid: Zxid) => ZnodeResponse,
    modelled?: ZnodeResponse,
  ): Promise<ZnodeResponse> {
    const [{ request, xid }] = this.#calls.get(at) as [Call];
    let response = modelled!;
    if (at === this.#tested) {
      const due = { kind: "response", op: request.op } as const;
      const reader = new JuteReader(await this.#wire!.required(due, framed), 4);
      const header = readReplyHeader(reader);
      if (header.xid !== xid) throw new Deviation("wrong-response", { kind: "other-response" }, due);
      response = readResponse(reader, request, requestType(request, "3.4"), header);
    }
    this.#complete(at, () => ({ outcome: "answered", response, xid }));
    if (at !== this.#tested) return response;
    requireResponse(request, response, expected(response.zxid));
    if (request.op !== "sync") this.#lastZxidSeen = response.zxid;
    return response;
  }

  #complete(at: Id, outcomeOf: (call: Call) => ZnodeOutcome): void {
    const call = this.#calls.get(at)!.shift()!;
    const outcome = outcomeOf(call);
    if (outcome.outcome === "answered") this.#busyProcesses.delete(call.process);
    this.#record(
      znodeCompletion(call.process, call.request, outcome, { session: call.session, server: serverName(at) }),
    );
  }

  #report(
    at: Id,
    session: string,
    f: string,
    details: Readonly<Record<string, string | number | boolean>>,
  ): void {
    const server = serverName(at);
    this.#record({
      process: sessionsProcess,
      type: "info",
      f,
      value: { session, process: at, server, ...details },
      session,
      server,
    });
  }
}

/** Each field that the response has must be as expected. The model's has all that any form of it may have. */
function requireResponse({ op }: ZnodeRequest, response: ZnodeResponse, expected: ZnodeResponse): void {
  const fieldsOf = ({ error, zxid, ...rest }: ZnodeResponse): Readonly<Record<string, unknown>> => {
    const result: ZnodeResult = "result" in rest ? rest.result : {};
    const results = result.results?.map((each) => (each.op === "create" ? each.path : each));
    return { error, zxid: formatZxid(zxid), ...result, children: result.children?.toSorted(), results };
  };
  const [saw, allowed] = [fieldsOf(response), fieldsOf(expected)];
  const field = Object.keys(saw).find(
    (name) => saw[name] !== undefined && !isDeepStrictEqual(saw[name], allowed[name]),
  );
  if (field === undefined) return;
  const values = [JSON.stringify(saw[field]), JSON.stringify(allowed[field]) ?? "none"] as const;
  throw wrongField("wrong-response", { kind: "response", op }, field, values);
}
