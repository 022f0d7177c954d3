import { shortId } from "../defects/index.ts";
import { releases, defaultRelease } from "../releases.ts";
import type { ModelDefinition } from "../specification/index.ts";
import { modelledDefects } from "./code.ts";

const ids = modelledDefects.map(({ id }) => shortId(id));

/** The first four choose the code that the servers run. The others are the `Bounds` of constants.ts. */
export const parameterDeclarations: ModelDefinition["parameters"] = {
  release: {
    kind: "choice",
    summary: "the release that the servers run",
    default: defaultRelease,
    choices: releases,
  },
  upgradeTo: {
    kind: "choice",
    summary: "a rolling upgrade to this release, one server after the other",
    default: "none",
    choices: ["none", ...releases],
  },
  with: { kind: "list", summary: "add the fixes of these issues", default: "", choices: ["all", ...ids] },
  without: { kind: "list", summary: "take away the fixes of these issues", default: "", choices: ids },
  transactions: { kind: "integer", summary: "writes by clients", default: 2, minimum: 0, maximum: 8 },
  epochs: { kind: "integer", summary: "the highest epoch", default: 3, minimum: 1, maximum: 9 },
  crashes: { kind: "integer", summary: "processes that are killed", default: 1, minimum: 0, maximum: 9 },
  departures: {
    kind: "integer",
    summary: "servers that look for a leader again in the same process",
    default: 1,
    minimum: 0,
    maximum: 9,
  },
  diskErrors: {
    kind: "integer",
    summary: "writes to a follower's log that fail",
    default: 0,
    minimum: 0,
    maximum: 9,
  },
  committedLog: {
    kind: "integer",
    summary: "writes that a leader can send with a DIFF",
    default: 9,
    minimum: 1,
    maximum: 9,
  },
  tornRecords: { kind: "flag", summary: "a disk error may leave a part of a record", default: false },
  crashesBetweenWrites: {
    kind: "flag",
    summary: "crashes between two of the files that a server writes at once",
    default: true,
  },
  lateNewLeader: {
    kind: "flag",
    summary: "writes while a leader synchronizes a follower, before it sends NEWLEADER",
    default: false,
  },
  slowCommits: {
    kind: "flag",
    summary: "a server may be slow to apply what is committed",
    default: false,
  },
  slowLeaderDisk: { kind: "flag", summary: "a leader may log later than it proposes", default: false },
  slowStart: { kind: "flag", summary: "a session may expire while a new leader starts", default: false },
  snapshots: {
    kind: "integer",
    summary: "snapshots that servers take while they serve",
    default: 0,
    minimum: 0,
    maximum: 9,
  },
  logSync: {
    kind: "integer",
    summary: "how long a log may be for a leader to synchronize followers from it",
    default: 0,
    minimum: 0,
    maximum: 9,
  },
  powerCuts: { kind: "flag", summary: "a crash may lose what was not synced to the disk", default: false },
  deposedLeaders: {
    kind: "flag",
    summary: "a leader may continue to serve after its followers left it",
    default: false,
  },
  crashesInDiscovery: {
    kind: "flag",
    summary: "crashes after a server accepted an epoch, and before it has a leader",
    default: false,
  },
  rounds: {
    kind: "integer",
    summary: "elect leaders by votes, in this many rounds; 0: in one step",
    default: 0,
    minimum: 0,
    maximum: 9,
  },
  observers: {
    kind: "integer",
    summary: "servers that do not vote, besides the three that do",
    default: 0,
    minimum: 0,
    maximum: 1,
  },
  readOnlyMode: {
    kind: "flag",
    summary: "clients may read at servers that have no leader (readonlymode.enabled)",
    default: false,
  },
  movingClients: {
    kind: "flag",
    summary: "clients that connect to a follower after they have read at the leader",
    default: false,
  },
  connections: {
    kind: "integer",
    summary: "how often one client connects with its session, and sends writes that followers forward",
    default: 0,
    minimum: 0,
    maximum: 9,
  },
};
