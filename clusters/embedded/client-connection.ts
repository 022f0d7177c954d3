import type { AuthId, WatchEvent, ZnodeResponse, ClientRequest, Zxid } from "../../model/index.ts";
import type { ConnectFailure, SessionCredentials } from "../cluster.ts";
import type { Pipe } from "./network.ts";

/** Messages from a client to its server. */
export type ToServer =
  | { readonly type: "connect"; readonly timeoutMs: number; readonly resume: SessionCredentials | undefined }
  | { readonly type: "request"; readonly xid: number; readonly request: ClientRequest }
  | { readonly type: "ping" }
  /** The client has closed its end. */
  | { readonly type: "bye" };

/** Messages from a server to a client. */
export type ToClient =
  | {
      readonly type: "connected";
      readonly session: string;
      readonly password: string;
      readonly timeoutMs: number;
    }
  | { readonly type: "refused"; readonly failure: ConnectFailure; readonly reason: string }
  | { readonly type: "reply"; readonly xid: number; readonly response: ZnodeResponse }
  | { readonly type: "event"; readonly event: WatchEvent }
  /** All events up to this zxid were sent before it. */
  | { readonly type: "pong"; readonly zxid: Zxid }
  /** The server has closed its end. Everything that it had sent before has arrived. */
  | { readonly type: "closed"; readonly reason: string };

/** An unanswered request of a connection, in arrival order. */
export interface PendingRequest {
  readonly connection: ClientConnection;
  readonly xid: number;
  readonly request: ClientRequest | { readonly op: "createSession" };
}

/** A server's end of a connection with a client. */
export class ClientConnection {
  readonly toClient: Pipe<ToClient>;
  /** The handshake sets these two. See `hasSession`. */
  session = "";
  timeoutMs = 0;
  open = true;
  /** True if the client sent anything since its session was last reported to the leader. */
  wasActive = true;
  /** Servers know every client by its address. */
  identities: readonly AuthId[] = [{ scheme: "ip", id: "127.0.0.1" }];
  readonly pending: PendingRequest[] = [];

  constructor(toClient: Pipe<ToClient>) {
    this.toClient = toClient;
  }

  /** False until the handshake has created a session, or has resumed one. */
  get hasSession(): boolean {
    return this.session !== "";
  }

  close(reason: string): void {
    if (!this.open) return;
    this.open = false;
    this.pending.length = 0;
    this.toClient.send({ type: "closed", reason });
  }
}
