import {
  type EnsembleTimeouts,
  parseServiceFact,
  parseSessionEvent,
} from "../../model/sequential/znodes/index.ts";
import { applicationPlanOf } from "../../model/history/index.ts";
import { type CheckName, declared } from "../verdicts/checks/index.ts";
import { conclude } from "../verdicts/conclude.ts";
import type { Verdict } from "../verdicts/verdict.ts";
import type { Evidence, EvidenceKinds } from "./evidence.ts";
import type { HistorySource } from "./history-source.ts";
import { present } from "./missing.ts";

/** With the evidence that a history has in its own events, by whichever route it comes. */
export interface AllEvidenceKinds extends EvidenceKinds {
  /** How long the servers may wait. A history says so only if a client has written through each server. */
  readonly timeouts: EnsembleTimeouts;
  /** A client has called the admin server. */
  readonly adminCommands: true;
  /** What shows who leads in an application: its probes, its traffic, or both. */
  readonly leaders: { readonly isProbed: boolean; readonly election: EvidenceKinds["election"] | undefined };
  /** The user has given a probe. */
  readonly probes: true;
  readonly verifyCommand: true;
}

export type Kind = keyof AllEvidenceKinds;

/** The kinds of evidence that a history's reports supply. */
export function evidenceInReports(evidence: Evidence): Partial<AllEvidenceKinds> {
  const { wire } = evidence;
  const { reports } = evidence.history;
  const plan = applicationPlanOf(reports);
  const leaders = { isProbed: plan?.hasProbe === true, election: present(evidence.election) };
  const timeouts = reports.map(parseServiceFact).find((fact) => fact?.f === "timeouts");
  const hasBreach = (): boolean =>
    reports.map(parseSessionEvent).some((event) => event?.f === "disconnect" && event.breach !== undefined);
  return {
    ...(timeouts && { timeouts }),
    ...(plan && { startedApplication: true }),
    ...((leaders.isProbed || leaders.election !== undefined) && { leaders }),
    ...(leaders.isProbed && { probes: true }),
    ...(plan?.hasVerify === true && { verifyCommand: true }),
    ...(wire === undefined && hasBreach() && { wire: true }),
    ...(reports.some(({ f }) => f === "admin-command") && { adminCommands: true }),
  };
}

export type Checker = (history: HistorySource, evidence: AllEvidenceKinds) => Verdict | readonly Verdict[];

export interface Row {
  /** Its checks. The first names the verdict if it cannot run. */
  readonly checks: readonly [CheckName, ...CheckName[]];
  readonly needs: readonly Kind[];
  /** Loading all checkers would take longer than most checks. */
  readonly load: () => Promise<Checker>;
}

/** The compiler lets a checker use only the evidence that its row names. */
function row<Needed extends Kind, Module>(
  checks: Row["checks"],
  needs: readonly Needed[],
  importModule: () => Promise<Module>,
  evaluate: (
    module: Module,
    history: HistorySource,
    evidence: Pick<AllEvidenceKinds, Needed>,
  ) => ReturnType<Checker>,
): Row {
  const load = async (): Promise<Checker> => {
    const module = await importModule();
    return (history, evidence) => evaluate(module, history, evidence);
  };
  return { checks, needs, load };
}

const nothing = async () => undefined;
const zookeeper = () => import("../histories/zookeeper/index.ts");
const availability = () => import("../histories/zookeeper/availability/index.ts");
const watchLeaks = () => import("../histories/zookeeper/watch-leaks.ts");
const applications = () => import("../histories/applications/index.ts");
const adminCommands = () => import("../servers/admin-commands.ts");
const transactionLogs = () => import("../servers/transaction-logs/index.ts");
const restoring = () => import("../servers/restores/index.ts");
const episodes = () => import("../servers/episodes.ts");
const textLogs = () => import("../servers/server-logs/index.ts");
const disksAndHistory = async () => ({ ...(await zookeeper()), ...(await transactionLogs()) });

const zookeeperGuarantees: Row["checks"] = [
  "writes-linearizable",
  "acknowledged-writes",
  "reads-from-snapshot",
  "session-order",
  "single-system-image",
  "never-from-the-future",
  "synced-reads",
  "staleness",
  "session-end",
  "session-lease",
  "client-order",
  "multi",
  "ephemerals",
  "watches",
  "transactions",
  "session-order-by-version",
  "sequential-nodes",
  "final-agreement",
  "one-epoch",
];

/** It comes before a workload's own checks. */
export const recoveryRow: Row = row(["recovery"], ["recovery"], nothing, (_, __, { recovery }) => recovery);

/** Every checker besides a workload's own, in the order in which people read their verdicts. */
export const checkTable: readonly Row[] = [
  recoveryRow,
  row(["answers-peers"], ["episodes"], episodes, (code, _, evidence) =>
    code.checkEpisodes(evidence.episodes),
  ),
  row(["VariantDeparts"], ["hasDeparted"], nothing, (_, __, { hasDeparted }) =>
    conclude({
      ...declared("VariantDeparts"),
      detail: "a client has acted differently from the original",
      covered: Number(hasDeparted),
    }),
  ),
  row(["OneLeader"], ["leaders"], applications, (code, history, { leaders: { isProbed, election } }) => {
    const inferred = election === undefined ? [] : [code.checkElection(history.calls, election)].flat();
    if (!isProbed) return inferred;
    // The traffic may show two owners where the probes show none.
    const failed = inferred.find(({ name, verdict }) => name === "OneLeader" && verdict === "violated");
    const probed = code.checkProbedLeaders(history.reports);
    const leaders = probed.verdict === "violated" ? probed : (failed ?? probed);
    return [leaders, ...inferred.filter(({ name }) => name !== "OneLeader")];
  }),
  row(["SomebodyWillLead"], ["probes"], applications, (code, { reports }) =>
    code.checkLeaderReturns(reports),
  ),
  row(["verify"], ["verifyCommand"], applications, (code, { events }) => code.checkVerification(events)),
  row(zookeeperGuarantees, ["requests"], zookeeper, (code, { calls }, { requests }) =>
    code.analyzeZookeeper(calls, requests),
  ),
  row(["application"], ["startedApplication"], applications, (code, { reports }) =>
    code.checkNodeExits(reports),
  ),
  row(["nodes-return"], ["startedApplication"], applications, (code, { reports }) =>
    code.checkNodesReturn(reports),
  ),
  row(["relay"], ["application"], applications, (code, { reports }) => code.checkRelay(reports)),
  row(["session-lease"], ["programs", "allFaults"], zookeeper, (code, { calls }) =>
    code.checkLeases(calls, { isWhole: false, hasOneClock: true, hasAllFaults: true }),
  ),
  row(["read-only-mode"], ["allFaults"], zookeeper, (code, { events }) => code.checkReadOnlyMode(events)),
  row(["session-passwords"], ["requests"], zookeeper, (code, { reports }) =>
    code.checkSessionPasswords(reports),
  ),
  row(["admin-server"], ["adminCommands"], adminCommands, (code, { reports }) =>
    code.checkAdminCommands(reports),
  ),
  row(["back-pressure"], ["requests"], zookeeper, (code, { reports }) => code.checkBackPressure(reports)),
  row(["wire-protocol"], ["wire"], zookeeper, (code, { events }) => code.checkWireProtocol(events)),
  row(["availability"], ["timeouts"], availability, (code, { events }, { timeouts }) =>
    code.checkAvailability(events, timeouts),
  ),
  row(["lone-client"], ["timeouts"], availability, (code, { events }, { timeouts }) =>
    code.checkLoneClient(events, timeouts),
  ),
  row(["disks"], ["disks"], disksAndHistory, (code, { calls }, { disks }) =>
    code.summarizeDisks(disks, code.countEndangeredWrites(calls)),
  ),
  row(["restores"], ["disks", "restores"], restoring, (code, _, { disks, restores }) =>
    code.checkRestores(disks.disks, restores),
  ),
  row(["crash-states"], ["crashStates", "serverLogs"], restoring, (code, _, { crashStates, serverLogs }) =>
    code.checkCrashStates(crashStates, serverLogs.zeroMs),
  ),
  row(["disk-states"], ["diskStates"], restoring, (code, _, { diskStates }) =>
    code.checkDiskStates(diskStates),
  ),
  row(["repairs"], ["repairs"], transactionLogs, (code, _, { repairs }) => code.checkRepairs(repairs)),
  row(["watch-leaks"], ["watchLists"], watchLeaks, (code, { events }, { watchLists: { lists, skipped } }) =>
    code.checkWatchLeaks(lists, skipped, events),
  ),
  row(["follows-zab", "synced-acks"], ["messages"], nothing, (_, __, { messages }) => messages),
  row(
    ["server-logs"],
    ["serverLogs"],
    textLogs,
    (code, { events }, { serverLogs: { logs, zeroMs, unread, disks } }) =>
      code.analyzeServerLogs(logs, { events, zeroMs, unread, disks }),
  ),
];

/** The checks of a user's nodes, as opposed to those of ZooKeeper and of the run. */
export const checksOfNodes: readonly string[] = [
  "OneLeader",
  "SomebodyWillLead",
  "verify",
  "application",
  "nodes-return",
];

/** These are about something that need not have happened, so their absence is no gap. */
export const occasionalChecks: ReadonlySet<CheckName> = new Set([
  "answers-peers",
  "VariantDeparts",
  "OneLeader",
  "SomebodyWillLead",
  "verify",
  "application",
  "nodes-return",
  "relay",
  "repairs",
]);

/** The names that a workload's own verdicts cannot have. An election has the same properties in either form. */
export const reservedNames: readonly string[] = checkTable
  .filter(({ needs }) => !needs.includes("leaders") && !needs.includes("probes"))
  .flatMap(({ checks }) => checks)
  .concat("run-coverage");
