import type { ClusterClient, ConnectOptions, ConnectResult } from "../../../clusters/cluster.ts";
import {
  RequestPreparation,
  ZnodeServer,
  isWrite,
  type ClientRequest,
  type Event,
  type EventDraft,
  type ServerName,
  type TransactionHeader,
  type ZnodeResponse,
  makeZxid,
} from "../../../model/index.ts";

/** Where a script is performed, and where its history goes. */
export interface TraceService {
  readonly servers: readonly ServerName[];
  connect(options: ConnectOptions): Promise<ConnectResult>;
  record(event: EventDraft): void;
  sleep(ms: number): Promise<void>;
}

/**
 * The sequential model of znodes as a service. It supplies what the recipes' small tree lacks, and a history
 * needs: zxids, Stats and session ids. Each event takes one millisecond.
 */
export class ModelService implements TraceService {
  readonly servers: readonly ServerName[] = ["s1"];
  readonly events: Event[] = [];
  readonly #server = new ZnodeServer<ConnectOptions>({ deliver: ({ onEvent }, event) => onEvent?.(event) });
  readonly #preparation = new RequestPreparation(this.#server.tree, { appliesAtOnce: true });
  #transactions = 0;
  #sessions = 0;
  #timeMs = 0;

  async connect(options: ConnectOptions): Promise<ConnectResult> {
    const { server, resume, sessionTimeoutMs: timeoutMs } = options;
    const session = resume?.session ?? this.#open(timeoutMs);
    if (this.#preparation.bindAndCheckSession(session) !== undefined)
      return { connected: false, failure: "expired", reason: "the session has ended" };
    const credentials = { session, password: "", timeoutMs, lastZxidSeen: 0, lastXid: 0, ...resume };
    const client: ClusterClient = {
      server,
      credentials,
      connected: true,
      request: async (request) => {
        const xid = ++credentials.lastXid;
        const response = this.#respond(request, options, session, xid);
        credentials.lastZxidSeen = response.zxid;
        return { outcome: "answered", response, xid };
      },
      async close() {
        await client.request({ op: "closeSession" });
      },
      disconnect: () => this.#server.disconnect(options),
    };
    return { connected: true, client };
  }

  record(event: EventDraft): void {
    this.events.push({ index: this.events.length, time: 1e6 * this.#timeMs++, ...event });
  }

  async sleep(ms: number): Promise<void> {
    this.#timeMs += ms;
  }

  #open(timeoutMs: number): string {
    const header = this.#nextHeader(`0x${(++this.#sessions).toString(16)}`, 0);
    this.#server.apply(header, this.#preparation.createSession(header, timeoutMs));
    return header.session;
  }

  #respond(request: ClientRequest, watcher: ConnectOptions, session: string, xid: number): ZnodeResponse {
    if (!isWrite(request)) return this.#server.respond(request, watcher);
    const header = this.#nextHeader(session, xid);
    return this.#server.apply(header, this.#preparation.prepare(header, request));
  }

  #nextHeader(session: string, cxid: number): TransactionHeader {
    return { session, cxid, zxid: makeZxid(1, ++this.#transactions), timeMs: this.#timeMs };
  }
}
