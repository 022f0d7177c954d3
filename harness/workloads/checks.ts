import {
  checkGuardReaders,
  checkGuardWriters,
  checkHerd,
  checkLeadership,
  checkLocks,
  checkAccounts,
  checkAppendLists,
  checkBarriers,
  checkOwnEphemerals,
  checkConfiguration,
  checkFinalMembers,
  checkMembership,
  checkQueue,
  checkQueueRemains,
  resolvedQueue,
  checkUniqueIds,
  checkProgress,
  checkExchangesBySearch,
  checkSetBySearch,
  checkWritesBySearch,
  withOriginals,
  checkZookeeper,
} from "../../checkers/index.ts";
import { type Json, nodeName } from "../../model/index.ts";
import { guardPath, modeOfLock } from "../../model/recipes/index.ts";
import { plainVerdict } from "../terminal/verdicts.ts";
import type { WorkloadName } from "./names.ts";
import {
  accountPrefix,
  balanceAtFirst,
  sessionsPath,
  casPrefix,
  guardOfLock,
  initialValue,
  isGuardOfLock,
  listPrefix,
  queuePaths,
  setPath,
  registerPrefix,
} from "./paths.ts";
import type { Check } from "./workload.ts";

/** ZooKeeper's promises, judged by the zxids of its replies. */
const zookeeperPromises: Check = {
  name: "zookeeper",
  run: async (history) => checkZookeeper(history).map(plainVerdict),
};

/** There is one lowest candidate at each zxid, and fencing tokens increase. Overlapping leaderships are classified. */
const leadership: Check = {
  name: "leadership",
  run: async (history) => checkLeadership(history).map(plainVerdict),
};

const progress: Check = { name: "progress", run: async (history) => checkProgress(history) };

const exclusion: Check = { name: "mutual-exclusion", run: async (history) => checkLocks(history) };

const guardWriters: Check = {
  name: "guard-writers",
  run: async (history) => checkGuardWriters(history, isGuardOfLock),
};

const guardReaders: Check = {
  name: "guard-readers",
  run: async (history) => checkGuardReaders(history, guardOfLock),
};

/** A client that leaves wakes only one other. After a writer, several readers may follow. */
const noHerd: Check = {
  name: "no-herd",
  run: async (history) =>
    checkHerd(history, (path) => !path.includes("read-write-lock") || modeOfLock(nodeName(path)) === "read"),
};

/** Elements and their order. The final lists show the outcome of unanswered operations. */
const queueElements: Check = {
  name: "queue",
  async run(history) {
    const resolved = resolvedQueue(history, queuePaths.queue);
    const events = resolved.map(({ event }, index) => ({ ...event, index }));
    const originals = resolved.map(({ origin }) => origin);
    return checkQueue(events).map((verdict) => withOriginals(plainVerdict(verdict), originals));
  },
};

const queueRemains: Check = {
  name: "queue-remains",
  run: async (history) => checkQueueRemains(history, queuePaths.queue),
};

/** Judges each source of ids separately. The invocation names it. */
const uniqueIds: Check = {
  name: "unique-ids",
  async run(history) {
    const source = new Map<number | string, Json>();
    const own = history.filter(({ f }) => f === "generate");
    for (const { process, type, value } of own) if (type === "invoke") source.set(process, value);
    return ["names", "versions"].flatMap((name) =>
      checkUniqueIds(
        own.filter(({ process }) => source.get(process) === name),
        { increasing: true, wraps: true },
      ).map((verdict) => ({ ...verdict, name: `${verdict.name}-by-${name}` })),
    );
  },
};

const appendedLists: Check = { name: "append-list", run: async (history) => checkAppendLists(history) };

/** The lists that consumers saw, and the final one. */
const members: Check = {
  name: "membership",
  run: async (history) => [...checkMembership(history), checkFinalMembers(history)],
};

const configurationSeen: Check = {
  name: "configuration",
  run: async (history) => checkConfiguration(history),
};

const barriers: Check = { name: "double-barrier", run: async (history) => checkBarriers(history) };

const accounts: Check = {
  name: "accounts",
  run: async (history) => checkAccounts(history, { prefix: accountPrefix, initial: balanceAtFirst }),
};

const ownEphemerals: Check = {
  name: "own-ephemerals",
  run: async (history) => checkOwnEphemerals(history, sessionsPath),
};

const writesLinearizable = (isRegister: (path: string) => boolean): Check => ({
  name: "writes-by-search",
  run: async (history) => plainVerdict(checkWritesBySearch(history, isRegister)),
});

const exchangesLinearizable: Check = {
  name: "cas-by-search",
  run: async (history) => plainVerdict(checkExchangesBySearch(history, initialValue)),
};

const setLinearizable: Check = {
  name: "set-by-search",
  run: async (history) => plainVerdict(checkSetBySearch(history, setPath)),
};

/** For each workload: the operations of clients above znodes. Checks judge all of them. */
export const clientFunctions: { readonly [workload in WorkloadName]: readonly string[] } = {
  register: [],
  "compare-and-set": ["cas"],
  "leader-election": [],
  lock: ["acquire-write", "release-write"],
  "read-write-lock": ["acquire-read", "acquire-write", "release-read", "release-write"],
  queue: ["enqueue", "dequeue"],
  "sequential-ids": ["generate"],
  set: [],
  membership: ["join", "leave", "members", "catch-up"],
  "double-barrier": ["enter", "leave"],
  multi: ["transfer", "audit", "forge"],
  sessions: ["catch-up"],
  configuration: ["write", "read", "catch-up"],
  "append-list": ["append", "read"],
};

/** How each workload's histories are judged. This is separate from the workloads, so that `check` starts at once. */
export const workloadChecks: { readonly [workload in WorkloadName]: readonly Check[] } = {
  register: [zookeeperPromises, writesLinearizable((path) => path.startsWith(registerPrefix))],
  "compare-and-set": [
    zookeeperPromises,
    writesLinearizable((path) => path.startsWith(casPrefix)),
    exchangesLinearizable,
  ],
  "leader-election": [leadership, zookeeperPromises, writesLinearizable((path) => path === guardPath)],
  lock: [exclusion, guardWriters, noHerd, progress, zookeeperPromises],
  "read-write-lock": [exclusion, guardWriters, guardReaders, noHerd, progress, zookeeperPromises],
  queue: [queueElements, queueRemains, progress, zookeeperPromises],
  "sequential-ids": [uniqueIds, progress, zookeeperPromises],
  set: [setLinearizable, zookeeperPromises],
  membership: [members, progress, zookeeperPromises],
  "double-barrier": [barriers, progress, zookeeperPromises],
  multi: [accounts, zookeeperPromises],
  sessions: [ownEphemerals, progress, zookeeperPromises],
  configuration: [configurationSeen, progress, zookeeperPromises],
  "append-list": [
    appendedLists,
    zookeeperPromises,
    writesLinearizable((path) => path.startsWith(listPrefix)),
  ],
};
