import { type Verdict, committedLog, checkEvidence, historyInMemory } from "../../../checkers/index.ts";
import { readServerDisks } from "../../../clusters/index.ts";
import { type Event, ensembleTraits } from "../../../model/index.ts";
import { WindowCheck } from "../../commands/check/window-check.ts";
import { loadWorkload } from "../../workloads/index.ts";
import type { StockRecording } from "./recordings.ts";
import { type EvidenceName, disguise } from "./views.ts";
import { evidenceOfClients } from "../../workloads/checks.ts";

/* All calls of the checkers. Each mirrors a command. */

type Checker = (events: readonly Event[]) => readonly Verdict[] | Promise<readonly Verdict[]>;
export type CheckerByEvidence = Readonly<Record<EvidenceName, Checker>>;

const defaultWindow = 100_000;
/** Small enough that each recording fills it many times, as a long stream fills the default. */
const liveWindow = 500;

export async function checkersOf(recording: StockRecording): Promise<CheckerByEvidence> {
  return {
    logs: await checkerWithLogs(recording),
    // zabcheck check history.jsonl --as zookeeper
    whole: async (events) =>
      (await checkEvidence({ history: historyInMemory(events), requests: {} })).verdicts,
    // zabcheck check x.pcap
    capture: captureChecker({ window: defaultWindow, disguise }),
    // zabcheck check x.pcap --servers ONE
    server: captureChecker({ window: defaultWindow, disguise }),
    // tcpdump -w - | zabcheck check - --window 500
    window: captureChecker({ window: liveWindow, disguise }),
  };
}

function captureChecker(options: Omit<ConstructorParameters<typeof WindowCheck>[0], "hasOneClock">): Checker {
  return (events) => {
    const check = new WindowCheck({ ...options, hasOneClock: true });
    for (const event of events) check.add(event);
    return check.end("capture").checks;
  };
}

async function checkerWithLogs({ manifest, diskFolders }: StockRecording): Promise<Checker> {
  // zabcheck check x.pcap --keep-data --logs FOLDER
  if (manifest === undefined) return captureChecker({ window: Infinity, logs: diskFolders });

  // zabcheck check RUN, without the workload's own checks and those of the disks and text logs
  const workload = await loadWorkload(manifest.spec.workload);
  const requests = {
    log: { ...committedLog(readServerDisks(diskFolders)), isFinal: true, hasRequestOrder: true },
    isInWireOrder: true,
    traits: ensembleTraits(manifest.cluster.version, manifest.build),
  };
  return async (events) =>
    (await checkEvidence({ ...evidenceOfClients(historyInMemory(events), workload), requests })).verdicts;
}
