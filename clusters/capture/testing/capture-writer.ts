import type { ClientRequest, WatchEvent, ZnodeResponse } from "../../../model/index.ts";
import { specialXid } from "../../protocol/codes.ts";
import { JuteWriter } from "../../protocol/jute-writer.ts";
import {
  writeConnectRequest,
  writeConnectResponse,
  writeReplyHeader,
  writeWatchEvent,
} from "../../protocol/records.ts";
import { writeResponse } from "../../protocol/replies.ts";
import { requestType, writeRequest } from "../../protocol/requests.ts";
import { connectionOf, pcapOf, pcapRecordOf } from "./packets.ts";

const [fromClient, fromServer] = [0, 1] as const;
const segmentBytesMax = 60_000;
/** In an Ethernet frame with IPv4 and TCP. */
const offsets = { length: 16, sequence: 38, acknowledged: 42, flags: 47, checksum: 50 };
const [syn, ack] = [2, 16];
const nothing = Buffer.alloc(0);

/** Writes one server's traffic with numbered clients as a pcap file. No packet has a checksum, as with offloading. */
export class CaptureWriter {
  readonly #write: (bytes: Buffer) => void;
  readonly #writer = new JuteWriter();
  readonly #connections = new Map<number, { readonly headers: readonly Buffer[]; readonly sent: number[] }>();
  #timeUs = 0;

  constructor(write: (bytes: Buffer) => void) {
    this.#write = write;
    write(pcapOf([]));
  }

  connect(client: number, session: string, timeoutMs: number): void {
    const address = `10.1.${client >> 14}.1:${40_000 + (client % 2 ** 14)}`;
    const headers = connectionOf(address, "10.0.0.1:2181", [nothing, nothing], 0).map(({ bytes }) => bytes);
    // Connections with equal sequence numbers would count as one that is seen again behind NAT.
    const sent = [0x9e3779b1, 0x85ebca6b].map((factor) => Math.imul(client + 1, factor) >>> 0);
    this.#connections.set(client, { headers, sent });
    this.#packet(client, fromClient, nothing, syn);
    this.#packet(client, fromServer, nothing, syn | ack);
    const common = { protocolVersion: 0, timeoutMs, password: "00".repeat(16), readOnly: false };
    this.#message(client, fromClient, (to) =>
      writeConnectRequest(to, { ...common, lastZxidSeen: 0, session: "0x0" }),
    );
    this.#message(client, fromServer, (to) => writeConnectResponse(to, { ...common, session }));
  }

  request(client: number, xid: number, request: ClientRequest): void {
    this.#message(client, fromClient, (to) => writeRequest(to, request, xid, "3.6"));
  }

  respond(client: number, xid: number, request: ClientRequest, response: ZnodeResponse | undefined): void {
    if (response !== undefined)
      this.#message(client, fromServer, (to) =>
        writeResponse(to, xid, requestType(request, "3.6"), response),
      );
  }

  notify(client: number, event: WatchEvent): void {
    this.#message(client, fromServer, (to) => {
      writeReplyHeader(to, { xid: specialXid.event, zxid: event.zxid, error: 0 });
      writeWatchEvent(to, event);
    });
  }

  #message(client: number, side: 0 | 1, fill: (writer: JuteWriter) => void): void {
    this.#writer.frame(fill);
    const bytes = this.#writer.take();
    for (let at = 0; at < bytes.length; at += segmentBytesMax)
      this.#packet(client, side, bytes.subarray(at, at + segmentBytesMax), ack);
  }

  #packet(client: number, side: 0 | 1, payload: Buffer, flags: number): void {
    const { headers, sent } = this.#connections.get(client)!;
    const bytes = Buffer.concat([headers[side]!, payload]).fill(0, offsets.checksum, offsets.checksum + 2);
    bytes.writeUInt16BE(40 + payload.length, offsets.length);
    bytes.writeUInt32BE(sent[side]! >>> 0, offsets.sequence);
    bytes.writeUInt32BE(sent[1 - side]! >>> 0, offsets.acknowledged);
    bytes[offsets.flags] = flags;
    sent[side]! += flags & syn ? 1 : payload.length;
    this.#write(pcapRecordOf({ linkType: 1, timeUs: (this.#timeUs += 15), bytes }));
  }
}
