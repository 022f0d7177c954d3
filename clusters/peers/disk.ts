import { type LoggedTransaction, ZnodeTree, type Zxid, formatZxid, logsAfter } from "../../model/index.ts";
import { Deviation, type Disk, type Files, type History, emptyHistory } from "../../model/peers/index.ts";
import { bufferSource } from "../protocol/disk/byte-source.ts";
import { forEachRecord, readLog } from "../protocol/disk/log-reader.ts";
import { unpack } from "../protocol/disk/read-server-disk.ts";
import { zxidOfLog, zxidOfSnapshot, zxidOfUnrenamedSnapshot } from "../protocol/disk/server-folders.ts";
import { readSnapshot, readSnapshotTree } from "../protocol/disk/snapshot-reader.ts";
import { ProtocolError } from "../protocol/errors.ts";
import { realZxid } from "./addresses.ts";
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
      throw new Deviation("files-not-synced", error.saw, error.allowed);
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

    // A fuzzy snapshot can be ahead of the log, because a server may apply a commit before it has logged it.
    if (snapshot?.isExact === false && snapshot.newestZxid <= realZxid(history.zxid)) {
      const isAhead = this.#contents.hasLater(history);
      const tree = snapshot.tree.copy();
      for (const { transaction } of records) tree.applyWithoutResponse(transaction.header, transaction.body);
      const [saw, allowed] = this.#contents.difference(tree, history) ?? [];
      if (saw !== undefined && !(isAhead && saw.includes("session 0x")))
        throw new Deviation(
          "files-inconsistent",
          `the snapshot ${formatZxid(zxid)}, which gives ${saw}`,
          allowed!,
        );
    }
    const epoch = (name: string): number =>
      Number.parseInt(files.get(`${dataFolder}${name}Epoch`)?.toString() ?? "");
    return { acceptedEpoch: epoch("accepted"), currentEpoch: epoch("current"), history };
  }

  #after(previous: History, record: LoggedTransaction): History {
    const { zxid } = record.transaction.header;
    const history = this.#contents.historyOf(zxid);
    if (history?.previous !== previous || realZxid(history.zxid) !== zxid) {
      const allowed = history?.previous
        ? `after ${formatZxid(realZxid(history.previous.zxid))}`
        : "no such record";
      throw new Deviation(
        "files-inconsistent",
        `the record ${formatZxid(zxid)} after ${formatZxid(realZxid(previous.zxid))}`,
        allowed,
      );
    }
    const key = `${record.content} ${record.digest?.value}`;
    if (!this.#checked.has(key)) this.#contents.require(history, record, "the record", "files-inconsistent");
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
        throw new Deviation("files-inconsistent", `a snapshot of ${formatZxid(zxid)}`, "a zxid that exists");
      return { tree, newestZxid, isExact: this.#contents.difference(tree, history) === undefined };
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
          `a damaged record in ${path.replace(dataFolder, "")}`,
          "a valid one",
        );
      return records;
    });
  }
}
