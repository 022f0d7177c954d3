import type { Parameters } from "../specification/index.ts";
import { defects, isFixedIn, type DefectId } from "../zookeeper-defects.ts";

/** An exploration of the model `zookeeper` that finds a known defect. */
export interface DefectRow {
  readonly id: DefectId;
  readonly release: string;
  /** The first release with the fix; absent while there is none. */
  readonly fixed?: string;
  readonly breaks: string;
  /** States of the shortest counterexample. */
  readonly states: number;
  readonly bounds?: Parameters;
  /** Other defects that stay unfixed. Without them this one cannot happen, or something else shows it earlier. */
  readonly beside?: readonly DefectId[];
  /** What takes more than a few seconds: exploring the repaired release, or both releases. */
  readonly large?: "repaired" | "both";
}

/** Every other defect of the release is repaired, as the shallowest hides the others. */
export const defectRows: readonly DefectRow[] = [
  { id: 2355, release: "3.4.10", fixed: "3.4.11", breaks: "SameHistory", states: 11 },
  { id: 2355, release: "3.5.3", fixed: "3.5.4", breaks: "SameHistory", states: 11 },
  { id: 2845, release: "3.4.11", fixed: "3.4.12", breaks: "AcknowledgedIsKept", states: 10 },
  {
    id: 3023,
    release: "3.9.2",
    fixed: "3.9.3",
    breaks: "ServesWhatItSynchronized",
    states: 10,
    bounds: { slowCommits: true },
  },
  {
    id: 3642,
    release: "3.6.2",
    fixed: "3.6.3",
    breaks: "AcknowledgedIsKept",
    states: 17,
    bounds: { crashes: 2, committedLog: 1 },
    large: "repaired",
  },
  { id: 3911, release: "3.6.2", fixed: "3.6.3", breaks: "ReadIsKept", states: 14 },
  { id: 4394, release: "3.8.6", fixed: "3.9.3", breaks: "SynchronizationSucceeds", states: 11 },
  { id: 4643, release: "3.8.4", fixed: "3.8.5", breaks: "AcknowledgedIsKept", states: 15 },
  { id: 4646, release: "3.8.4", fixed: "3.8.5", breaks: "ReadIsKept", states: 14 },
  {
    id: 4685,
    release: "3.8.4",
    fixed: "3.8.5",
    breaks: "SynchronizationSucceeds",
    states: 9,
    beside: [4646],
  },
  {
    id: 4712,
    release: "3.8.6",
    fixed: "3.9.3",
    breaks: "SameHistory",
    states: 17,
    beside: [4925, 5094],
  },
  { id: 4785, release: "3.8.6", fixed: "3.9.3", breaks: "ReadIsKept", states: 14 },
  { id: 4925, release: "3.9.3", fixed: "3.9.4", breaks: "SameHistory", states: 19 },
  {
    id: 4882,
    release: "3.9.3",
    breaks: "AcknowledgedIsKept",
    states: 17,
    bounds: { crashes: 2, departures: 0, diskErrors: 1 },
    beside: [4925],
  },
  {
    id: 4882,
    release: "3.9.5",
    breaks: "StartsAgain",
    states: 15,
    bounds: { crashes: 2, departures: 0, diskErrors: 1 },
  },
  { id: 1549, release: "3.9.5", breaks: "SameHistory", states: 11 },
  { id: 1653, release: "3.9.5", breaks: "StartsAgain", states: 15 },
  {
    id: 2832,
    release: "3.4.14",
    fixed: "3.5.3",
    breaks: "SameHistory",
    states: 21,
    bounds: { crashes: 2, committedLog: 1 },
    large: "both",
  },
  {
    id: 5094,
    release: "3.9.5",
    breaks: "StartsAgain",
    states: 18,
    bounds: { transactions: 3, departures: 2, epochs: 2, lateNewLeader: true },
    large: "both",
  },
  {
    id: "snapshot-in-place",
    release: "3.9.5",
    breaks: "ReadIsKept",
    states: 13,
    bounds: { departures: 2, committedLog: 1 },
    large: "repaired",
  },
  {
    id: "growing-snapshot",
    release: "3.9.5",
    breaks: "SameHistory",
    states: 10,
    bounds: { snapshots: 1 },
    large: "repaired",
  },
  { id: "start-zxid", release: "3.9.5", breaks: "SameHistory", states: 15, bounds: { slowStart: true } },
  {
    id: "accepted-epoch",
    release: "3.9.5",
    breaks: "CanJoin",
    states: 8,
    bounds: { crashesInDiscovery: true, crashes: 2, transactions: 0 },
  },
  {
    id: "leader-zxid",
    release: "3.9.5",
    breaks: "AcceptsClients",
    states: 7,
    bounds: { movingClients: true },
  },
  {
    id: "kept-ack",
    release: "3.9.5",
    breaks: "AcknowledgedIsKept",
    states: 14,
    bounds: { slowLeaderDisk: true },
  },
  {
    id: "sync-disk-error",
    release: "3.9.5",
    breaks: "ReadIsKept",
    states: 19,
    bounds: { crashes: 2, departures: 0, diskErrors: 1 },
  },
  {
    id: "unwritten-epoch",
    release: "3.9.5",
    breaks: "StartsAgain",
    states: 4,
    bounds: { transactions: 0, crashes: 2, departures: 0, diskErrors: 1 },
  },
  { id: 3598, release: "3.9.5", breaks: "SameHistory", states: 15, bounds: { slowCommits: true } },
  { id: "read-only", release: "3.9.5", breaks: "ReadIsKept", states: 5, bounds: { readOnlyMode: true } },
  {
    id: "observer-sync",
    release: "3.9.5",
    breaks: "ServesWhatItSynchronized",
    states: 13,
    bounds: { observers: 1, slowCommits: true, transactions: 1, crashes: 0 },
  },
  { id: 1675, release: "3.9.5", breaks: "SyncIsCurrent", states: 11, bounds: { deposedLeaders: true } },
  {
    id: "torn-record",
    release: "3.9.5",
    breaks: "ReadIsKept",
    states: 16,
    bounds: { crashes: 2, departures: 0, diskErrors: 1, tornRecords: true },
  },
  {
    id: 2846,
    release: "3.9.5",
    breaks: "SynchronizationSucceeds",
    states: 18,
    bounds: { transactions: 3, crashes: 0, departures: 2, committedLog: 1, logSync: 2 },
    large: "both",
  },
  {
    id: 2310,
    release: "3.9.5",
    breaks: "AcknowledgedIsKept",
    states: 16,
    bounds: { departures: 2, committedLog: 1, powerCuts: true },
    large: "both",
  },
  {
    id: 2872,
    release: "3.5.9",
    fixed: "3.5.10",
    breaks: "ReadIsKept",
    states: 12,
    bounds: { departures: 2, committedLog: 1, powerCuts: true },
    // Its repair syncs every snapshot.
    beside: [2310],
    large: "both",
  },
  {
    id: "truncation",
    release: "3.9.5",
    breaks: "SameHistory",
    states: 18,
    bounds: { crashes: 2, committedLog: 1 },
    large: "both",
  },
];

/** The fixes that a release lacks, except those for these defects: for the parameter `with`. */
export function repairs(release: string, but: readonly DefectId[]): string {
  const missing = defects.filter((defect) => !isFixedIn(release, defect) && !but.includes(defect.id));
  return missing.map(({ id }) => id).join(",");
}
