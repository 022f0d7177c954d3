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

const fileHeaderBytes = 16;
/**
 * A record is a checksum (8 bytes), a length (4), a session (8), a cxid (4), a zxid (8), the rest, and one
 * byte at its end.
 * `length` and `zxid` are the offsets of those fields, and `head` is the size up to the end of the zxid.
 * `frame` counts the bytes that the length leaves out: the checksum, the length itself, and the last byte.
 */
const record = { length: 8, zxid: 24, head: 32, frame: 13 } as const;

/** Turns the system calls of one process of a server into disk events. */
export class DiskEventReader {
  /** What was written to each temporary file of an epoch. */
  readonly #epochs = new Map<string, string>();
  /**
   * For each log: the start of a record whose zxid has not arrived yet, and the bytes that remain of the
   * previous record.
   */
  readonly #logs = new Map<string, { readonly begun: Buffer; readonly left: number }>();
  /** The first part of a line that strace has left unfinished. */
  #unfinishedLine = "";

  read(piece: string): readonly DiskEvent[] {
    const line = this.#unfinishedLine + piece;
    this.#unfinishedLine = line.endsWith(unfinishedMarker) ? line.slice(0, -unfinishedMarker.length) : "";
    if (this.#unfinishedLine !== "") return [];
    const [, seconds, call, file = "", data = "", count, took = "0"] = callLine.exec(line) ?? [];
    if (call === undefined) return [];
    return this.#events(call, file, data, Number(count)).map((what) => ({
      timeMs: 1000 * (Number(seconds) + Number(took)),
      what,
    }));
  }

  #events(call: string, file: string, data: string, count: number): readonly string[] {
    if (file.endsWith("Epoch.tmp")) {
      // A server writes an epoch to a temporary file, and renames that. Only the rename makes it count.
      if (call === "write") this.#epochs.set(file, data);
      if (!call.startsWith("rename")) return [];
      return [`epoch ${file.slice(0, -".tmp".length)} ${this.#epochs.get(file) ?? "?"}`];
    }
    if (call === "write" && file.startsWith("log.")) {
      // strace shows all bytes in hexadecimal, unless all are printable.
      const bytes = data.startsWith("\\x")
        ? Buffer.from(data.replaceAll("\\x", ""), "hex")
        : Buffer.from(data);
      return this.#zxids(file, bytes.subarray(0, count), count).map((zxid) => `logged ${file} ${zxid}`);
    }
    // After any other call, such as a sync, the next write begins with a record. So the position is
    // forgotten.
    this.#logs.delete(file);
    if (call === "ftruncate") return [`truncated ${file}`];
    return call.endsWith("sync") ? [`synced ${file}`] : [];
  }

  /** The records that begin in a write of `count` bytes. strace shows only the first bytes of a large one. */
  #zxids(file: string, shown: Buffer, count: number): readonly string[] {
    const isFirst = shown.toString("latin1", 0, 4) === "ZKLG";
    const { begun = Buffer.alloc(0), left = isFirst ? fileHeaderBytes : 0 } = this.#logs.get(file) ?? {};
    const bytes = Buffer.concat([begun, shown]);
    const zxids: string[] = [];
    let at = left;
    while (at + record.head <= bytes.length) {
      // The upper half of a checksum is zero. If it is not, the trace began within a record. Then everything
      // is skipped until the next sync.
      if (bytes.readUInt32BE(at) !== 0) {
        at = Infinity;
        break;
      }
      zxids.push(bytes.readBigUInt64BE(at + record.zxid).toString(16));
      at += record.frame + bytes.readUInt32BE(at + record.length);
    }
    // `at` is where the next record begins. If that is within these bytes, its head is incomplete, and is
    // kept. If it is beyond this write, the next write begins with the rest of the current record.
    this.#logs.set(file, { begun: bytes.subarray(at), left: Math.max(0, at - begun.length - count) });
    return zxids;
  }
}
