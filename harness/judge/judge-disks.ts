import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { checkTransactionLogs, type Verdict, type AnswersInput, checkAnswers } from "../../checkers/index.ts";
import { readServerDisks } from "../../clusters/protocol/index.ts";
import { type Event, type ServerDisk, messageOf, type ServerName, faultEvents } from "../../model/index.ts";

/** The disks of a run's servers, and the clients' history. */
export interface DiskInput {
  /** The folder that `Cluster.collect` filled, with one sub-folder for each server. */
  readonly folder: string;
  readonly events: readonly Event[];
  readonly voters: readonly ServerName[];
  /** If given, the znode model also judges the clients' answers by the logs. */
  readonly traits?: AnswersInput["traits"] | undefined;
  readonly foreign?: AnswersInput["foreign"];
  /** Receives the decoded disks with their verdicts, so that they need not be read again. */
  readonly onRead?: ((disks: readonly ServerDisk[], verdicts: readonly Verdict[]) => void) | undefined;
}

const named = {
  name: "disks",
  meaning: "The servers' transaction logs and snapshots agree, and hold every acknowledged write.",
};

/** Stands for the checks that need one log for all servers. */
export const withoutCommonLog: Verdict = {
  name: "answers",
  verdict: "holds",
  vacuous: true,
  detail: "The disks disagree, so no transaction, answer or watch event was compared with the znode model.",
};

/**
 * Judges the transaction logs and snapshots of a run's servers together with its history, like `diagnose`. Returns
 * a verdict for each property that does not hold. If all hold, it returns one verdict named `disks`.
 */
export function judgeDisks({
  folder,
  events,
  voters,
  traits,
  foreign,
  onRead,
}: DiskInput): readonly Verdict[] {
  const directories = existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : [];
  if (directories.length === 0) {
    return [{ ...named, verdict: "unknown", detail: "The servers' disks could not be collected." }];
  }
  try {
    const damaged = damagedOnPurpose(events);
    const disks = readServerDisks(directories);
    const verdicts = checkTransactionLogs(disks, { history: events, voters, damaged });
    onRead?.(disks, verdicts);
    const wrong = verdicts.filter(({ verdict }) => verdict !== "holds");
    const hasLog = wrong.every(({ verdict }) => verdict !== "violated");
    const answers =
      traits === undefined
        ? []
        : hasLog
          ? checkAnswers({ events, disks, traits, foreign })
          : [withoutCommonLog];
    return [...(wrong.length === 0 ? [agreement(verdicts, directories.length)] : wrong), ...answers];
  } catch (error) {
    // An error here must not hide the other verdicts.
    const reason = messageOf(error);
    return [{ ...named, verdict: "unknown", detail: `The disks could not be compared: ${reason}` }];
  }
}

/** Servers whose logs a fault has damaged. They cannot read what they wrote, which is not their fault. */
export function damagedOnPurpose(events: readonly Event[]): readonly ServerName[] {
  return faultEvents(events).flatMap(({ fault }) => (fault?.kind === "damage" ? fault.servers : []));
}

function agreement(verdicts: readonly Verdict[], servers: number): Verdict {
  const count = (check: string, figure: string): number =>
    verdicts.find(({ name }) => name === check)?.counts?.[figure] ?? 0;
  const transactions = count("nothing-missing", "transactions");
  const acknowledged = count("acknowledged-on-disk", "acknowledged");
  return {
    ...named,
    verdict: "holds",
    detail: `The disks of ${servers} servers agree on ${transactions} transactions, and ${acknowledged} acknowledged writes are on a quorum.`,
    ...(transactions === 0 ? { vacuous: true } : {}),
    counts: { servers, transactions, acknowledged },
  };
}
