/** The system calls with which a server changes its files. */
export const diskCalls = "write,fdatasync,fsync,ftruncate,/^rename";

/** Something that a server did to its disk. */
export interface DiskEvent {
  /** When its system call returned, since 1970. */
  readonly timeMs: number;
  /** "logged log.100000001 100000002", "synced log.100000001", "truncated log.1", "epoch currentEpoch 2". */
  readonly what: string;
}

/**
 * A line of `strace -f -ttt -T -y -x -z` about a file in a folder `version-2`. The groups are the time, the
 * call, the file, the data, the result and the duration:
 *
 *     42 1700000000.123456 write(7</data/version-2/currentEpoch.tmp>, "2", 1) = 1 <0.000021>
 */
const callLine =
  /^\d+ +(\d+\.\d+) (\w+)\((?:\d+<|(?:AT_FDCWD\S* )?")[\w/]*\/version-2\/([\w.]+)(?:>, "([^"]*)")?.* = (\d+)(?: <([\d.]+)>)?$/;

/**
 * If another thread ends during a call, strace ends the call's line with this, and continues on the next one.
 */
const unfinishedMarker = " <unfinished ...>";

/** A system call about a file, as strace shows it. */
interface SystemCall {
  readonly name: string;
  /** The file's name, without its folder. */
  readonly file: string;
  /** The text between the quotes of a write; "" for other calls. */
  readonly data: string;
  /** For a write, the number of bytes that were written. */
  readonly result: number;
  /** When the call returned, since 1970. */
  readonly endMs: number;
}

function parseCall(line: string): SystemCall | undefined {
  const [, startSeconds, name, file = "", data = "", result, tookSeconds = "0"] = callLine.exec(line) ?? [];
  if (name === undefined) return undefined;
  const endMs = 1000 * (Number(startSeconds) + Number(tookSeconds));
  return { name, file, data, result: Number(result), endMs };
}

/** Turns the system calls of one process of a server into disk events. */
export class DiskEventReader {
  /** What was written to each temporary file of an epoch. */
  readonly #epochs = new Map<string, string>();
  /** A scanner for each log whose last call was a write. */
  readonly #scanners = new Map<string, RecordScanner>();
  /** The first part of a line that strace has left unfinished. */
  #unfinishedLine = "";

  /** Takes the next line of strace's output. */
  read(piece: string): readonly DiskEvent[] {
    const line = this.#unfinishedLine + piece;
    if (line.endsWith(unfinishedMarker)) {
      this.#unfinishedLine = line.slice(0, -unfinishedMarker.length);
      return [];
    }
    this.#unfinishedLine = "";
    const call = parseCall(line);
    if (call === undefined) return [];
    return this.#onCall(call).map((what) => ({ timeMs: call.endMs, what }));
  }

  #onCall(call: SystemCall): readonly string[] {
    const { name, file } = call;
    if (file.endsWith("Epoch.tmp")) return this.#onEpochCall(call);
    if (name === "write" && file.startsWith("log.")) return this.#onLogWrite(call);
    // After any other call, such as a sync, the next write begins with a record. So it gets a new scanner.
    this.#scanners.delete(file);
    if (name === "ftruncate") return [`truncated ${file}`];
    return name.endsWith("sync") ? [`synced ${file}`] : [];
  }

  /** A server writes an epoch to a temporary file, and renames that. Only the rename makes it count. */
  #onEpochCall({ name, file, data }: SystemCall): readonly string[] {
    if (name === "write") this.#epochs.set(file, data);
    if (!name.startsWith("rename")) return [];
    return [`epoch ${file.slice(0, -".tmp".length)} ${this.#epochs.get(file) ?? "?"}`];
  }

  #onLogWrite({ file, data, result: writtenBytes }: SystemCall): readonly string[] {
    // strace shows all bytes in hexadecimal, unless all are printable.
    const bytes = data.startsWith("\\x") ? Buffer.from(data.replaceAll("\\x", ""), "hex") : Buffer.from(data);
    const shown = bytes.subarray(0, writtenBytes);
    const beginsFile = shown.toString("latin1", 0, fileMagic.length) === fileMagic;
    const scanner = this.#scanners.get(file) ?? new RecordScanner(beginsFile ? fileHeaderBytes : 0);
    this.#scanners.set(file, scanner);
    return scanner.scan(shown, writtenBytes).map((zxid) => `logged ${file} ${zxid}`);
  }
}

/*
 * A log has a header that begins with "ZKLG", and then records. The sizes are in bytes:
 *
 *     checksum (8) | length (4) | session (8) | cxid (4) | zxid (8) | the rest | end marker (1)
 *     <--------------------------- the *head* -------------------->
 */
const fileMagic = "ZKLG";
const fileHeaderBytes = 16;
const lengthOffset = 8;
const zxidOffset = 24;
const headBytes = 32;
/** The bytes that a record's length leaves out: the checksum, the length itself, and the end marker. */
const framingBytes = 13;

/** Finds the records in consecutive writes to one log. A write can end anywhere in a record. */
class RecordScanner {
  /** The beginning of a head that the previous write has left incomplete. */
  #partialHead: Buffer = Buffer.alloc(0);
  /** How many of the coming bytes lie before the next record. */
  #bytesToSkip: number;
  /** True if the trace began within a record. Such a scanner cannot tell where records begin. */
  #isMisaligned = false;

  constructor(bytesToSkip: number) {
    this.#bytesToSkip = bytesToSkip;
  }

  /**
   * Takes the next write, and returns the zxids of the heads that it completes, in hexadecimal. strace shows
   * only the first bytes of a large write, so `shown` can be shorter than `writtenBytes`.
   */
  scan(shown: Buffer, writtenBytes: number): readonly string[] {
    if (this.#isMisaligned) return [];
    const bytes = Buffer.concat([this.#partialHead, shown]);
    const endOfWrite = this.#partialHead.length + writtenBytes;
    const zxids: string[] = [];
    let recordStart = this.#bytesToSkip;
    while (recordStart + headBytes <= bytes.length) {
      // The upper half of a checksum is always zero.
      if (bytes.readUInt32BE(recordStart) !== 0) {
        this.#isMisaligned = true;
        return zxids;
      }
      zxids.push(bytes.readBigUInt64BE(recordStart + zxidOffset).toString(16));
      recordStart += framingBytes + bytes.readUInt32BE(recordStart + lengthOffset);
    }
    this.#partialHead = bytes.subarray(recordStart);
    this.#bytesToSkip = Math.max(0, recordStart - endOfWrite);
    return zxids;
  }
}
