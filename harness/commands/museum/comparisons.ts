import type { Verdict } from "../../../checkers/index.ts";
import type { ProgressListener } from "../../../clusters/index.ts";
import type { RunFlags } from "../run/flags.ts";
import { curatorElection, etcd3Election, kazooLock } from "./libraries.ts";
import type { TrackRecord } from "./measured.ts";

/** A defect of a client library or a weakness of another system, beside a version or setting that does not have it. */
export interface Comparison {
  readonly name: string;
  readonly summary: string;
  /** Versions or settings. By default, the first of each list is run. */
  readonly affected: readonly [string, ...string[]];
  readonly unaffected: readonly [string, ...string[]];
  readonly measured: TrackRecord;
  readonly workload: string;
  /** The options of a run with one of these versions or settings. */
  flags(choice: string, tell: ProgressListener): Promise<Partial<RunFlags>>;
  /** As in docs/schedules.md. */
  readonly steps?: readonly string[];
  shows(verdict: Verdict): boolean;
}

function violates(check: string): Comparison["shows"] {
  return ({ name, verdict }) => name === check && verdict === "violated";
}

/** For settings such as "reads=stale". */
function withSetting(flags: Partial<RunFlags>): Comparison["flags"] {
  return async (setting) => ({
    ...flags,
    option: { ...flags.option, ...Object.fromEntries([setting.split("=")]) },
  });
}

const cutLeader = ["wait 1s", "partition leader", "wait 8s", "heal", "end"];
const twoCandidates = { clients: 2, sessionTimeout: 4000, time: 30_000, option: { keepMs: "60000" } };

export const comparisons: readonly Comparison[] = [
  {
    name: "CURATOR-696",
    summary: "LeaderLatch has two leaders without end, after all servers were down.",
    affected: ["5.5.0", "5.4.0", "5.6.0"],
    unaffected: ["5.7.0", "5.3.0", "5.8.0", "5.9.0"],
    measured: [
      { release: "5.5.0", shown: 10, runs: 10 },
      { release: "5.7.0", shown: 0, runs: 5 },
    ],
    workload: "leader-election",
    flags: async (version, tell) => ({
      ...twoCandidates,
      time: 60_000,
      subject: await curatorElection(version, tell),
    }),
    steps: [
      "wait 3s",
      "kill server-1",
      "kill server-2",
      "kill server-3",
      "wait 6s",
      "heal",
      "wait 18s",
      "end",
    ],
    shows: violates("one-holder"),
  },
  {
    name: "CURATOR-724",
    summary: "LeaderLatch never has a leader again, after all candidates were frozen.",
    affected: ["5.7.1", "5.5.0", "5.6.0", "5.7.0"],
    unaffected: ["5.8.0", "5.3.0", "5.9.0"],
    measured: [
      { release: "5.7.1", shown: 10, runs: 10 },
      { release: "5.8.0", shown: 0, runs: 5 },
    ],
    workload: "leader-election",
    flags: async (version, tell) => ({
      ...twoCandidates,
      faults: "freeze-clients",
      subject: await curatorElection(version, tell),
    }),
    shows: violates("progress"),
  },
  {
    name: "etcd3-election",
    summary: "The npm package etcd3 elects a second leader when a waiting candidate gives up.",
    affected: ["1.1.1", "1.1.0"],
    unaffected: ["1.1.2"],
    measured: [
      { release: "1.1.1", shown: 9, runs: 10 },
      { release: "1.1.2", shown: 0, runs: 5 },
    ],
    workload: "leader-election",
    flags: async (version, tell) => ({
      system: "etcd",
      clients: 5,
      sessionTimeout: 500,
      time: 40_000,
      subject: await etcd3Election(version, tell),
    }),
    shows: violates("one-holder"),
  },
  {
    name: "kazoo-lock",
    summary: "Two clients hold kazoo's lock if the application ignores that its session is lost.",
    affected: ["ignores-lost"],
    unaffected: ["listens"],
    measured: [
      { release: "ignores-lost", shown: 10, runs: 10 },
      { release: "listens", shown: 0, runs: 5 },
    ],
    workload: "lock",
    flags: async (choice, tell) => ({
      clients: 2,
      sessionTimeout: 1000,
      time: 30_000,
      faults: "cut-client",
      option: { keepMs: "10000" },
      subject: `${await kazooLock("2.11.0", tell)} ${choice}`,
    }),
    shows: violates("one-holder"),
  },
  {
    name: "etcd-stale-reads",
    summary: "A deposed etcd leader answers serializable reads with old values.",
    affected: ["reads=serializable"],
    unaffected: ["reads=linearizable"],
    measured: [
      { release: "reads=serializable", shown: 10, runs: 10 },
      { release: "reads=linearizable", shown: 0, runs: 5 },
    ],
    workload: "register",
    flags: withSetting({ system: "etcd" }),
    steps: cutLeader,
    shows: isStaleForSeconds,
  },
  {
    name: "redis-lock",
    summary: "Two clients hold a Redis lock after a failover, unless they wait for the replicas.",
    affected: ["wait=none"],
    unaffected: ["wait=all"],
    measured: [
      { release: "wait=none", shown: 9, runs: 10 },
      { release: "wait=all", shown: 0, runs: 5 },
    ],
    workload: "lock",
    flags: withSetting({ system: "redis" }),
    steps: cutLeader,
    shows: violates("one-holder"),
  },
  {
    name: "consul-stale-reads",
    summary: "A Consul server that is cut off answers stale reads with old values.",
    affected: ["reads=stale"],
    unaffected: ["reads=consistent"],
    measured: [
      { release: "reads=stale", shown: 9, runs: 10 },
      { release: "reads=consistent", shown: 0, runs: 5 },
    ],
    workload: "register",
    flags: withSetting({ system: "consul" }),
    steps: cutLeader,
    shows: isStaleForSeconds,
  },
  {
    name: "consul-lock-delay",
    summary: "Without a lock-delay, Consul gives a lock away before its frozen holder can notice the loss.",
    affected: ["lockDelay=0s"],
    unaffected: ["lockDelay=15s"],
    measured: [
      { release: "lockDelay=0s", shown: 10, runs: 10 },
      { release: "lockDelay=15s", shown: 0, runs: 5 },
    ],
    workload: "lock",
    flags: withSetting({
      system: "consul",
      faults: "freeze-client",
      sessionTimeout: 1000,
      time: 45_000,
      option: { keepMs: "10000" },
    }),
    shows: ({ counts = {} }) =>
      (counts["overlaps while frozen"] ?? 0) + (counts["brief overlaps while awake"] ?? 0) > 0,
  },
  {
    name: "eureka-peers",
    summary: "Two Eureka peers list different members for as long as they are cut off from each other.",
    affected: ["register=one"],
    unaffected: ["register=all"],
    measured: [
      { release: "register=one", shown: 10, runs: 10 },
      { release: "register=all", shown: 0, runs: 5 },
    ],
    workload: "membership",
    flags: withSetting({
      system: "eureka",
      servers: 2,
      clients: 2,
      sessionTimeout: 20_000,
      option: { keepMs: "7000" },
    }),
    steps: ["partition server-1", "wait 16s", "heal", "end"],
    shows: isStaleForSeconds,
  },
];

/** Replication always takes a moment. Only a cut explains an answer that is this old. */
function isStaleForSeconds({ counts = {} }: Verdict): boolean {
  return (counts["ms out of date"] ?? 0) >= 3000;
}
