import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readServerDisks } from "../../clusters/protocol/index.ts";
import type { ServerName, Zxid } from "../../model/index.ts";
import type { FaultContext } from "../clients/run-context.ts";

/** The process of the events that the step "read logs" records. Their value is a `LogReading`. */
export const logsProcess = "logs";

export type LogReading = {
  /** As in `Cluster.version`. */
  readonly version: string;
  readonly letters: { readonly [letter: string]: ServerName };
  readonly disks: readonly {
    readonly server: string;
    readonly log: readonly Zxid[];
    readonly acceptedEpoch: number;
    readonly currentEpoch: number;
  }[];
};

/** Copies the disks of the running servers, and records their zxids and epochs in the history. */
export async function recordLogs(
  context: FaultContext,
  letters: ReadonlyMap<string, ServerName>,
): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-logs-"));
  try {
    await context.cluster.collect(folder);
    const disks = readServerDisks(readdirSync(folder).map((name) => join(folder, name))).map((disk) => ({
      server: disk.name,
      log: disk.logs.flatMap(({ records }) => records.map(({ transaction }) => transaction.header.zxid)),
      acceptedEpoch: disk.acceptedEpoch?.epoch ?? 0,
      currentEpoch: disk.currentEpoch?.epoch ?? 0,
    }));
    const value: LogReading = {
      version: context.cluster.version,
      letters: Object.fromEntries(letters),
      disks,
    };
    context.record({ process: logsProcess, type: "info", f: "read-logs", value });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
