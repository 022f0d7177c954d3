import { missingPackets } from "../../model/sequential/znodes/index.ts";
import { ByteStream } from "./byte-stream.ts";
import type { ConnectionDecoder } from "./connection-decoder.ts";
import type { Segment } from "./segments.ts";
import { type ByteFate, ByteTally, type TrafficAccount } from "./traffic-account.ts";

/** One end of a connection. */
interface End {
  readonly address: string;
  readonly stream: ByteStream;
  /** The first bytes that it has sent. */
  head: string;
  /** Decodes the connection with this end as the client, until the other end turns out to be that. */
  decoder: ConnectionDecoder | undefined;
}

const headBytes = 8;
/** The first two bytes of a TLS record with a handshake, or with application data. */
const tlsRecordPrefixes = ["\x16\x03", "\x17\x03"];
/**
 * A capture that begins or ends may cut off this much: the reply to closeSession, or the length of a frame.
 */
const strayBytesMax = 20;

/** One TCP connection. It is decoded in both directions until a reply shows which end is the server. */
export class Flow {
  /** The sequence number of its SYN, if the capture has it. */
  readonly opening: number | undefined;
  /** Why all its bytes are left out. */
  ignored: ByteFate | undefined;
  /** The number of its last packet. */
  lastPacket = 0;
  isClosed = false;
  readonly #ends: readonly [End, End];
  readonly #tally = new ByteTally();
  /** The payload that went to the two streams. `settle` divides it among the fates. */
  #streamedBytes = 0;

  constructor(first: Segment, decoderOf: (client: string, server: string) => ConnectionDecoder) {
    this.opening = openingOf(first);
    const endAt = (address: string, decoder: ConnectionDecoder | undefined): End => {
      const data = (bytes: Buffer): void => this.#decode(address, bytes);
      return {
        address,
        decoder,
        head: "",
        stream: new ByteStream({ data, gap: () => this.#end(missingPackets) }),
      };
    };
    const { from, to } = first;
    // Only a client opens a connection.
    const reverse = this.opening === undefined ? decoderOf(to, from) : undefined;
    this.#ends = [endAt(from, decoderOf(from, to)), endAt(to, reverse)];
  }

  /** Counts a segment without decoding it. */
  skip({ length }: Segment, fate: ByteFate): void {
    this.#tally.count(fate, length);
  }

  take(segment: Segment): void {
    const [source, destination] = this.#endsFrom(segment.from);
    if (segment.acknowledged !== undefined) destination.stream.acknowledged(segment.acknowledged);
    if (segment.payload === undefined) this.skip(segment, "shortened or damaged");
    else this.#streamedBytes += segment.length;
    source.stream.take(segment);
    // After a client's FIN, the server may still answer.
    const isFromClient = (source.decoder?.decodedBytes ?? 0) > 0;
    if (segment.isEnd && !isFromClient) this.#close("the connection was closed");
  }

  /** Ends the connection, and accounts for its bytes. */
  settle(reason: string, account: TrafficAccount): void {
    this.#close(reason);
    const tally = this.#tally;
    const [client, server] = this.#clientAndServer();
    const { decodedBytes, hasHandshake, hasReplies, hasMalformed, isSecondLeg } = client.decoder!;

    const repeated = isSecondLeg
      ? this.#streamedBytes
      : client.stream.repeatedBytes + server.stream.repeatedBytes;
    const decoded = isSecondLeg ? 0 : decodedBytes;
    const rest = this.#streamedBytes - repeated - decoded;
    const unread = rest + (tally.bytes.get("shortened or damaged") ?? 0);
    const isFourLetterWord = this.#ends.some(({ head }) => /^[a-z]{4}\s*$/.test(head));
    const isUndecoded = hasMalformed || (!hasReplies && !isFourLetterWord && unread > strayBytesMax);

    tally.count("repeated", repeated);
    tally.count("decoded", decoded);
    if (isUndecoded) {
      const isTls = this.#ends.some(({ head }) => tlsRecordPrefixes.includes(head.slice(0, 2)));
      tally.count(isTls ? "encrypted" : "not understood", rest);
      tally.undecoded = 1;
      tally.names = [`${client.address} to ${server.address}`];
    } else tally.count(isFourLetterWord ? "in four-letter words" : "in incomplete exchanges", rest);

    if (hasReplies || hasHandshake) account.addServer(server.address);
    account.addConnection([server.address, client.address], tally);
  }

  /** If no reply has decided it, the client is the end whose decoder understood more. */
  #clientAndServer(): readonly [client: End, server: End] {
    const [first, second] = this.#ends;
    if (second.decoder === undefined) return [first, second];
    const isReverse = first.decoder === undefined || second.decoder.decodedBytes > first.decoder.decodedBytes;
    return isReverse ? [second, first] : [first, second];
  }

  #endsFrom(sender: string): readonly [End, End] {
    return this.#ends[0].address === sender ? this.#ends : [this.#ends[1], this.#ends[0]];
  }

  #decode(sender: string, bytes: Buffer): void {
    const [source, destination] = this.#endsFrom(sender);
    if (source.head.length < headBytes)
      source.head += bytes.toString("latin1", 0, headBytes - source.head.length);
    destination.decoder?.fromServer(bytes);
    if (destination.decoder?.hasReplies !== true) return source.decoder?.fromClient(bytes);
    // The sender has replied, so it is the server.
    source.decoder?.end(missingPackets);
    source.decoder = undefined;
  }

  #close(reason: string): void {
    this.isClosed = true;
    for (const { stream } of this.#ends) stream.flush();
    this.#end(reason);
  }

  #end(reason: string): void {
    for (const { decoder } of this.#ends) decoder?.end(reason);
  }
}

/** The sequence number of a segment that opens a connection. */
export function openingOf({ isSyn, acknowledged, sequence }: Segment): number | undefined {
  return isSyn && acknowledged === undefined ? sequence : undefined;
}
