import { existsSync } from "node:fs";
import { join } from "node:path";
import { checkConformance, type RecordEnd } from "../../checkers/conformance/index.ts";
import { readHistory, withLikelyIssues, type Verdict } from "../../checkers/index.ts";
import { readMessageRecord } from "../../clusters/interposer/index.ts";
import type { Fault } from "../../clusters/cluster.ts";
import { InputError, type Event } from "../../model/index.ts";
import { readManifest, runFiles } from "../../results/store/index.ts";
import { faultsProcess } from "../../model/history/index.ts";
import { judgeServers } from "./judge-servers.ts";

/** The record of what a run's servers sent each other. */
export interface MessageRemains {
  readonly path: string;
  /** The history of the run, with its faults. */
  readonly events: readonly Event[];
  readonly voters: number;
  /** The history's time 0 on the clock of the messages, in ms. */
  readonly zeroMs: number;
}

/** Judges whether the servers followed Zab. Returns nothing for a run whose messages were not recorded. */
export function judgeMessages({ path, events, voters, zeroMs }: MessageRemains): readonly Verdict[] {
  if (!existsSync(path)) return [];
  const end = endOfModel(events, zeroMs);
  try {
    const messages = readMessageRecord(path);
    return [checkConformance(messages, { voters, zeroMs, ...(end === undefined ? {} : { end }) })];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return [{ name: "follows-zab", verdict: "unknown", detail: `${path}: ${error.message}` }];
  }
}

/** Judges the messages of a stored run. Throws InputError if none were recorded, or its history cannot be read. */
export async function judgeMessagesOf(directory: string): Promise<Verdict> {
  const { cluster, messagesZeroMs, logsZeroMs = 0 } = readManifest(directory);
  const path = join(directory, runFiles.messages);
  if (messagesZeroMs === undefined || !existsSync(path)) {
    throw new InputError(
      `${directory}: the messages between its servers were not recorded`,
      "expected a run with --cluster docker, without --no-messages, that was judged at its end",
    );
  }
  const { events } = await readHistory(join(directory, runFiles.history));
  const voters = (cluster.voters ?? cluster.servers).length;
  const verdicts = judgeMessages({ path, events, voters, zeroMs: messagesZeroMs });
  const servers = await judgeServers({
    events,
    cluster: "docker",
    logs: join(directory, runFiles.servers),
    zeroMs: logsZeroMs,
    seen: [],
  });
  return withLikelyIssues(verdicts, servers.findings)[0]!;
}

/** For each kind of fault: the reason why the model of Zab does not cover it. */
const beyondModel: { readonly [kind in Fault["kind"]]?: string } = {
  reconfig: "the members of the ensemble changed",
  damage: "a transaction log was damaged on purpose",
};

/** A server that a disk fault left with a known defect may be given an empty disk. */
const repaired = "a server was repaired after a fault of its disk";

function endOfModel(events: readonly Event[], zeroMs: number): RecordEnd | undefined {
  const undone = new Map<number, number>();
  const ends: RecordEnd[] = [];
  for (const { process, value, time } of events) {
    if (process !== faultsProcess) continue;
    const {
      id = -1,
      action,
      fault,
    } = value as {
      readonly id?: number;
      readonly action?: string;
      readonly fault?: Fault;
    };
    const timeMs = zeroMs + time / 1e6;
    if (action === "undo") undone.set(id, timeMs);
    const reason = fault === undefined ? undefined : beyondModel[fault.kind];
    if (action === "apply" && reason !== undefined) ends.push({ timeMs, reason });
    // Defects are recorded when the repair ends. The repair began when the fault ended.
    if (action === "finding") ends.push({ timeMs: undone.get(id) ?? timeMs, reason: repaired });
  }
  return ends.toSorted((one, other) => one.timeMs - other.timeMs)[0];
}
