import { InputError } from "../../model/errors.ts";
import { type EventDraft, missingPackets } from "../../model/sequential/znodes/index.ts";
import { ProtocolError } from "../protocol/index.ts";
import { ByteStream } from "./byte-stream.ts";
import { Dialogue, Recording, type RecordingOptions, beginsWithRequest } from "./dialogue.ts";
import { type Packet, PacketReader } from "./packets.ts";
import { type Segment, isKnownLinkType, segmentOf } from "./segments.ts";

/** An event with the time of its packet, in µs since 1970. */
export interface CapturedEvent {
  readonly timeUs: number;
  readonly event: EventDraft;
}

export interface CaptureOptions extends Pick<RecordingOptions, "disguise" | "disguiseName" | "processes"> {
  /** Names the capture in messages. */
  readonly file: string;
  /** Present if the history has several captures. */
  readonly shared?: SeenBytes | undefined;
}

/**
 * For each direction of a connection: the sequence numbers that each capture has. Two hosts capture the same packets if a client
 * on one talks to the server on the other.
 */
export type SeenBytes = Map<string, Map<string, { readonly from: number; to: number }>>;

/** One TCP connection. Its ends are unknown until one of them sends something that only a ZooKeeper client would. */
interface Flow {
  readonly streams: ReadonlyMap<string, ByteStream>;
  /** The sequence number of its SYN, if the capture has it. */
  readonly opening: number | undefined;
  known?: { readonly client: string; readonly dialogue: Dialogue };
  /** True for the same connection with translated addresses, as `tcpdump -i any` sees it on the host of a container. */
  readonly isCopy: boolean;
}

/** A copy of a packet comes within this many packets. */
const recentMax = 256;
const wrongInARowMax = 4;

/**
 * Reads a packet capture in the format pcap or pcapng as a stream, and decodes the connections of ZooKeeper's clients on any
 * port. Its bytes are hostile: whatever they are, it throws nothing but the InputError of `end`.
 */
export class CaptureReader {
  readonly #packets = new PacketReader((packet) => this.#take(packet));
  readonly #options: CaptureOptions;
  readonly #recording: Recording;
  readonly #flows = new Map<string, Flow>();
  readonly #recent: Segment[] = [];
  readonly #events: CapturedEvent[] = [];
  readonly #wrongChecksums = new Map<string, number>();
  #hasCopies = false;
  #hasAnswers = false;
  readonly #counts = { packets: 0, shortened: 0, damaged: 0, encrypted: 0, foreign: 0 };
  #timeUs = 0;
  #broken: string | undefined;

  constructor(options: CaptureOptions) {
    this.#options = options;
    const record = (event: EventDraft): void => {
      this.#hasAnswers ||= event.zxid !== undefined;
      this.#events.push({ timeUs: this.#timeUs, event });
    };
    this.#recording = new Recording({ ...options, record });
  }

  /** True once a server has answered a client. */
  get hasAnswers(): boolean {
    return this.#hasAnswers;
  }

  /** Returns the events that this chunk completes. Their times never decrease. */
  write(chunk: Uint8Array): readonly CapturedEvent[] {
    try {
      if (this.#broken === undefined) this.#packets.write(chunk);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#broken = `it is damaged at byte ${this.#packets.offset}, and the rest was left out: ${error.message}`;
    }
    return this.#events.splice(0);
  }

  /**
   * Returns the last events, and what the capture could not show, each as a sentence. Throws InputError if no server has answered
   * a client in it.
   */
  end(): { readonly events: readonly CapturedEvent[]; readonly warnings: readonly string[] } {
    const { file } = this.#options;
    for (const flow of this.#flows.values()) this.#close(flow, "the capture ended");
    const { packets, shortened, damaged, encrypted, foreign } = this.#counts;
    const warnings = [
      this.#broken ?? (this.#packets.isTorn ? "its last packet is cut off" : undefined),
      shortened > 0 ? `${shortened} of ${packets} packets are shortened; capture without -s` : undefined,
      damaged > 0 ? `${damaged} of ${packets} packets have a wrong checksum` : undefined,
      encrypted > 0 ? `${encrypted} of ${packets} packets are encrypted with TLS` : undefined,
      foreign > 0 ? `${foreign} of ${packets} packets have an unknown link type` : undefined,
    ].filter((each) => each !== undefined);
    if (!this.#hasAnswers && !this.#hasCopies)
      throw new InputError(
        `${file}: no ZooKeeper server answers a client in its ${packets} packets${warnings.map((each) => `; ${each}`).join("")}`,
        "capture both directions of a plain client port: tcpdump -i any -w zk.pcap port 2181",
      );
    return { events: this.#events.splice(0), warnings: warnings.map((each) => `${file}: ${each}`) };
  }

  #take(packet: Packet): void {
    this.#counts.packets++;
    if (!isKnownLinkType(packet.linkType)) this.#counts.foreign++;
    const segment = segmentOf(packet);
    if (segment === undefined) return;
    const { from, to, payload, acknowledged } = segment;
    const flow = this.#flowOf(segment);
    const [own, other] = [flow.streams.get(from)!, flow.streams.get(to)!];
    if (flow.isCopy) return;
    if (this.#isDamaged(segment)) return void this.#counts.damaged++;
    if (this.#isInOtherCapture(segment)) return;
    if (payload === undefined) this.#counts.shortened++;
    else if (flow.known === undefined && payload[0] === 0x17 && payload[1] === 3) this.#counts.encrypted++;
    this.#timeUs = Math.max(this.#timeUs, packet.timeUs);
    if (acknowledged !== undefined) other.acknowledged(acknowledged);
    own.take(segment);
    // The other end may still answer, so only the server's end counts.
    if (segment.isEnd && flow.known?.client !== from) this.#close(flow, "the connection was closed");
  }

  /** Some network cards leave any number in the checksum. Their hosts send many wrong ones in a row. */
  #isDamaged({ from, checksum }: Segment): boolean {
    if (checksum === "none") return false;
    const host = from.slice(0, from.lastIndexOf(":"));
    const inARow = checksum === "right" ? 0 : (this.#wrongChecksums.get(host) ?? 0) + 1;
    this.#wrongChecksums.set(host, inARow);
    return inARow > 0 && inARow <= wrongInARowMax;
  }

  #isInOtherCapture({ from, to, sequence, payload }: Segment): boolean {
    const { shared, file } = this.#options;
    if (shared === undefined || payload === undefined || payload.length === 0) return false;
    const ranges = shared.get(`${from} ${to}`) ?? new Map();
    shared.set(`${from} ${to}`, ranges);
    for (const [other, range] of ranges)
      if (other !== file && (sequence - range.from) >>> 0 <= (range.to - range.from) >>> 0)
        return (this.#hasCopies = true);
    const own = ranges.get(file);
    if (own === undefined) ranges.set(file, { from: sequence, to: sequence });
    else if (((sequence - own.to) | 0) > 0) own.to = sequence;
    return false;
  }

  #flowOf(segment: Segment): Flow {
    const { from, to, isSyn, sequence, acknowledged } = segment;
    const key = from < to ? `${from} ${to}` : `${to} ${from}`;
    const recent = this.#recent;
    recent[this.#counts.packets % recentMax] = segment;
    const opening = isSyn && acknowledged === undefined ? sequence : undefined;
    const old = this.#flows.get(key);
    if (old !== undefined && (opening === undefined || opening === old.opening)) return old;
    if (old !== undefined) this.#close(old, "the connection was closed");
    const isCopy = recent.some(
      (other) =>
        other.sequence === sequence &&
        other.acknowledged === acknowledged &&
        (other.from !== from || other.to !== to),
    );
    const streamFrom = (sender: string, receiver: string): readonly [string, ByteStream] => [
      sender,
      new ByteStream({
        data: (bytes) => {
          if (flow.known === undefined && beginsWithRequest(bytes))
            flow.known = {
              client: sender,
              dialogue: new Dialogue(this.#recording, sender, this.#nameOf(receiver)),
            };
          if (flow.known?.client === sender) flow.known.dialogue.fromClient(bytes);
          else flow.known?.dialogue.fromServer(bytes);
        },
        gap: () => flow.known?.dialogue.end(missingPackets),
      }),
    ];
    const flow: Flow = { streams: new Map([streamFrom(from, to), streamFrom(to, from)]), opening, isCopy };
    this.#flows.set(key, flow);
    return flow;
  }

  /** Each capture has its own clock, and several hosts may have the same address. */
  #nameOf(server: string): string {
    const { shared, file } = this.#options;
    return shared === undefined ? server : `${server} in ${file}`;
  }

  #close({ streams, known }: Flow, reason: string): void {
    for (const stream of streams.values()) stream.flush();
    known?.dialogue.end(reason);
  }
}
