import type { ServerName } from "../../model/fault.ts";
import {
  type EventDraft,
  type ZnodeOutcome,
  type ZnodeRequest,
  sessionEventDraft,
  watchEventDraft,
  znodeCompletion,
  znodeInvocation,
  type QueryRequest,
  type ClientRequest,
} from "../../model/sequential/znodes/index.ts";
import type { SessionCredentials } from "../cluster.ts";
import type { ToClient, ToServer } from "../embedded/client-connection.ts";

/** Receives the events of all clients in the order in which they happen (model/sequential/znodes/history-form.ts). */
export type RecordEvent = (event: EventDraft) => void;

/** Turns the traffic of one connection into the events of one process. It expects one request at a time. */
export class ConnectionRecord {
  readonly #record: RecordEvent;
  readonly #process: number;
  readonly #server: ServerName;
  #resume: SessionCredentials | undefined;
  #session: string | undefined;
  #open: { readonly request: ZnodeRequest; readonly xid: number } | undefined;

  constructor(record: RecordEvent, process: number, server: ServerName) {
    this.#record = record;
    this.#process = process;
    this.#server = server;
  }

  /** The client has sent this. */
  toServer(message: ToServer): void {
    const [process, server, session] = [this.#process, this.#server, this.#session];
    if (message.type === "connect") this.#resume = message.resume;
    if (session === undefined) return;
    if (message.type === "request" && isAboutOwnZnodes(message.request)) {
      this.#open = { request: message.request, xid: message.xid };
      this.#record({ ...znodeInvocation(process, message.request), server, session });
    } else if (message.type === "bye") {
      const reason = "the connection was closed";
      this.#complete((xid) => ({ outcome: "unknown", reason, xid }));
      this.#record(sessionEventDraft({ f: "disconnect", session, process, server, reason }));
    }
  }

  /** The server has sent this. */
  toClient(message: ToClient): void {
    const [process, server, resume] = [this.#process, this.#server, this.#resume];
    if (message.type === "connected") {
      const { session, timeoutMs } = message;
      this.#session = session;
      const lastZxidSeen = resume?.lastZxidSeen ?? 0;
      this.#record(
        sessionEventDraft({
          f: "connect",
          session,
          process,
          server,
          resumed: resume !== undefined,
          timeoutMs,
          lastZxidSeen,
        }),
      );
    } else if (message.type === "refused" && message.failure === "expired" && resume !== undefined)
      this.#record(sessionEventDraft({ f: "session-expired", session: resume.session, process }));
    else if (message.type === "reply")
      this.#complete((xid) => ({ outcome: "answered", answer: message.answer, xid }));
    else if (message.type === "event" && this.#session !== undefined)
      this.#record(watchEventDraft(message.event, { session: this.#session, server, process }));
  }

  #complete(outcome: (xid: number) => ZnodeOutcome): void {
    const [open, session] = [this.#open, this.#session];
    if (open === undefined || session === undefined) return;
    this.#open = undefined;
    this.#record(
      znodeCompletion(this.#process, open.request, outcome(open.xid), { server: this.#server, session }),
    );
  }
}

const queries: { readonly [op in QueryRequest["op"]]: true } = {
  multiRead: true,
  getEphemerals: true,
  getAllChildrenNumber: true,
  checkWatches: true,
  whoAmI: true,
};

/** Clients such as Curator read `/zookeeper/config`, which no client has written, so no history explains it. Queries have no events. */
function isAboutOwnZnodes(request: ClientRequest): request is ZnodeRequest {
  return !(request.op in queries) && !("path" in request && /^\/zookeeper(\/|$)/.test(request.path));
}
