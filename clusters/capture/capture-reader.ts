import { type EventDraft, missingPackets } from "../../model/sequential/znodes/index.ts";
import { ProtocolError } from "../protocol/index.ts";
import { ConnectionDecoder, captureEnded } from "./connection-decoder.ts";
import { Flow, synSequenceOf } from "./flow.ts";
import { Lookahead } from "./lookahead.ts";
import { type Packet, PacketReader } from "./packets.ts";
import { type Segment, parseSegment } from "./segments.ts";
import { RecentMap } from "./recent-map.ts";
import { type EventSource, Recording, type RecordingOptions } from "./recording.ts";
import { type CapturedEvent, HeldEvents } from "./held-events.ts";
import { type SequenceRange, isInRange, signedDistance } from "./sequence-numbers.ts";
import type { TrafficAccount } from "./traffic-account.ts";

/*
 * Turns a packet capture into the events of a history.
 *
 * Each packet gives a TCP *segment*, which goes to the *flow* of its connection, whose decoder records
 * events. The same traffic can appear twice in three ways, and must be recorded once:
 *
 * - Two hosts have captured it. Each byte belongs to the capture that has claimed it first.
 * - One host has captured it before and after translating its addresses. The later flow is ignored.
 * - A proxy has forwarded it on another connection, the *second leg*. That shows only after decoding, so
 *   events are held back for a while.
 */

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
export type SeenBytes = Map<string, Map<string, SequenceRange>>;

/** What the reader knows of one file. A capture can have several, and everything else outlives them. */
interface FileState {
  readonly packets: PacketReader;
  /** All its packets, and those among them that could not be used. */
  readonly counts: { packets: number; shortened: number; damaged: number; foreign: number };
  /** Why the rest of the file cannot be read. */
  damage?: string;
}

/** A copy of a packet comes within this many packets. */
const recentMax = 256;
/** After this many wrong checksums in a row, a host's checksums are ignored. */
const wrongInARowMax = 4;
const flowsMax = 20_000;
/** At that limit, this many flows are forgotten at once, because choosing them takes a sort. */
const flowsToForget = flowsMax / 10;

/**
 * Reads a packet capture in the format pcap or pcapng as a stream, and decodes the connections of ZooKeeper's
 * clients on any port. Its bytes are hostile: whatever they are, it throws nothing.
 */
export class CaptureReader {
  readonly #options: CaptureOptions;
  readonly #recording: Recording;
  readonly #flows = new Map<string, Flow>();
  /** A ring of the newest segments. */
  readonly #recentSegments: Segment[] = [];
  readonly #lookahead = new Lookahead(({ flow, segment, timeUs }) => {
    // The timestamps of packets can go backwards, but those of a history must not.
    this.#timeUs = Math.max(this.#timeUs, timeUs);
    flow.addSegment(segment);
  });
  readonly #heldEvents = new HeldEvents();
  /** For each host: how many of its latest segments had a wrong checksum. */
  readonly #wrongChecksums = new RecentMap<string, number>();
  #file: FileState;
  #segmentCount = 0;
  #timeUs = 0;

  constructor(options: CaptureOptions) {
    this.#options = options;
    this.#file = this.#newFile();
    const record = (event: EventDraft, source: EventSource = { isSecondLeg: false }): void => {
      this.#heldEvents.add({
        timeUs: this.#timeUs,
        event,
        source,
        messageBytes: this.#recording.messageBytes,
      });
    };
    this.#recording = new Recording({ ...options, record });
    for (const server of options.servers ?? []) options.account.addServer(server);
  }

  /** Returns the next events, except the newest. Their times never decrease. */
  write(chunk: Uint8Array): readonly CapturedEvent[] {
    const file = this.#file;
    try {
      if (file.damage === undefined) file.packets.write(chunk);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      file.damage = `it is damaged near byte ${file.packets.offset}, and the rest was left out: ${error.message}`;
    }
    return this.#heldEvents.releaseDue(this.#timeUs);
  }

  /** Returns the events that `write` has held back. */
  flush(): readonly CapturedEvent[] {
    this.#file.packets.flush();
    this.#lookahead.flush();
    return this.#heldEvents.releaseAll();
  }

  /** True if the rest of this file cannot be read. */
  get isBroken(): boolean {
    return this.#file.damage !== undefined;
  }

  /** Returns what this file could not show, each as a sentence. The connections continue in the next file. */
  endFile(): readonly string[] {
    this.#file.packets.flush();
    const warnings = warningsOf(this.#file);
    this.#file = this.#newFile();
    return warnings;
  }

  /** Completes the account, and returns the last events. */
  end(): readonly CapturedEvent[] {
    this.#file.packets.flush();
    this.#lookahead.flush();
    for (const flow of this.#flows.values()) flow.finish(captureEnded, this.#options.account);
    return this.flush();
  }

  #newFile(): FileState {
    return {
      packets: new PacketReader(
        (packet) => this.#handlePacket(packet),
        (bytes) => this.#options.account.addOtherPacket("in unread blocks", bytes),
      ),
      counts: { packets: 0, shortened: 0, damaged: 0, foreign: 0 },
    };
  }

  #handlePacket(packet: Packet): void {
    const { counts } = this.#file;
    counts.packets++;
    const segment = parseSegment(packet);
    if (typeof segment === "string") {
      if (segment === "with an unknown link type") counts.foreign++;
      return this.#options.account.addOtherPacket(segment, packet.bytes.length);
    }
    const flow = this.#findOrOpenFlow(segment);
    flow.lastPacket = ++this.#segmentCount;
    this.#recentSegments[this.#segmentCount % recentMax] = segment;

    if (flow.whyIgnored !== undefined) return flow.skip(segment, flow.whyIgnored);
    if (!this.#acceptChecksum(segment)) {
      counts.damaged++;
      return flow.skip(segment, "shortened or damaged");
    }
    if (!this.#claimBytes(segment)) return flow.skip(segment, "repeated");

    if (segment.payload === undefined) counts.shortened++;
    this.#lookahead.add({ flow, segment, timeUs: packet.timeUs });
  }

  /**
   * Returns false if the segment is damaged. Some network cards leave an arbitrary number in the checksum. So
   * after a host has sent many wrong checksums in a row, its segments are accepted again.
   */
  #acceptChecksum({ host, checksum }: Segment): boolean {
    if (checksum === "none") return true;
    if (checksum === "right") {
      this.#wrongChecksums.set(host, 0);
      return true;
    }
    const wrongInARow = (this.#wrongChecksums.get(host) ?? 0) + 1;
    this.#wrongChecksums.set(host, wrongInARow);
    return wrongInARow > wrongInARowMax;
  }

  /** Adds the segment to the range of this capture. Returns false if another capture has it already. */
  #claimBytes({ from, to, sequence, payload }: Segment): boolean {
    const { shared, file } = this.#options;
    if (shared === undefined || payload === undefined || payload.length === 0) return true;
    const direction = `${from} ${to}`;
    const ranges = shared.get(direction) ?? new Map<string, SequenceRange>();
    shared.set(direction, ranges);
    for (const [capture, range] of ranges) {
      if (capture !== file && isInRange(sequence, range)) return false;
    }

    // Sequence numbers wrap around at 32 bits, so "later" needs `signedDistance`.
    const ownRange = ranges.get(file);
    if (ownRange === undefined) ranges.set(file, { from: sequence, to: sequence });
    else if (signedDistance(ownRange.to, sequence) > 0)
      ranges.set(file, { from: ownRange.from, to: sequence });
    return true;
  }

  /** A handshake that differs from the known one begins a new connection between the same ports. */
  #findOrOpenFlow(segment: Segment): Flow {
    const old = this.#flows.get(segment.connection);
    const opening = synSequenceOf(segment);
    if (old !== undefined) {
      const isNewConnection = opening !== undefined && opening !== old.synSequence;
      if (!isNewConnection) return old;
      this.#lookahead.flush();
      old.finish("the connection was closed", this.#options.account);
    } else if (this.#flows.size >= flowsMax) {
      this.#forgetFlows();
    }

    const flow = new Flow(
      segment,
      (client, server) => new ConnectionDecoder(this.#recording, client, this.#nameOf(server)),
    );
    if (!this.#isChosen(segment)) flow.whyIgnored = "of other servers";
    else if (this.#isTranslatedCopy(segment)) flow.whyIgnored = "repeated";
    this.#flows.set(segment.connection, flow);
    return flow;
  }

  /** On the host of a container, `tcpdump -i any` sees each packet again with translated addresses. */
  #isTranslatedCopy({ from, to, sequence, acknowledged }: Segment): boolean {
    return this.#recentSegments.some((original) => {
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
    this.#lookahead.flush();
    const flows = [...this.#flows].sort(
      ([, a], [, b]) => Number(b.isClosed) - Number(a.isClosed) || a.lastPacket - b.lastPacket,
    );
    for (const [key, flow] of flows.slice(0, flowsToForget)) {
      flow.finish(missingPackets, this.#options.account);
      this.#flows.delete(key);
    }
  }

  /**
   * With several captures, a server's name includes the file. Two hosts may use the same address, such as
   * 127.0.0.1, and the times of their captures come from different clocks.
   */
  #nameOf(server: string): string {
    const { shared, file } = this.#options;
    return shared === undefined ? server : `${server} in ${file}`;
  }
}

function warningsOf(file: FileState): readonly string[] {
  const { packets, shortened, damaged, foreign } = file.counts;
  const warnings = [
    file.damage ?? (file.packets.isTorn ? "its last packet is cut off" : undefined),
    packets === 0 ? "it has no packets" : undefined,
    shortened > 0 ? `${shortened} of ${packets} packets are shortened; capture without -s` : undefined,
    damaged > 0 ? `${damaged} of ${packets} packets have a wrong checksum` : undefined,
    foreign > 0 ? `${foreign} of ${packets} packets have an unknown link type` : undefined,
  ];
  return warnings.filter((each) => each !== undefined);
}
