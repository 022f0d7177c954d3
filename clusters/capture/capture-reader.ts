import { type EventDraft, missingPackets } from "../../model/sequential/znodes/index.ts";
import { ProtocolError } from "../protocol/index.ts";
import { ConnectionDecoder, captureEnded } from "./connection-decoder.ts";
import { Flow, openingOf } from "./flow.ts";
import { type Packet, PacketReader } from "./packets.ts";
import { type Segment, isKnownLinkType, parseSegment } from "./segments.ts";
import { RecentMap } from "./recent-map.ts";
import { type EventSource, Recording, type RecordingOptions } from "./recording.ts";
import type { TrafficAccount } from "./traffic-account.ts";

/** An event with the time of its packet, in µs since 1970. */
export interface CapturedEvent {
  readonly timeUs: number;
  readonly event: EventDraft;
}

export interface CaptureOptions extends Pick<
  RecordingOptions,
  "disguise" | "disguiseName" | "processes" | "legs"
> {
  readonly account: TrafficAccount;
  /** The servers to decode, as "address:port". By default, all. */
  readonly servers?: readonly string[] | undefined;
  /** Names the capture in messages. */
  readonly file: string;
  /** Present if the history has several captures. */
  readonly shared?: SeenBytes | undefined;
}

/**
 * For each direction of a connection: the sequence numbers that each capture has. Two hosts capture the same
 * packets if a client on one talks to the server on the other.
 */
export type SeenBytes = Map<string, Map<string, { readonly from: number; to: number }>>;

/** A copy of a packet comes within this many packets. */
const recentMax = 256;
/** After this many wrong checksums in a row, a host's checksums are ignored. */
const wrongInARowMax = 4;
const flowsMax = 20_000;
/** Events wait this long, so that those of a proxy's second leg can still be taken back. */
const holdBack = { us: 2e6, eventsMax: 20_000 };

/**
 * Reads a packet capture in the format pcap or pcapng as a stream, and decodes the connections of ZooKeeper's
 * clients on any port. Its bytes are hostile: whatever they are, it throws nothing.
 *
 * Each packet gives a TCP *segment*, which goes to the *flow* of its connection, whose decoder records
 * events. The same traffic can appear twice in three ways, and must be recorded once:
 *
 * - Two hosts have captured it. Each byte belongs to the capture that has claimed it first.
 * - One host has captured it before and after translating its addresses. The later flow is ignored.
 * - A proxy has forwarded it on another connection, the *second leg*. That shows only after decoding, so
 *   events are held back for a while.
 */
export class CaptureReader {
  #packets = new PacketReader((packet) => this.#handlePacket(packet));
  readonly #options: CaptureOptions;
  readonly #recording: Recording;
  readonly #flows = new Map<string, Flow>();
  /** A ring of the newest segments. */
  readonly #recent: Segment[] = [];
  /** The events that are held back, oldest first. */
  readonly #events: (CapturedEvent & { readonly source: EventSource })[] = [];
  /** The connections with events that have been returned. */
  readonly #inHistory = new WeakSet<EventSource>();
  /** By host: how many came in a row. */
  readonly #wrongChecksums = new RecentMap<string, number>();
  /** Of the current file. */
  #counts = { packets: 0, shortened: 0, damaged: 0, foreign: 0 };
  #segments = 0;
  #timeUs = 0;
  /** Why the rest of the current file cannot be read. */
  #damage: string | undefined;

  constructor(options: CaptureOptions) {
    this.#options = options;
    const record = (event: EventDraft, source: EventSource = { isSecondLeg: false }): void => {
      this.#events.push({ timeUs: this.#timeUs, event, source });
    };
    this.#recording = new Recording({ ...options, record });
    for (const server of options.servers ?? []) options.account.addServer(server);
  }

  /** Returns the next events, except the newest. Their times never decrease. */
  write(chunk: Uint8Array): readonly CapturedEvent[] {
    try {
      if (this.#damage === undefined) this.#packets.write(chunk);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#damage = `it is damaged at byte ${this.#packets.offset}, and the rest was left out: ${error.message}`;
    }
    const firstRecent = this.#events.findIndex(({ timeUs }) => timeUs > this.#timeUs - holdBack.us);
    if (firstRecent === -1) return this.flush();
    return this.flush(Math.max(firstRecent, this.#events.length - holdBack.eventsMax));
  }

  /** Returns the events that `write` has held back. */
  flush(count: number = Infinity): readonly CapturedEvent[] {
    const released: CapturedEvent[] = [];
    for (const event of this.#events.splice(0, count)) {
      const { source } = event;
      // A second leg is dropped, unless some of its events are out already: those need their completions.
      if (source.isSecondLeg && !this.#inHistory.has(source)) continue;
      this.#inHistory.add(source);
      released.push(event);
    }
    return released;
  }

  /** True if the rest of this file cannot be read. */
  get isBroken(): boolean {
    return this.#damage !== undefined;
  }

  /** Returns what this file could not show, each as a sentence. The connections continue in the next file. */
  endFile(): readonly string[] {
    const { packets, shortened, damaged, foreign } = this.#counts;
    const warnings = [
      this.#damage ?? (this.#packets.isTorn ? "its last packet is cut off" : undefined),
      packets === 0 ? "it has no packets" : undefined,
      shortened > 0 ? `${shortened} of ${packets} packets are shortened; capture without -s` : undefined,
      damaged > 0 ? `${damaged} of ${packets} packets have a wrong checksum` : undefined,
      foreign > 0 ? `${foreign} of ${packets} packets have an unknown link type` : undefined,
    ];
    this.#packets = new PacketReader((packet) => this.#handlePacket(packet));
    this.#counts = { packets: 0, shortened: 0, damaged: 0, foreign: 0 };
    this.#damage = undefined;
    return warnings.filter((each) => each !== undefined);
  }

  /** Completes the account, and returns the last events. */
  end(): readonly CapturedEvent[] {
    for (const flow of this.#flows.values()) flow.settle(captureEnded, this.#options.account);
    return this.flush();
  }

  #handlePacket(packet: Packet): void {
    this.#counts.packets++;
    if (!isKnownLinkType(packet.linkType)) this.#counts.foreign++;
    const segment = parseSegment(packet);
    if (segment === undefined) return;
    const flow = this.#findOrOpenFlow(segment);
    flow.lastPacket = ++this.#segments;
    this.#recent[this.#segments % recentMax] = segment;
    if (flow.ignored !== undefined) return flow.skip(segment, flow.ignored);
    const wrongInARow = this.#countWrongChecksum(segment);
    // Some network cards leave any number in the checksum. So many wrong ones in a row do not mean damage.
    if (wrongInARow > 0 && wrongInARow <= wrongInARowMax) {
      this.#counts.damaged++;
      return flow.skip(segment, "shortened or damaged");
    }
    if (!this.#claimBytes(segment)) return flow.skip(segment, "repeated");
    if (segment.payload === undefined) this.#counts.shortened++;
    this.#timeUs = Math.max(this.#timeUs, packet.timeUs);
    flow.take(segment);
  }

  /** Updates and returns the sender's number of wrong checksums in a row; 0 unless this one is wrong. */
  #countWrongChecksum({ from, checksum }: Segment): number {
    if (checksum === "none") return 0;
    const host = from.slice(0, from.lastIndexOf(":"));
    const inARow = checksum === "right" ? 0 : (this.#wrongChecksums.get(host) ?? 0) + 1;
    this.#wrongChecksums.set(host, inARow);
    return inARow;
  }

  /** Adds the segment to the range of this capture. Returns false if another capture has it already. */
  #claimBytes({ from, to, sequence, payload }: Segment): boolean {
    const { shared, file } = this.#options;
    if (shared === undefined || payload === undefined || payload.length === 0) return true;
    const direction = `${from} ${to}`;
    const ranges = shared.get(direction) ?? new Map();
    shared.set(direction, ranges);
    for (const [capture, range] of ranges) {
      if (capture !== file && distance(range.from, sequence) <= distance(range.from, range.to)) return false;
    }
    const claimed = ranges.get(file);
    if (claimed === undefined) ranges.set(file, { from: sequence, to: sequence });
    else if (isAfter(sequence, claimed.to)) claimed.to = sequence;
    return true;
  }

  /** A handshake that differs from the known one begins a new connection between the same ports. */
  #findOrOpenFlow(segment: Segment): Flow {
    const { from, to } = segment;
    const key = from < to ? `${from} ${to}` : `${to} ${from}`;
    const old = this.#flows.get(key);
    const opening = openingOf(segment);
    if (old !== undefined && (opening === undefined || opening === old.opening)) return old;
    if (old !== undefined) old.settle("the connection was closed", this.#options.account);
    else if (this.#flows.size >= flowsMax) this.#forgetFlows();
    const flow = new Flow(
      segment,
      (client, server) => new ConnectionDecoder(this.#recording, client, this.#nameOf(server)),
    );
    if (!this.#isChosen(segment)) flow.ignored = "of other servers";
    else if (this.#isTranslatedCopy(segment)) flow.ignored = "repeated";
    this.#flows.set(key, flow);
    return flow;
  }

  /** On the host of a container, `tcpdump -i any` sees each packet again with translated addresses. */
  #isTranslatedCopy({ from, to, sequence, acknowledged }: Segment): boolean {
    return this.#recent.some((original) => {
      const hasSameNumbers = original.sequence === sequence && original.acknowledged === acknowledged;
      return hasSameNumbers && (original.from !== from || original.to !== to) && this.#isChosen(original);
    });
  }

  #isChosen({ from, to }: Segment): boolean {
    return this.#options.servers?.some((server) => server === from || server === to) ?? true;
  }

  /**
   * Forgets closed connections first, then the quietest. One that continues is decoded like one from before
   * the capture.
   */
  #forgetFlows(): void {
    const flows = [...this.#flows].sort(
      ([, a], [, b]) => Number(b.isClosed) - Number(a.isClosed) || a.lastPacket - b.lastPacket,
    );
    for (const [key, flow] of flows.slice(0, flowsMax / 10)) {
      flow.settle(missingPackets, this.#options.account);
      this.#flows.delete(key);
    }
  }

  /** Each capture has its own clock, and several hosts may have the same address. */
  #nameOf(server: string): string {
    const { shared, file } = this.#options;
    return shared === undefined ? server : `${server} in ${file}`;
  }
}

/** The distance forwards between two sequence numbers. They wrap around at 2^32. */
function distance(from: number, to: number): number {
  return (to - from) >>> 0;
}

/** True if `sequence` is ahead by less than half of that range. */
function isAfter(sequence: number, other: number): boolean {
  return ((sequence - other) | 0) > 0;
}
