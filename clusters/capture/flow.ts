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
  /** Decodes the connection with this end as the client. Undefined once this end is known as the server. */
  decoder: ConnectionDecoder | undefined;
}

const headBytes = 8;
/** The first two bytes of a TLS record with a handshake, or with application data. */
const tlsRecordPrefixes = ["\x16\x03", "\x17\x03"];
/**
 * A capture that begins or ends may cut off this much: the reply to closeSession, or the length of a frame.
 */
const strayBytesMax = 20;

/**
 * One TCP connection. If the capture lacks its beginning, either end may be the client. So each end gets a
 * decoder that takes it for the client. The first decoder that sees a reply is right, and the other is
 * dropped.
 *
 * A flow also counts its bytes by their *fate*: decoded, repeated, encrypted and so on. The report uses that
 * to say how much of the traffic was checked.
 */
export class Flow {
  /** The sequence number of its SYN, if the capture has it. */
  readonly synSequence: number | undefined;
  /** Set by `CaptureReader` if it does not decode this flow. It then passes every segment to `skip`. */
  whyIgnored: ByteFate | undefined;
  /** Set by `CaptureReader`: the number of the flow's last segment. It forgets the oldest flows first. */
  lastPacket = 0;
  /** True after `finish`, or after a FIN or RST from an end that is not known as the client. */
  isClosed = false;
  /** At least one of the two always has a decoder. */
  readonly #ends: readonly [End, End];
  readonly #tally = new ByteTally();
  /** The payload that went to the two streams. `finish` divides it among the fates. */
  #streamedBytes = 0;

  constructor(first: Segment, decoderOf: (client: string, server: string) => ConnectionDecoder) {
    this.synSequence = synSequenceOf(first);
    const { from, to } = first;
    // Only a client opens a connection, so the receiver of the opening segment needs no decoder.
    const reverseDecoder = this.synSequence === undefined ? decoderOf(to, from) : undefined;
    this.#ends = [this.#createEnd(from, decoderOf(from, to)), this.#createEnd(to, reverseDecoder)];
  }

  #createEnd(address: string, decoder: ConnectionDecoder | undefined): End {
    const stream = new ByteStream({
      data: (bytes) => this.#decode(address, bytes),
      gap: () => this.#endDecoders(missingPackets),
    });
    return { address, decoder, head: "", stream };
  }

  /** Counts a segment without decoding it. */
  skip({ length }: Segment, fate: ByteFate): void {
    this.#tally.count(fate, length);
  }

  /** The first sequence number that is missing before this segment, if it has data and follows a hole. */
  holeBefore(segment: Segment): number | undefined {
    return this.#endsFrom(segment.from)[0].stream.holeBefore(segment);
  }

  /** Gives up on the bytes before this segment, so that it is decoded as soon as it is added. */
  skipHoleBefore(segment: Segment): void {
    this.#endsFrom(segment.from)[0].stream.skipTo(segment.sequence);
  }

  addSegment(segment: Segment): void {
    const [source, destination] = this.#endsFrom(segment.from);
    if (segment.acknowledged !== undefined) destination.stream.onAcknowledgement(segment.acknowledged);
    if (segment.payload === undefined) this.skip(segment, "shortened or damaged");
    else this.#streamedBytes += segment.length;
    source.stream.addSegment(segment);
    // After a client's FIN, the server may still answer, so the flow stays open. An end counts as the client
    // if its decoder has understood something.
    const isFromClient = (source.decoder?.decodedBytes ?? 0) > 0;
    if (segment.isEnd && !isFromClient) this.#close("the connection was closed");
  }

  /** Ends the connection, and accounts for its bytes. */
  finish(reason: string, account: TrafficAccount): void {
    this.#close(reason);
    const [client, server] = this.#clientAndServer();
    const decoder = client.decoder!;
    this.#countStreamedBytes(client, server, decoder);
    if (decoder.hasReplies || decoder.hasHandshake) account.addServer(server.address);
    account.addConnection([server.address, client.address], this.#tally);
  }

  /** Gives each streamed byte a fate: it was repeated, or decoded, or belongs to the rest. */
  #countStreamedBytes(client: End, server: End, decoder: ConnectionDecoder): void {
    // A proxy's second leg (proxy-legs.ts) repeats another connection, so none of its bytes are new.
    const retransmitted = client.stream.repeatedBytes + server.stream.repeatedBytes;
    const repeated = decoder.isSecondLeg ? this.#streamedBytes : retransmitted;
    const decoded = decoder.isSecondLeg ? 0 : decoder.decodedBytes;
    const rest = this.#streamedBytes - repeated - decoded;
    this.#tally.count("repeated", repeated);
    this.#tally.count("decoded", decoded);

    if (this.#hasFailedToDecode(decoder, rest)) {
      this.#tally.count(this.#isTls ? "encrypted" : "not understood", rest);
      this.#tally.undecodedConnections = 1;
      this.#tally.undecodedExamples = [`${client.address} to ${server.address}`];
    } else {
      this.#tally.count(this.#isFourLetterWord ? "in four-letter words" : "in incomplete exchanges", rest);
    }
  }

  /** True after a malformed message, or if more than a few bytes have passed and no reply was understood. */
  #hasFailedToDecode(decoder: ConnectionDecoder, restBytes: number): boolean {
    if (decoder.hasMalformed) return true;
    if (decoder.hasReplies || this.#isFourLetterWord) return false;
    const damagedBytes = this.#tally.bytes.get("shortened or damaged") ?? 0;
    return restBytes + damagedBytes > strayBytesMax;
  }

  /** True for an operator's command such as "ruok". */
  get #isFourLetterWord(): boolean {
    return this.#ends.some(({ head }) => /^[a-z]{4}\s*$/.test(head));
  }

  get #isTls(): boolean {
    return this.#ends.some(({ head }) => tlsRecordPrefixes.some((prefix) => head.startsWith(prefix)));
  }

  /** If no reply has decided it, the client is the end whose decoder understood more. */
  #clientAndServer(): readonly [client: End, server: End] {
    const [first, second] = this.#ends;
    if (second.decoder === undefined) return [first, second];
    const isReverse = first.decoder === undefined || second.decoder.decodedBytes > first.decoder.decodedBytes;
    return isReverse ? [second, first] : [first, second];
  }

  #endsFrom(sender: string): readonly [source: End, destination: End] {
    const [first, second] = this.#ends;
    return first.address === sender ? [first, second] : [second, first];
  }

  #decode(sender: string, bytes: Buffer): void {
    const [source, destination] = this.#endsFrom(sender);
    if (source.head.length < headBytes)
      source.head += bytes.toString("latin1", 0, headBytes - source.head.length);

    // The bytes are first tried as replies. Once that has worked, the sender is the server, and the decoder
    // that took it for the client is dropped.
    destination.decoder?.fromServer(bytes);
    const isSenderServer = destination.decoder?.hasReplies === true;
    if (isSenderServer) {
      source.decoder?.end(missingPackets);
      source.decoder = undefined;
    } else {
      source.decoder?.fromClient(bytes);
    }
  }

  #close(reason: string): void {
    this.isClosed = true;
    for (const { stream } of this.#ends) stream.flush();
    this.#endDecoders(reason);
  }

  #endDecoders(reason: string): void {
    for (const { decoder } of this.#ends) decoder?.end(reason);
  }
}

/** The sequence number of a segment that opens a connection. */
export function synSequenceOf({ isSyn, acknowledged, sequence }: Segment): number | undefined {
  return isSyn && acknowledged === undefined ? sequence : undefined;
}
