import { isCapture } from "../../model/history/index.ts";
import { ProtocolError } from "../protocol/index.ts";

/* The file formats pcap and pcapng: draft-ietf-opsawg-pcap and draft-ietf-opsawg-pcapng. */

/** One captured frame. Its bytes are valid only during the call that receives it. */
export interface Packet {
  /** LINKTYPE_ETHERNET is 1. */
  readonly linkType: number;
  /** In µs since 1970. */
  readonly timeUs: number;
  readonly bytes: Buffer;
}

const magic = { nanoseconds: 0xa1b23c4d, section: 0x0a0d0d0a, byteOrder: 0x1a2b3c4d };
const block = { interface: 1, simplePacket: 3, packet: 6 };
/** tcpdump captures at most 256 KiB of a packet. Blocks that are not packets can be larger. */
const recordBytesMax = 16 * 1024 * 1024;

const pcapFileHeaderBytes = 24;
/** Seconds, fraction, captured length and original length, with 4 bytes each. */
const pcapRecordHeaderBytes = 16;
/** A pcapng block has its type and length before the body, and the length again after it. */
const blockBytesMin = 12;
/** Interface, time (high and low), captured length and original length, with 4 bytes each. */
const packetHeaderBytes = 20;
const timeResolutionOption = 9;

interface Interface {
  readonly linkType: number;
  readonly ticksPerUs: number;
}

/** Splits a capture into packets, from chunks that may end anywhere. */
export class PacketReader {
  readonly #onPacket: (packet: Packet) => void;
  #rest = Buffer.alloc(0);
  #format: "pcap" | "pcapng" | undefined;
  #isLittleEndian = false;
  #interfaces: Interface[] = [];
  #timeUs = 0;
  #offset = 0;

  constructor(onPacket: (packet: Packet) => void) {
    this.#onPacket = onPacket;
  }

  /** The position of the first byte that is not read yet. */
  get offset(): number {
    return this.#offset;
  }

  /** True if the bytes so far end in the middle of a record. */
  get isTorn(): boolean {
    return this.#rest.length > 0;
  }

  /** Throws ProtocolError at a record whose length is impossible. Nothing after it can be found. */
  write(chunk: Uint8Array): void {
    let bytes = Buffer.concat([this.#rest, chunk]);
    for (let length = this.#readRecord(bytes); length > 0; length = this.#readRecord(bytes)) {
      bytes = bytes.subarray(length);
      this.#offset += length;
    }
    this.#rest = bytes;
  }

  /** Reads one record, and returns its length; 0 if it is not complete. */
  #readRecord(bytes: Buffer): number {
    if (bytes.length < blockBytesMin) return 0;
    if (this.#format === undefined && !isCapture(bytes))
      throw new ProtocolError("expected the beginning of a pcap or pcapng file");
    if (this.#format === "pcap") return this.#readPcapRecord(bytes);
    return this.#format === "pcapng" || bytes.readUInt32BE() === magic.section
      ? this.#readBlock(bytes)
      : this.#readPcapHeader(bytes);
  }

  #u32(bytes: Buffer, at: number): number {
    return this.#isLittleEndian ? bytes.readUInt32LE(at) : bytes.readUInt32BE(at);
  }

  #u16(bytes: Buffer, at: number): number {
    return this.#isLittleEndian ? bytes.readUInt16LE(at) : bytes.readUInt16BE(at);
  }

  #readPcapHeader(bytes: Buffer): number {
    if (bytes.length < pcapFileHeaderBytes) return 0;
    this.#format = "pcap";
    // Both magic numbers begin with 0xa1. The header's last field has the link type in its low half.
    this.#isLittleEndian = bytes[0] !== 0xa1;
    const ticksPerUs = this.#u32(bytes, 0) === magic.nanoseconds ? 1000 : 1;
    this.#interfaces = [{ linkType: this.#u32(bytes, 20) & 0xffff, ticksPerUs }];
    return pcapFileHeaderBytes;
  }

  #readPcapRecord(bytes: Buffer): number {
    const length = pcapRecordHeaderBytes + this.#u32(bytes, 8);
    if (length > recordBytesMax)
      throw new ProtocolError(`expected the length of a packet, found ${length - pcapRecordHeaderBytes}`);
    if (bytes.length < length) return 0;
    const { linkType, ticksPerUs } = this.#interfaces[0]!;
    this.#onPacket({
      linkType,
      timeUs: 1e6 * this.#u32(bytes, 0) + this.#u32(bytes, 4) / ticksPerUs,
      bytes: bytes.subarray(pcapRecordHeaderBytes, length),
    });
    return length;
  }

  #readBlock(bytes: Buffer): number {
    this.#format = "pcapng";
    if (bytes.readUInt32BE() === magic.section) {
      this.#isLittleEndian = bytes.readUInt32LE(8) === magic.byteOrder;
      this.#interfaces = [];
    }
    const type = this.#u32(bytes, 0);
    const length = this.#u32(bytes, 4);
    const hasWrongTrailer = (): boolean => bytes.length >= length && this.#u32(bytes, length - 4) !== length;
    if (length < blockBytesMin || length > recordBytesMax || hasWrongTrailer())
      throw new ProtocolError(`expected the length of a block, found ${length}`);
    if (bytes.length < length) return 0;

    const body = bytes.subarray(8, length - 4);
    if (type === block.interface && body.length >= 8)
      this.#interfaces.push({ linkType: this.#u16(body, 0), ticksPerUs: this.#ticksPerUs(body.subarray(8)) });
    else if (type === block.packet && body.length >= packetHeaderBytes) this.#readEnhancedPacket(body);
    else if (type === block.simplePacket) this.#readSimplePacket(body);
    return length;
  }

  #readEnhancedPacket(body: Buffer): void {
    const source = this.#interfaces[this.#u32(body, 0)];
    if (source === undefined) return;
    const ticks = this.#u32(body, 4) * 2 ** 32 + this.#u32(body, 8);
    const capturedBytes = this.#u32(body, 12);
    this.#timeUs = ticks / source.ticksPerUs;
    const bytes = body.subarray(packetHeaderBytes, packetHeaderBytes + capturedBytes);
    this.#onPacket({ linkType: source.linkType, timeUs: this.#timeUs, bytes });
  }

  /** A simple packet block has only a length before its data, so it gets the time of the previous packet. */
  #readSimplePacket(body: Buffer): void {
    const [source] = this.#interfaces;
    if (source === undefined) return;
    this.#onPacket({ linkType: source.linkType, timeUs: this.#timeUs, bytes: body.subarray(4) });
  }

  /**
   * From the option if_tsresol, whose highest bit chooses between powers of 10 and of 2. The default is 1.
   */
  #ticksPerUs(options: Buffer): number {
    // An option has 2 bytes of code, 2 bytes of length, and a value that is padded to 4 bytes.
    for (let at = 0; at + 5 <= options.length; at += 4 + 4 * Math.ceil(this.#u16(options, at + 2) / 4)) {
      const resolution = options[at + 4]!;
      if (this.#u16(options, at) === timeResolutionOption)
        return (resolution < 128 ? 10 ** resolution : 2 ** (resolution - 128)) / 1e6;
    }
    return 1;
  }
}
