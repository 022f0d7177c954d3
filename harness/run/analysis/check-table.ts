import {
  type Verdict,
  checkAdminCommands,
  checkAvailability,
  checkBackPressure,
  checkElection,
  checkLeases,
  checkLoneClient,
  checkReadOnlyMode,
  checkRepairs,
  checkSessionPasswords,
  checkCrashStates,
  checkRestores,
  checkWireProtocol,
  checkZookeeper,
  analyzeServerLogs,
  readEvents,
} from "../../../checkers/index.ts";
import { readRestoreResult } from "../../../clusters/index.ts";
import type { Event } from "../../../model/index.ts";
import type { Check } from "../../workloads/workload.ts";
import type { AvailableEvidence, EvidenceKinds } from "./evidence.ts";
import { checkApplication, checkRelay } from "./analyze-application.ts";
import { summarizeDisks } from "./analyze-disks.ts";
import { analyzeMessages } from "./analyze-messages.ts";
import { checkWatchLists } from "./analyze-watch-lists.ts";
import { Missing, present } from "./missing.ts";

type Kind = keyof EvidenceKinds;
type Checker<Needed extends Kind> = (
  events: readonly Event[],
  evidence: Pick<EvidenceKinds, Needed>,
) => Verdict | readonly Verdict[];

interface Row {
  /** The verdict's name if the check cannot run. */
  readonly name: string;
  readonly needs: readonly Kind[];
  readonly evaluate: Checker<Kind>;
}

/** The compiler lets a check use only the evidence that its row names. */
function row<Needed extends Kind>(name: string, needs: readonly Needed[], evaluate: Checker<Needed>): Row {
  return { name, needs, evaluate };
}

/** Every check of a run besides its workload's own, with the evidence that it needs. */
const table: readonly Row[] = [
  row("OneLeader", ["election"], (events, { election }) => checkElection(readEvents(events), election)),
  row("zookeeper", ["requests"], (events, { requests }) => checkZookeeper(events, requests)),
  row("application", ["startedApplication"], checkApplication),
  row("relay", ["application"], checkRelay),
  row("session-lease", ["programs", "allFaults"], (events) =>
    checkLeases(readEvents(events), { isWhole: false, hasOneClock: true, hasAllFaults: true }),
  ),
  row("read-only-mode", ["allFaults"], checkReadOnlyMode),
  row("session-passwords", ["requests"], checkSessionPasswords),
  row("admin-server", ["allFaults"], checkAdminCommands),
  row("back-pressure", ["requests"], checkBackPressure),
  row("wire-protocol", ["wire"], checkWireProtocol),
  row("availability", ["timeouts"], (events, { timeouts }) => checkAvailability(events, timeouts)),
  row("lone-client", ["timeouts"], (events, { timeouts }) => checkLoneClient(events, timeouts)),
  row("disks", ["disks"], (_, { disks }) => summarizeDisks(disks)),
  row("restores", ["disks", "restores"], (_, { disks, restores }) =>
    checkRestores(disks.disks, (plan) => readRestoreResult(restores, plan)),
  ),
  row("crash-states", ["crashStates", "serverLogs"], (_, { crashStates, serverLogs }) =>
    checkCrashStates(crashStates, serverLogs.zeroMs),
  ),
  row("repairs", ["repairs"], (_, { repairs }) => checkRepairs(repairs)),
  row("watch-leaks", ["watchLists"], (events, { watchLists: { folder, servers } }) =>
    checkWatchLists(folder, servers, events),
  ),
  row("follows-zab", ["messages"], (_, { messages }) => analyzeMessages(messages)),
  row("server-logs", ["serverLogs"], (events, { serverLogs: { logs, zeroMs, unread, disks } }) =>
    analyzeServerLogs(logs, { events, zeroMs, unread, disks }),
  ),
];

const recovery = row("recovery", ["recovery"], (_, evidence) => evidence.recovery);

/** The checks that apply to this evidence, in the order in which people read their verdicts. */
export function checksFor(evidence: AvailableEvidence): readonly Check[] {
  const workloadChecks = present(evidence.workload) ?? [];
  return [
    ...asCheck(recovery, evidence),
    ...workloadChecks.filter(({ isCrossCheck }) => isCrossCheck !== true),
    ...table.flatMap((row) => asCheck(row, evidence)),
    ...workloadChecks.filter(({ isCrossCheck }) => isCrossCheck === true),
  ];
}

/**
 * The row's check, or `unknown` if evidence is `Missing`. Empty if this kind of run never has the
 * evidence.
 */
function asCheck({ name, needs, evaluate }: Row, evidence: AvailableEvidence): readonly Check[] {
  if (hasAll(evidence, needs)) return [{ name, run: (events) => evaluate(events, evidence) }];
  const needed = needs.map((kind) => evidence[kind]);
  const missing = needed.find((each) => each instanceof Missing);
  if (missing === undefined || needed.includes(undefined)) return [];
  const unknown: Verdict = { name, verdict: "unknown", detail: missing.reason };
  return [{ name, run: () => unknown }];
}

function hasAll<Needed extends Kind>(
  evidence: AvailableEvidence,
  needs: readonly Needed[],
): evidence is AvailableEvidence & Pick<EvidenceKinds, Needed> {
  return needs.every((kind) => present<unknown>(evidence[kind]) !== undefined);
}
