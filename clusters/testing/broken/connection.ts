import type { Socket } from "node:net";
import {
  type AuthId,
  type WatchEvent,
  type WriteRequest,
  type ZnodeResponse,
  authenticate,
  isWrite,
} from "../../../model/index.ts";
import { specialXid } from "../../protocol/codes.ts";
import { FrameReader } from "../../protocol/frames.ts";
import { JuteReader } from "../../protocol/jute-reader.ts";
import { JuteWriter } from "../../protocol/jute-writer.ts";
import {
  readConnectRequest,
  writeConnectResponse,
  writeReplyHeader,
  writeWatchEvent,
} from "../../protocol/records.ts";
import { writeResponse } from "../../protocol/replies.ts";
import { type ReceivedRequest, readRequest } from "../../protocol/requests.ts";
import type { Defect } from "./defects.ts";
import type { BrokenReplica, Watcher } from "./replica.ts";
import type { BrokenSessions, SessionRecord } from "./sessions.ts";

/** What a connection needs of its ensemble. */
export interface Surroundings {
  readonly replica: BrokenReplica;
  readonly sessions: BrokenSessions;
  readonly defect: Defect;
  /** Gets the bytes of both directions; none for the end of one. */
  readonly tap: (from: "client" | "server", bytes?: Buffer) => void;
}

const expired = { session: "0x0", password: "00".repeat(16), timeoutMs: 0 };

/** One client's socket. It serves one request at a time. */
export class BrokenConnection implements Watcher {
  session = "";
  identities: readonly AuthId[] = [authenticate("ip", "")!];
  readonly #socket: Socket;
  readonly #around: Surroundings;
  readonly #frames = new FrameReader(0xfffff);
  readonly #queue: ReceivedRequest[] = [];
  #state: "new" | "busy" | "idle" | "ended" = "new";

  constructor(socket: Socket, around: Surroundings) {
    this.#socket = socket;
    this.#around = around;
    around.replica.watchers.add(this);
    socket.on("data", (bytes: Buffer) => this.#receive(bytes));
    socket.on("error", () => this.hangUp()).on("close", () => this.hangUp());
  }

  notify(event: WatchEvent): void {
    this.#send((writer) => {
      writeReplyHeader(writer, { xid: specialXid.event, zxid: event.zxid, error: 0 });
      writeWatchEvent(writer, event);
    });
  }

  hangUp(): void {
    if (this.#state === "ended") return;
    const { replica, sessions, tap } = this.#around;
    this.#state = "ended";
    replica.disconnect(this);
    tap("server");
    this.#socket.end();
    sessions.leave(this);
  }

  #receive(bytes: Buffer): void {
    const { replica, sessions, defect, tap } = this.#around;
    if (this.#state === "ended") return;
    tap("client", bytes);
    if (this.#state === "new" && bytes.toString("latin1") === "srvr") return this.#sendStatus();

    this.#frames.push(bytes);
    for (let frame = this.#frames.next(); frame !== undefined; frame = this.#frames.next()) {
      if (this.#state === "new") this.#shakeHands(frame);
      else this.#queue.push(readRequest(new JuteReader(frame)));
    }
    if (!(replica.isOdd && defect.actsAs("early-expiry"))) sessions.touch(this.session);
    setImmediate(() => this.#serve());
  }

  #sendStatus(): void {
    const { name, zxid } = this.#around.replica;
    const mode = name === "s1" ? "leader" : "follower";
    this.#write(Buffer.from(`Zookeeper version: 3.9.6-0\nZxid: 0x${zxid.toString(16)}\nMode: ${mode}\n`));
    this.hangUp();
  }

  #shakeHands(frame: Buffer): void {
    const { replica, sessions, defect } = this.#around;
    const request = readConnectRequest(new JuteReader(frame));
    this.#state = "busy";
    const acceptsAny = defect.is("rollback-same-epoch") || (replica.isOdd && defect.is("accepts-ahead"));
    if (request.lastZxidSeen > replica.zxid) {
      if (!acceptsAny) return this.hangUp();
      defect.timesActed++;
    }

    sessions.admit(request, this, replica, (record: SessionRecord | undefined) => {
      const { session, password, timeoutMs } = record ?? expired;
      this.#send((writer) =>
        writeConnectResponse(writer, { protocolVersion: 0, readOnly: false, session, password, timeoutMs }),
      );
      if (record === undefined) return this.hangUp();
      this.session = session;
      this.#finish();
    });
  }

  #serve(): void {
    const { replica, sessions } = this.#around;
    if (this.#state !== "idle" || this.#queue.length === 0) return;
    if (!sessions.has(this.session)) return this.hangUp();
    const received = this.#queue.shift()!;
    const { request } = received;
    this.#state = "busy";
    if (request === undefined) {
      this.#send((writer) =>
        writeReplyHeader(writer, { xid: specialXid.ping, zxid: replica.zxid, error: 0 }),
      );
      return this.#finish();
    }
    if (isWrite(request)) return this.#serveWrite(received, request);
    if (request.op === "addAuth")
      this.identities = [...this.identities, authenticate(request.scheme, request.auth)!];
    const respond = (): void => this.#finish([received, replica.read(request, this)]);
    if (request.op === "sync") replica.sync(respond);
    else respond();
  }

  #serveWrite(received: ReceivedRequest, request: WriteRequest): void {
    const { replica, sessions, defect } = this.#around;
    const submit = (
      { xid }: ReceivedRequest,
      write: WriteRequest,
      respond: (response: ZnodeResponse) => void,
    ) => {
      const { session, identities } = this;
      if (write.op === "closeSession") sessions.forget(session);
      replica.leader.write(write, { session, xid, identities, origin: { server: replica.name, respond } });
    };
    const [behind] = this.#queue;
    const next = request.op === "closeSession" ? undefined : behind?.request;
    if (next && isWrite(next) && next.op !== "closeSession" && defect.actsAs("writes-reordered")) {
      this.#queue.shift();
      return submit(behind!, next, (second) =>
        submit(received, request, (first) => this.#finish([received, first], [behind!, second])),
      );
    }
    if ((next?.op === "getData" || next?.op === "exists") && defect.actsAs("read-overtakes")) {
      const second = replica.read(next, this);
      this.#queue.shift();
      return submit(received, request, (first) => this.#finish([received, first], [behind!, second]));
    }
    submit(received, request, (response) => this.#finish([received, response]));
  }

  /** Sends the responses, and turns to the next request. */
  #finish(...responses: readonly (readonly [ReceivedRequest, ZnodeResponse])[]): void {
    for (const [{ xid, type, partTypes }, response] of responses)
      this.#send((writer) => writeResponse(writer, xid, type, response, partTypes));
    if (this.#state === "ended") return;
    this.#state = "idle";
    setImmediate(() => this.#serve());
  }

  #send(write: (writer: JuteWriter) => void): void {
    const writer = new JuteWriter();
    writer.frame(write);
    this.#write(writer.take());
  }

  #write(bytes: Buffer): void {
    if (this.#state === "ended") return;
    this.#around.tap("server", bytes);
    this.#socket.write(bytes);
  }
}
