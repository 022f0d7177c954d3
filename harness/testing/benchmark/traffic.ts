import {
  type ClientRequest,
  RequestPreparation,
  type Transaction,
  type WatchEvent,
  type ZnodeResponse,
  ZnodeServer,
  isWrite,
} from "../../../model/index.ts";

/** Gets all that happens at a server. Clients are numbered from 0. */
export interface TrafficRecorder {
  connect?(client: number, session: string, timeoutMs: number): void;
  request?(client: number, xid: number, request: ClientRequest): void;
  /** Without a response, the client has lost its connection. */
  respond?(client: number, xid: number, request: ClientRequest, response: ZnodeResponse | undefined): void;
  notify?(client: number, event: WatchEvent): void;
  commit?(transaction: Transaction): void;
}

const sessionTimeoutMs = 30_000;

export function sessionOf(client: number): string {
  return `0x${(2 ** 40 + client).toString(16)}`;
}

/** A correct server, whose clients take turns. It begins with the znode /app. */
export class Traffic {
  readonly #recorder: TrafficRecorder;
  readonly #server: ZnodeServer<number>;
  readonly #preparation: RequestPreparation;
  /** By client. */
  readonly #xids = new Map<number, number>();
  #zxid = 2 ** 32;

  constructor(recorder: TrafficRecorder) {
    this.#recorder = recorder;
    this.#server = new ZnodeServer({ deliver: (client, event) => recorder.notify?.(client, event) });
    this.#preparation = new RequestPreparation(this.#server.tree, {
      checkSessions: false,
      appliesAtOnce: true,
    });
    this.create(0, "/app");
  }

  /** Returns the znode's path. */
  create(
    client: number,
    path: string,
    mode: "persistent" | `ephemeral${"" | "-sequential"}` = "persistent",
  ): string {
    const response = this.send(client, { op: "create", path, data: "", mode });
    return response.error === null ? response.result.path! : path;
  }

  set(client: number, path: string, data: string, isAnswered = true): void {
    this.send(client, { op: "setData", path, data, version: -1 }, isAnswered);
  }

  send(client: number, request: ClientRequest, isAnswered = true): ZnodeResponse {
    if (!this.#xids.has(client)) {
      this.#commit(client, 0, (header) => this.#preparation.createSession(header, sessionTimeoutMs));
      this.#recorder.connect?.(client, sessionOf(client), sessionTimeoutMs);
    }
    const xid = (this.#xids.get(client) ?? 0) + 1;
    this.#xids.set(client, xid);
    this.#recorder.request?.(client, xid, request);
    if (request.op === "closeSession") this.#server.disconnect(client);
    const response = isWrite(request)
      ? this.#commit(client, xid, (header) => this.#preparation.prepare(header, request, []))
      : this.#server.respond(request, client);
    this.#recorder.respond?.(client, xid, request, isAnswered ? response : undefined);
    return response;
  }

  #commit(
    client: number,
    cxid: number,
    prepare: (header: Transaction["header"]) => Transaction["body"],
  ): ZnodeResponse {
    const header = { session: sessionOf(client), cxid, zxid: ++this.#zxid, timeMs: 1.8e12 };
    const body = prepare(header);
    this.#recorder.commit?.({ header, body });
    return this.#server.apply(header, body);
  }
}
