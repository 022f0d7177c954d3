import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import {
  type CommittedLog,
  type ServerCrash,
  type Verdict,
  checkTransactionLogs,
  committedLog,
  sumTolerated,
} from "../../../checkers/index.ts";
import { readServerDisks } from "../../../clusters/protocol/index.ts";
import {
  type Event,
  type ServerDisk,
  type ServerName,
  type Zxid,
  endsProcess,
  formatCount,
  messageOf,
  parseInitialZnode,
  traitsOf,
} from "../../../model/index.ts";
import { Missing } from "./missing.ts";
import { faultSpans } from "./fault-spans.ts";
import { sumBy } from "../../../checkers/support/collections.ts";

/** The disks of a run's servers, and the clients' history. */
export interface DiskInput {
  /** The folder that `Cluster.collect` filled, with one sub-folder for each server. */
  readonly folder: string;
  readonly events: readonly Event[];
  readonly voters: readonly ServerName[];
}

/** Decoded disks, and a verdict for each of their properties. */
export interface ComparedDisks {
  readonly disks: readonly ServerDisk[];
  readonly verdicts: readonly Verdict[];
}

const disksCheck = {
  name: "disks",
  meaning: "The servers' transaction logs and snapshots agree, and hold every acknowledged write.",
};

/**
 * Compares the transaction logs and snapshots of a run's servers with each other and with its history, like
 * `diagnose`.
 */
export function compareDisks({ folder, events, voters }: DiskInput): ComparedDisks | Missing {
  const directories = existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
  if (directories.length === 0) return new Missing("The servers' disks could not be collected.");
  try {
    const initialZnodes = events.flatMap((event) => parseInitialZnode(event) ?? []);
    const disks = readServerDisks(directories).map((disk) => ({ ...disk, initialZnodes }));
    const options = {
      history: events,
      voters,
      damaged: damagedOnPurpose(events),
      crashes: crashesIn(events),
    };
    return { disks, verdicts: checkTransactionLogs(disks, options) };
  } catch (error) {
    // An error here must not hide the other verdicts.
    return new Missing(`The disks could not be compared: ${messageOf(error)}.`);
  }
}

/**
 * The verdicts that do not hold. If all hold, one verdict named `disks` stands for them. It counts what they
 * have tolerated and skipped. `diagnose` shows the details.
 */
export function summarizeDisks({ disks, verdicts }: ComparedDisks): readonly Verdict[] {
  const failedVerdicts = verdicts.filter(({ verdict }) => verdict !== "holds");
  return failedVerdicts.length === 0 ? [agreementVerdict(verdicts, disks.length)] : failedVerdicts;
}

/** The log on which the disks agree, if they do. */
export function commonLogOf(compared: ComparedDisks | undefined): CommittedLog | undefined {
  if (compared === undefined) return undefined;
  const { disks, verdicts } = compared;
  const disagree = verdicts.some(({ findings = [] }) =>
    findings.some(({ severity }) => severity === "violation"),
  );
  const log = disagree ? undefined : committedLog(disks);
  return log?.transactions.length === 0 ? undefined : log;
}

/** The servers whose logs an injected fault has corrupted. Their unreadable records are not violations. */
export function damagedOnPurpose(events: readonly Event[]): readonly ServerName[] {
  return faultSpans(events).flatMap(({ kind, servers }) =>
    traitsOf(kind).disk === "corrupted" ? servers : [],
  );
}

function crashesIn(events: readonly Event[]): readonly ServerCrash[] {
  return faultSpans(events).flatMap(({ kind, servers, toNs }) => {
    const losesWrites = traitsOf(kind).disk !== "intact";
    if (!losesWrites && !endsProcess(kind)) return [];
    const upTo = firstWriteAfter(events, toNs);
    return servers.map((server) => ({ server, upTo, losesWrites }));
  });
}

/** A write that was requested after this time is newer than all that any server had then. */
function firstWriteAfter(events: readonly Event[], timeNs: number): Zxid {
  const writers = new Set<Event["process"]>();
  for (const { time, type, f, process, zxid } of events) {
    if (time <= timeNs || (f !== "setData" && f !== "create")) continue;
    if (type === "invoke") writers.add(process);
    if (type === "ok" && zxid !== undefined && writers.has(process)) return zxid;
  }
  return Infinity;
}

function agreementVerdict(verdicts: readonly Verdict[], servers: number): Verdict {
  const count = (check: string, figure: string): number =>
    verdicts.find(({ name }) => name === check)?.counts?.[figure] ?? 0;
  const transactions = count("nothing-missing", "transactions");
  const acknowledged = count("acknowledged-on-disk", "acknowledged");
  const skips = verdicts
    .map(({ name, coverage }) => [`skipped by ${name}`, coverage?.skipped ?? 0] as const)
    .filter(([, skipped]) => skipped > 0);
  return {
    ...disksCheck,
    verdict: "holds",
    detail: `The disks of ${servers} servers agree on ${formatCount(transactions)} transactions, and ${formatCount(acknowledged)} acknowledged writes are on a quorum.`,
    ...(transactions === 0 ? { vacuous: true } : {}),
    coverage: { examined: transactions, skipped: sumBy(skips, ([, skipped]) => skipped) },
    ...sumTolerated(verdicts),
    counts: { servers, transactions, acknowledged, ...Object.fromEntries(skips) },
  };
}
