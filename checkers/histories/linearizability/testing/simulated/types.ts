import type { Json, Random } from "../../../../../model/index.ts";
import * as broken from "./breakages.ts";
import * as data from "./data-models.ts";
import { type Vocabulary, drawDataSpelling } from "./data-spelling.ts";
import * as locks from "./lock-models.ts";
import { drawLockSpelling } from "./lock-spelling.ts";
import { isLegal } from "./search.ts";
import { type System, simulate } from "./simulation.ts";
import type { Spelling } from "./spelling.ts";
import type { TrueModel, Setup, TrueHistory } from "./truth.ts";
import { type LockHabits, dataWorkload, lockWorkload } from "./workloads.ts";
import { type Znode, drawZnodeSpelling, znode, znodeWorkload } from "./znodes.ts";

/** A type of history, with the system that makes such histories and the ways to spell them. */
export interface SimulatedType {
  readonly name: string;
  readonly breakages: readonly string[];
  run(breakage: string | undefined, random: Random): TrueHistory;
  isLegal(history: TrueHistory): boolean;
  drawSpelling(history: TrueHistory, random: Random): Spelling;
}

type Values = Readonly<Partial<Record<Setup["values"], number>>>;

function simulated<State>(
  name: string,
  system: System<State>,
  values: Values,
  drawSpelling: SimulatedType["drawSpelling"],
): SimulatedType {
  return {
    name,
    breakages: Object.keys(system.breakages),
    run(breakage, random) {
      const setup = drawSetup(values, random.fork("setup"));
      return simulate(system, breakage === undefined ? undefined : system.breakages[breakage], setup, random);
    },
    isLegal: (history) => isLegal(system.model(history), history.calls),
    drawSpelling,
  };
}

function drawSetup(values: Values, random: Random): Setup {
  const clients = random.between(2, 4);
  return {
    clients,
    objects: random.pick([1, 1, 1, 1, 2, 2, 3]),
    ownerLifetime: random.weighted({ client: 13, session: 2, token: 4, lease: 1 }),
    values: random.weighted(values as Required<Values>),
    permits: random.between(Math.min(2, clients - 1), clients - 1),
  };
}

interface DataType<State> extends Pick<System<State>, "breakages" | "choose">, Partial<Vocabulary> {
  readonly model: TrueModel<State>;
  readonly calls: Readonly<Record<string, number>>;
  readonly values?: Values;
}

function dataType<State>(name: string, type: DataType<State>): SimulatedType {
  const { model, calls, values = { distinct: 5, few: 2, words: 2 } } = type;
  const vocabulary = {
    keyFields: { key: 8, name: 1 },
    valueFields: { value: 6, element: 2, item: 1 },
    ...type,
  };
  return simulated<State>(
    name,
    { ...type, model: () => model, workload: (setup, random) => dataWorkload(calls, setup, random) },
    values,
    (history, random) => drawDataSpelling(vocabulary, history, random),
  );
}

function lockType(
  name: string,
  model: System<locks.Holds>["model"],
  breakages: System<locks.Holds>["breakages"],
  { modes = [""], nestingRate = 0 }: Partial<LockHabits> = {},
): SimulatedType {
  return simulated(
    name,
    { model, breakages, workload: (setup, random) => lockWorkload({ modes, nestingRate }, setup, random) },
    { distinct: 1 },
    (history, random) => drawLockSpelling(history, random, { hasOwners: name !== "mutex" }),
  );
}

const ofWrites = {
  "lost write": broken.lostWrite,
  "stale read": broken.staleRead,
  "refused call takes effect": broken.refusedWithEffect,
};
const ofLists: System<readonly Json[]>["breakages"] = {
  ...ofWrites,
  "duplicate element": broken.appliedTwice,
  "wrong order": broken.wrongOrder,
};
const ofLocks = { "extra holder": broken.extraHolder, "refused call takes effect": broken.refusedWithEffect };
const ofOwnedLocks = { ...ofLocks, "release by a non-owner": broken.foreignRelease };

const registers = {
  values: { distinct: 3, few: 4, words: 2, booleans: 1 },
  keyFields: { key: 8, register: 1, k: 1 },
  valueFields: { value: 8, val: 1, v: 1 },
  breakages: ofWrites,
};
const withCas = { read: 3, write: 2, cas: 2 };

const queues = { model: data.queue, keyFields: { key: 1, queue: 1 }, breakages: ofLists };

const ids: DataType<readonly Json[]> = {
  model: data.ids,
  calls: { generate: 1 },
  valueFields: { id: 3, value: 1 },
  choose: ({ past, random }) => 10 * past.length + random.below(10),
  breakages: { "duplicate id": broken.duplicateId },
};

const readAndWrite = { modes: ["-read", "-write"] };

export const simulatedTypes: readonly SimulatedType[] = [
  dataType("register", { ...registers, model: data.register, calls: { read: 1, write: 1 } }),
  dataType("cas-register", { ...registers, model: data.register, calls: withCas }),
  dataType<data.Versions>("zookeeper-register", {
    ...registers,
    model: data.zookeeperRegister,
    calls: withCas,
    choose: ({ state, call, random }) =>
      call.f === "read" ? random.pick(state.values.slice(state.seen[call.process] ?? 0)) : undefined,
  }),
  simulated<Znode>(
    "versioned-register",
    { model: () => znode, workload: znodeWorkload, breakages: ofWrites },
    { words: 1 },
    drawZnodeSpelling,
  ),
  dataType("kv", {
    model: data.text,
    calls: { get: 3, put: 1, append: 2 },
    values: { words: 1 },
    hasKeys: true,
    keyFields: { key: 1 },
    valueFields: { value: 1 },
    breakages: { ...ofWrites, "duplicate append": broken.appliedTwice },
  }),
  dataType("set", {
    model: data.set,
    calls: { add: 5, remove: 1, contains: 1, read: 3 },
    mayAnswerChanged: true,
    breakages: ofWrites,
  }),
  dataType("queue", { ...queues, calls: { enqueue: 1, dequeue: 1 } }),
  dataType("stack", { model: data.stack, calls: { push: 1, pop: 1 }, breakages: ofLists }),
  dataType("priority-queue", {
    ...queues,
    model: data.priorityQueue,
    calls: { insert: 1, "delete-min": 1 },
  }),
  dataType("counter", {
    model: data.counter,
    calls: { add: 1, read: 1 },
    values: { distinct: 1, few: 3 },
    keyFields: { key: 3, counter: 1 },
    valueFields: { value: 3, delta: 1 },
    breakages: { ...ofWrites, "duplicate add": broken.appliedTwice },
  }),
  dataType("append-list", { model: data.queue, calls: { append: 1, read: 1 }, breakages: ofLists }),
  dataType("unique-ids", ids),
  lockType("mutex", () => locks.mutex, ofLocks),
  lockType("owner-aware-mutex", () => locks.semaphore(1), ofOwnedLocks),
  lockType("reentrant-mutex", () => locks.reentrantMutex, ofOwnedLocks, { nestingRate: 0.3 }),
  lockType("semaphore", ({ permits }) => locks.semaphore(permits), ofOwnedLocks, { nestingRate: 0.1 }),
  lockType("read-write-lock", () => locks.readWriteLock, ofOwnedLocks, readAndWrite),
  lockType("lock", () => locks.recipeLock, { "extra holder": broken.extraHolder }, readAndWrite),
  dataType("recipe-queue", { ...queues, calls: { enqueue: 1, dequeue: 1 } }),
  dataType("ids", ids),
];
