import { type LoggedTransaction, ZnodeTree, type Zxid, logsAfter } from "../../model/index.ts";
import { Deviation, type Disk, type Files, type History, emptyHistory } from "../../model/peers/index.ts";
import { bufferSource } from "../protocol/disk/byte-source.ts";
import { forEachRecord, readLog } from "../protocol/disk/log-reader.ts";
import { unpack } from "../protocol/disk/read-server-disk.ts";
import { zxidOfLog, zxidOfSnapshot, zxidOfUnrenamedSnapshot } from "../protocol/disk/server-folders.ts";
import { readSnapshot, readSnapshotTree } from "../protocol/disk/snapshot-reader.ts";
import { ProtocolError } from "../protocol/errors.ts";
import { modelZxid, realZxid } from "./addresses.ts";
import type { Contents } from "./contents.ts";
import type { FileMap } from "./machine.ts";

const dataFolder = "version-2/";

/** What a power cut leaves. It loses what is written and not synced, but no change of a folder. */
export function afterPowerCut(files: FileMap, synced: ReadonlyMap<string, number>): FileMap {
  return new Map(
    [...files].map(([path, bytes]) => [
      path,
      bytes.subarray(0, synced.get(path.replace(dataFolder, "")) ?? Infinity),
    ]),
  );
}

interface Snapshot {
  readonly tree: ZnodeTree;
  /** It has exactly the transactions up to its zxid. */
  readonly isExact: boolean;
  readonly newestZxid: Zxid;
}

/** Says which history the files of the tested server hold. Each version of a file is decoded once. */
export class DiskReader {
  /** The zxids of the snapshots that have needed the tolerance "snapshots ahead of their logs". */
  readonly snapshotsAhead: Set<Zxid> = new Set();
  readonly #contents: Contents;
  readonly #snapshots = new Map<string, Snapshot | undefined>();
  readonly #logs = new Map<string, readonly LoggedTransaction[]>();
  readonly #checked = new Set<string>();

  constructor(contents: Contents) {
    this.#contents = contents;
  }

  /** Throws Deviation if they hold none. */
  read(files: FileMap, synced: ReadonlyMap<string, number>): Files {
    const written = this.#load(files);
    try {
      return { written, synced: this.#load(afterPowerCut(files, synced)) };
    } catch (error) {
      if (!(error instanceof Deviation)) throw error;
      throw new Deviation("files-not-synced", error.seen, ...error.expected);
    }
  }

  /** As `FileTxnSnapLog.restore`: the newest complete snapshot, and the records from the first after it. */
  #load(files: FileMap): Disk {
    const named = (zxidOf: (path: string) => Zxid | undefined): readonly (readonly [Zxid, string])[] =>
      [...files.keys()]
        .flatMap((path) => (zxidOf(path) === undefined ? [] : [[zxidOf(path)!, path] as const]))
        .toSorted(([a], [b]) => a - b);
    const [zxid, path] = named((each) => zxidOfSnapshot(each) ?? zxidOfUnrenamedSnapshot(each)).findLast(
      ([zxid, path]) => this.#snapshot(zxid, path, files.get(path)!) !== undefined,
    ) ?? [0];
    const snapshot = path === undefined ? undefined : this.#snapshot(zxid, path, files.get(path)!);

    const logs = named(zxidOfLog).map(([firstZxid, path]) => ({ firstZxid, path }));
    const all = logsAfter(logs, zxid).flatMap(({ path }) => this.#records(path, files.get(path)!));
    const first = all.findIndex(({ transaction }) => transaction.header.zxid > zxid);
    const records = first < 0 ? [] : all.slice(first);
    const history = records.reduce(
      (previous, record) => this.#after(previous, record),
      this.#contents.historyOf(zxid) ?? emptyHistory,
    );

    if (snapshot?.isExact === false) this.#requireTree(zxid, snapshot, records, history);
    const epoch = (name: string): number =>
      Number.parseInt(files.get(`${dataFolder}${name}Epoch`)?.toString() ?? "");
    return { acceptedEpoch: epoch("accepted"), currentEpoch: epoch("current"), history };
  }

  /**
   * With the records after it, a fuzzy snapshot must give the tree of their history. It can be ahead of them,
   * because a server may apply a commit before it has logged it.
   */
  #requireTree(
    zxid: Zxid,
    snapshot: Snapshot,
    records: readonly LoggedTransaction[],
    history: History,
  ): void {
    if (snapshot.newestZxid > realZxid(history.zxid)) return void this.snapshotsAhead.add(zxid);
    const tree = snapshot.tree.copy();
    for (const { transaction } of records) tree.applyWithoutResponse(transaction.header, transaction.body);
    const of = { kind: "snapshot", zxid: modelZxid(zxid) } as const;
    for (const difference of this.#contents.differences(tree, history)) {
      if (!this.#contents.isDueLater(difference, history))
        throw new Deviation("files-inconsistent", { ...difference.seen, of }, difference.expected);
      this.snapshotsAhead.add(zxid);
    }
  }

  #after(previous: History, record: LoggedTransaction): History {
    const { zxid } = record.transaction.header;
    const history = this.#contents.historyOf(zxid);
    const of = { kind: "record", zxid: modelZxid(zxid) } as const;
    if (history?.previous !== previous || realZxid(history.zxid) !== zxid)
      throw new Deviation(
        "files-inconsistent",
        { ...of, previous: previous.zxid },
        history?.previous ? { ...of, previous: history.previous.zxid } : { kind: "no-record" },
      );
    const key = `${record.content} ${record.digest?.value}`;
    if (!this.#checked.has(key)) this.#contents.require(history, record, of, "files-inconsistent");
    this.#checked.add(key);
    return history;
  }

  #snapshot(zxid: Zxid, path: string, packed: Buffer): Snapshot | undefined {
    return this.#snapshots.getOrInsertComputed(`${path} ${packed.toString("latin1")}`, () => {
      let tree: ZnodeTree;
      let newestZxid: Zxid;
      try {
        const bytes = unpack(path.replace(/\.tmp$/, ""), packed, {});
        ({ newestZxid = 0 } = readSnapshot(bytes));
        tree = readSnapshotTree(bytes, zxid);
      } catch (error) {
        if (error instanceof ProtocolError) return undefined;
        throw error;
      }
      const history = this.#contents.historyOf(zxid);
      if (history === undefined)
        throw new Deviation(
          "files-inconsistent",
          { kind: "snapshot", zxid: modelZxid(zxid) },
          { kind: "known-zxid" },
        );
      return { tree, newestZxid, isExact: this.#contents.differences(tree, history).length === 0 };
    });
  }

  #records(path: string, padded: Buffer): readonly LoggedTransaction[] {
    // Each record ends with this byte, and zeros follow the last.
    const bytes = padded.subarray(0, padded.lastIndexOf(0x42) + 1);
    return this.#logs.getOrInsertComputed(bytes.toString("latin1"), () => {
      const records: LoggedTransaction[] = [];
      const end = forEachRecord(readLog(bufferSource(bytes)), (record) => records.push(record));
      if (end.kind === "damaged")
        throw new Deviation(
          "files-inconsistent",
          { kind: "damaged-record", value: path.replace(dataFolder, "") },
          { kind: "valid" },
        );
      return records;
    });
  }
}
