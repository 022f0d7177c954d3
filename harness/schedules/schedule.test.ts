import * as fc from "fast-check";
import { expect, test } from "vitest";
import { InputError, serversOf } from "../../model/index.ts";
import { drawSchedule, schedules } from "./choose-faults.ts";
import { command } from "./faults/command.ts";
import { majorityOf, type EnsembleView, type FaultFamily, type FaultPlan } from "./faults/fault-family.ts";
import { families } from "./faults/index.ts";
import { kill } from "./faults/kill.ts";
import { partition } from "./faults/partition.ts";
import { upgrade } from "./faults/upgrade.ts";
import { type TimedFault, parseSchedule } from "./schedule.ts";

const bounds = (servers: number, durationMs = 60_000) =>
  ({ durationMs, servers, holdMs: [1000, 5000], gapMs: [0, 4000] }) as const;

const endOf = ({ startMs, holdMs }: TimedFault): number => startMs + holdMs;

function view(voters: number, leader = 0, observers = 0): EnsembleView {
  const names = Array.from({ length: voters + observers }, (_, i) => `s${i + 1}`);
  return { servers: names, voters: names.slice(0, voters), spares: [], leader: names[leader] };
}

test("is plain JSON within its bounds, in order of time", async () => {
  const any = fc.integer({ min: 1, max: 7 }).chain((servers) => schedules(families, bounds(servers)));
  await fc.assert(
    fc.property(any, (schedule) => {
      expect(parseSchedule(JSON.parse(JSON.stringify(schedule)), "here").faults).toEqual(schedule);
      for (const [i, { startMs, holdMs }] of schedule.entries()) {
        expect(startMs + holdMs).toBeLessThanOrEqual(60_000);
        expect(holdMs).toBeGreaterThanOrEqual(1000);
        if (i > 0) expect(startMs).toBeGreaterThanOrEqual(schedule[i - 1]!.startMs);
      }
    }),
  );
});

test("never lets an exclusive kind overlap itself", async () => {
  const any = fc.oneof(schedules([command], bounds(3)), schedules([command, kill], bounds(3)));
  await fc.assert(
    fc.property(any, (schedule) => {
      const commands = schedule.filter(({ family }) => family === "command");
      for (const [i, { startMs }] of commands.slice(1).entries())
        expect(startMs).toBeGreaterThanOrEqual(endOf(commands[i]!));
    }),
    { seed: 1 },
  );
});

test("gives each family a turn if requested, and if there is time", async () => {
  const four = families.slice(0, 4);
  // The shortest faults, after the longest possible quiet time.
  const short = { ...bounds(3, 4 * 1000 + 1000), wholeRound: true };
  await fc.assert(
    fc.property(schedules(four, short), (schedule) => {
      expect(new Set(schedule.map(({ family }) => family)).size).toBe(4);
      for (const fault of schedule) expect(endOf(fault)).toBeLessThanOrEqual(short.durationMs);
    }),
  );
  // If there is room for all of them as drawn, nothing changes.
  const long = bounds(3, 60_000);
  expect(await drawSchedule(5, four, { ...long, wholeRound: true })).toEqual(
    await drawSchedule(5, four, long),
  );
});

test("is the same for the same seed, and different for others", async () => {
  const draw = async (seed: number) => JSON.stringify(await drawSchedule(seed, families, bounds(3)));
  const drawn = await Array.fromAsync([1, 2, 3, 4, 5], draw);
  expect(drawn).toEqual(await Array.fromAsync([1, 2, 3, 4, 5], draw));
  expect(new Set(drawn).size).toBe(5);
});

test("has many faults of every kind and shape in a minute", async () => {
  const drawn = await Array.fromAsync({ length: 200 }, (_, seed) => drawSchedule(seed, families, bounds(5)));
  const steps = drawn.flatMap(({ faults }) => faults);
  expect(steps.length / 200).toBeGreaterThan(6);
  const seen = new Map<string, Set<string>>();
  for (const { family, plan } of steps) {
    const shape = plan["shape"] ?? plan["around"] ?? plan["change"] ?? plan["target"] ?? "whole";
    seen.set(family, (seen.get(family) ?? new Set()).add(String(shape)));
  }
  const parts = ["leader", "one", "all", "majority"];
  const links = ["leader", "one", "all"];
  const small = ["leader", "one", "minority"];
  const expected: { readonly [family: string]: readonly string[] } = {
    partition: ["leader-alone", "one", "halves", "one-way", "ring", "bridge"],
    loss: links,
    delay: links,
    reset: links,
    kill: [...parts, "minority"],
    stop: [...parts, "minority"],
    pause: ["leader", "one", "majority"],
    "power-cut": ["leader", "one", "all", "minority"],
    "cpu-throttle": parts,
    "disk-full": small,
    "disk-error": small,
    "slow-disk": parts,
    "corrupt-log": ["leader", "minority"],
    clock: parts,
    "clock-rate": parts,
    "rolling-restart": ["whole"],
    upgrade: ["whole"],
    reconfig: ["remove", "add", "replace"],
  };
  const sorted = (shapes: Iterable<string>): readonly string[] => [...shapes].toSorted();
  expect([...seen.keys()].toSorted()).toEqual(Object.keys(expected).toSorted());
  for (const [family, shapes] of seen)
    expect([family, sorted(shapes)]).toEqual([family, sorted(expected[family]!)]);
});

test("contains at most one upgrade, because nothing undoes it", async () => {
  for (const chosen of [families, [upgrade]]) {
    const drawn = await Array.fromAsync({ length: 50 }, (_, seed) =>
      drawSchedule(seed, chosen, bounds(3, 300_000)),
    );
    const upgrades = drawn.map(
      (schedule) => schedule.faults.filter(({ family }) => family === "upgrade").length,
    );
    expect([...new Set(upgrades)]).toEqual([1]);
  }
});

test("refuses an invalid schedule, and says what was expected", () => {
  expect(() => parseSchedule([{ startMs: -1 }], "run/manifest.json")).toThrow(InputError);
  expect(() => parseSchedule([{ startMs: 1, holdMs: 1, family: "flood", plan: {} }], "x")).toThrow(
    "x: fault 1: unknown fault 'flood'",
  );
});

test("a client sends only to the server to which it has last connected", () => {
  const steps = ["connect at A", "send at A", "connect at B"];
  expect(parseSchedule(steps, "x").steps).toHaveLength(3);
  expect(() => parseSchedule([...steps, "send at A"], "x")).toThrow(
    "x: step 4: the client is not connected to A",
  );
});

test("a client closes its session where it is connected, and then needs a new one", () => {
  const steps = ["open at A", "send at A", "connect at B", "close at B"];
  expect(parseSchedule(steps, "x").steps).toHaveLength(4);
  expect(() => parseSchedule(["open at A", "close at B"], "x")).toThrow("the client is not connected to B");
  expect(() => parseSchedule([...steps, "send at B"], "x")).toThrow("the client is not connected to B");
});

function cuts(plan: FaultPlan, of: EnsembleView): readonly (readonly [string, string])[] {
  const fault = partition.resolve(plan, of);
  return fault?.kind === "partition" ? fault.cuts : [];
}

test("ring: every server hears a majority, and no two hear the same one", () => {
  for (const servers of [3, 4, 5, 6, 7]) {
    const ring = cuts({ shape: "ring", first: 1 }, view(servers));
    const heard = view(servers).servers.map((hearer) =>
      view(servers).servers.filter((from) => !ring.some(([a, b]) => a === from && b === hearer)),
    );
    for (const names of heard) expect(names).toHaveLength(majorityOf(servers));
    expect(new Set(heard.map(String)).size).toBe(servers);
  }
});

test("leader-alone cuts both directions, one-way only one", () => {
  expect(cuts({ shape: "leader-alone" }, view(3, 1))).toEqual([
    ["s2", "s1"],
    ["s1", "s2"],
    ["s2", "s3"],
    ["s3", "s2"],
  ]);
  expect(cuts({ shape: "one-way", direction: "to" }, view(3, 1))).toEqual([
    ["s1", "s2"],
    ["s3", "s2"],
  ]);
  expect(cuts({ shape: "leader-alone" }, { ...view(3), leader: undefined })).toEqual([]);
});

test("halves: a majority on one side hears nothing from the other", () => {
  for (const servers of [3, 4, 5]) {
    const all = view(servers).servers;
    const cut = cuts({ shape: "halves", first: 0 }, view(servers));
    const minority = all.slice(0, servers - majorityOf(servers));
    const expected = all.flatMap((a) => all.map((b) => [a, b] as const));
    const across = expected.filter(([a, b]) => minority.includes(a) !== minority.includes(b));
    expect([...cut].map(String).toSorted()).toEqual(across.map(String).toSorted());
  }
});

test("targets are resolved when they are applied", () => {
  expect(kill.resolve({ target: "leader", first: 0 }, view(3, 2))).toEqual({
    kind: "kill",
    servers: ["s3"],
  });
  expect(kill.resolve({ target: "majority", first: 2 }, view(3))).toEqual({
    kind: "kill",
    servers: ["s3", "s1"],
  });
  expect(kill.resolve({ target: "leader", first: 0 }, { ...view(3), leader: undefined })).toBeUndefined();
});

test("bridge: one server hears both halves, which do not hear each other", () => {
  for (const [voters, observers] of [
    [3, 0],
    [5, 0],
    [5, 2],
  ] as const) {
    const of = view(voters, 0, observers);
    const cut = cuts({ shape: "bridge", first: 1 }, of);
    const hears = (a: string, b: string): boolean => !cut.some(([from, to]) => from === b && to === a);
    const rest = of.servers.filter((server) => server !== "s2");
    for (const server of rest) expect([hears("s2", server), hears(server, "s2")]).toEqual([true, true]);
    const half = rest.filter((server) => !hears(rest.at(-1)!, server));
    expect(half).toHaveLength(Math.floor((voters - 1) / 2));
    for (const one of half) {
      for (const other of rest) expect(hears(one, other) || one === other).toBe(half.includes(other));
    }
  }
});

test("one: any server can be isolated, also an observer", () => {
  const cut = cuts({ shape: "one", first: 3 }, view(3, 0, 2));
  expect(cut).toHaveLength(8);
  expect(cut.every((pair) => pair.includes("s4"))).toBe(true);
});

test("every plan of a family gives a fault of its own kind, on existing servers", async () => {
  const shapes = fc.constantFrom<readonly [number, number]>([1, 0], [2, 0], [3, 0], [3, 2], [5, 0], [5, 2]);
  const drawn = shapes.chain(([voters, observers]) => {
    const able = families.filter((family) => family.plans(voters, observers) !== undefined);
    return fc
      .constantFrom(...able)
      .chain((family) =>
        fc.tuple(
          fc.constant(family),
          family.plans(voters, observers)!,
          fc.constant(view(voters, 0, observers)),
        ),
      );
  });
  const resolved = new Set<string>();
  await fc.assert(
    fc.property(drawn, fc.nat(4), (drawn, spare) => {
      const [family, plan, seen] = drawn;
      const spares = spare > 0 ? ["s9"] : [];
      const fault = family.resolve(plan, { ...seen, spares });
      if (fault === undefined) return;
      resolved.add(family.name);
      expect(fault.kind).toBe(family.needs);
      expect(serversOf(fault).length).toBeGreaterThan(0);
      for (const server of serversOf(fault)) expect([...seen.servers, ...spares]).toContain(server);
    }),
    { numRuns: 2000 },
  );
  expect([...resolved].toSorted()).toEqual(families.map(({ name }) => name).toSorted());
});

test("destructive faults spare a majority of the voters", async () => {
  const destroying = families.filter(({ name }) => ["disk-full", "disk-error", "corrupt-log"].includes(name));
  expect(destroying).toHaveLength(3);
  const drawn = fc
    .tuple(fc.constantFrom(...destroying), fc.constantFrom(3, 4, 5, 7), fc.nat(2))
    .chain(([family, voters, observers]) =>
      fc.tuple(
        fc.constant(family),
        fc.constant(view(voters, 0, observers)),
        family.plans(voters, observers)!,
      ),
    );
  await fc.assert(
    fc.property(drawn, ([family, seen, plan]) => {
      const fault = family.resolve(plan, seen);
      const hit =
        fault === undefined ? [] : serversOf(fault).filter((server) => seen.voters.includes(server));
      expect(2 * hit.length).toBeLessThan(seen.voters.length);
    }),
  );
});

test("rolling restarts and upgrades need a leader and end with it", () => {
  for (const name of ["rolling-restart", "upgrade"]) {
    expect(named(name).resolve({}, view(3, 0, 1))).toMatchObject({
      servers: ["s2", "s3", "s4", "s1"],
    });
    expect(named(name).resolve({}, { ...view(3), leader: undefined })).toBeUndefined();
  }
});

test("one-way links lead either from the chosen server or to it", () => {
  const resolve = (direction: string) =>
    named("reset").resolve({ around: "one", first: 1, direction }, view(3)) as { links: readonly unknown[] };
  expect(resolve("from").links).toEqual([
    ["s2", "s1"],
    ["s2", "s3"],
  ]);
  expect(resolve("to").links).toEqual([
    ["s1", "s2"],
    ["s3", "s2"],
  ]);
  expect(resolve("both").links).toHaveLength(4);
});

function named(name: string): FaultFamily {
  return families.find((family) => family.name === name)!;
}
