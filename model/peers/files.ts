import type { EpisodeFindingKind } from "../findings/index.ts";
import { type Conduct, Deviation } from "./deviation.ts";
import { type Ensemble, type Range, diskOf, leads } from "./ensemble.ts";
import { commonPrefix, contains } from "./history.ts";
import type { Disk, Files } from "./tested-server.ts";

/*
 * What the tested server's files may hold. In model/zab it takes each step as soon as it gets the message. A
 * real server may not have come so far. So the model's state is the most that it holds, and its own
 * acknowledgements say what is the least.
 */

/** What it may hold if its term or its process ends now. The first is what it held before its last step. */
export function allowedDisks(ensemble: Ensemble): readonly Range[] {
  const { setup, tested, members } = ensemble;
  const { confirmed } = tested;
  const { link } = members[setup.tested]!;
  const now = diskOf(ensemble, setup.tested);
  const accepting = { ...confirmed, acceptedEpoch: now.acceptedEpoch };
  if (leads(ensemble, setup.tested)) return [confirmed, accepting, { ...now, least: confirmed.least }];
  if (link === null || link.phase === "handshake") return [confirmed, accepting];
  const received = { ...confirmed, history: link.received };
  if (link.phase !== "sync") return [received];

  // As in the step CrashInSync: only what the leader lacks is removed, and the epoch is written last.
  const least = commonPrefix(confirmed.least, link.base);
  const adopted = { ...now, history: link.received, least: link.isObserver ? least : link.committed };
  const isAdopting = now.currentEpoch !== confirmed.currentEpoch;
  return [{ ...confirmed, least }, { ...received, least }, ...(isAdopting ? [adopted] : [])];
}

function isIn({ acceptedEpoch, currentEpoch, history }: Disk, range: Range): boolean {
  const hasEpochs = acceptedEpoch === range.acceptedEpoch && currentEpoch === range.currentEpoch;
  return hasEpochs && contains(history, range.least) && contains(range.history, history);
}

function holding({ acceptedEpoch, currentEpoch, history, least = history }: Disk & Partial<Range>): Conduct {
  const zxids = { zxid: history.zxid, ...(least !== history && { least: least.zxid }) };
  return { kind: "files", acceptedEpoch, currentEpoch, ...zxids };
}

/** Reads the files. Throws a Deviation of this kind unless they are in one of the ranges, also after a power cut. */
export async function requireFiles(
  { server }: Ensemble,
  ranges: readonly Range[],
  kind: EpisodeFindingKind,
  expected: Disk = ranges[0]!,
): Promise<Files> {
  const files = await server.files({ written: expected, synced: expected });
  for (const [view, disk] of Object.entries<Disk>({ ...files })) {
    if (ranges.some((range) => isIn(disk, range))) continue;
    const isTooMuch = !ranges.some(({ history }) => contains(history, disk.history));
    const kindIfWritten = isTooMuch ? "files-keep-too-much" : kind;
    const found = view === "synced" ? "files-not-synced" : kindIfWritten;
    throw new Deviation(found, holding(disk), ...ranges.map(holding));
  }
  return files;
}

/** The server has sent a message that says so, or has counted itself. So it must be in its files. */
export async function confirm(ensemble: Ensemble, facts: Partial<Range>): Promise<void> {
  const { tested } = ensemble;
  tested.confirmed = { ...tested.confirmed, ...facts };
  await requireFiles(ensemble, [tested.confirmed], "sent-before-written");
}
