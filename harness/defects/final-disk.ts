import { type ServerDisk, type Zxid, formatZxid } from "../../model/index.ts";
import type { FinalDisk } from "../../results/index.ts";

/** A server's disk in a few words, for a bug report. `letter` is its name in the schedule, such as "L". */
export function finalDisk(disk: ServerDisk, letter: string | undefined): FinalDisk {
  const { name, logs, snapshots, acceptedEpoch, currentEpoch } = disk;
  return {
    server: letter === undefined ? name : `${letter} (${name})`,
    log: rangesOf(logs.flatMap(({ records }) => records.map(({ transaction }) => transaction.header.zxid))),
    snapshots: snapshots
      .map(({ zxid, invalid }) => `${formatZxid(zxid)}${invalid === undefined ? "" : " (invalid)"}`)
      .join(", "),
    epochs: `accepted ${acceptedEpoch?.epoch ?? "none"}, current ${currentEpoch?.epoch ?? "none"}`,
  };
}

/** "1:1 to 1:7, 1:9, 2:1 to 2:3". Exported for tests. */
export function rangesOf(zxids: readonly Zxid[]): string {
  const ranges: { readonly first: Zxid; last: Zxid }[] = [];
  for (const zxid of zxids) {
    const range = ranges.at(-1);
    if (range?.last === zxid - 1) range.last = zxid;
    else ranges.push({ first: zxid, last: zxid });
  }
  return ranges
    .map(({ first, last }) =>
      first === last ? formatZxid(first) : `${formatZxid(first)} to ${formatZxid(last)}`,
    )
    .join(", ");
}
