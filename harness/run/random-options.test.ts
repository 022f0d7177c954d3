import * as fc from "fast-check";
import { expect, test } from "vitest";
import { dimensionsIn, effectOf, effectOfRun } from "./dimensions/choose.ts";
import { dimensions } from "./dimensions/index.ts";
import { allFamilies } from "../schedules/faults/index.ts";
import { workloadNames } from "../workloads/index.ts";
import { withOnlyDimensions } from "./random-options.ts";
import { formatRunSpec, parseRunSpec } from "./parse-spec.ts";
import type { RunOptions, RunSpec } from "./spec.ts";

const inDocker = (workload: string | undefined, options: RunOptions): RunSpec =>
  parseRunSpec(workload, { cluster: "docker", seed: 1, ...options });

/** The runs of the first seeds. */
const drawn = (options: RunOptions = {}, count = 60): readonly RunSpec[] =>
  Array.from({ length: count }, (_, seed) => inDocker(undefined, { vary: true, ...options, seed }));

test("a seed draws the same run again, and so do the options that its manifest stores", async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const spec = inDocker(undefined, { vary: true, seed });
      expect(inDocker(undefined, { vary: true, seed })).toEqual(spec);
      const { workload, ...stored } = formatRunSpec(spec);
      expect(parseRunSpec(workload, stored)).toEqual(spec);
    }),
  );
});

test("seeds draw every dimension, every workload and every family of timed faults", () => {
  const specs = drawn({}, 1000);
  const words = new Set(
    specs.flatMap((spec) => [spec.workload, spec.faults, spec.dimensions].join().split(",")),
  );
  const families = ["partition", "pause", "kill", "corrupt-log", "failpoints", "targeted", "silent-minority"];
  const wanted = [...dimensions.map(({ name }) => name), ...workloadNames, ...families];
  expect(wanted.filter((name) => !words.has(name))).toEqual([]);
  // A summary would list it among the faults under which a job holds.
  expect(words).not.toContain("clock-rate");
});

test("the table names only what exists", () => {
  const faults = allFamilies.map(({ name }) => name);
  const names = dimensions.map(({ name }) => name);
  expect(new Set(names).size).toBe(names.length);
  for (const [position, dimension] of dimensions.entries()) {
    const { name, needs = [], excludes = [], workloads = [] } = dimension;
    expect(names.slice(0, position)).toEqual(expect.arrayContaining([...needs]));
    expect([...names, ...faults, "targeted", "silent-minority", "none"]).toEqual(
      expect.arrayContaining([...excludes]),
    );
    expect(workloadNames).toEqual(expect.arrayContaining([...workloads]));
    // `shrink` relies on this when it removes the faults of a dimension.
    expect(effectOf([dimension], 1).faults).toEqual(faults.includes(name) ? [name] : []);
  }
});

test("no seed draws too few clients for the checks of its workload", () => {
  for (const { clients } of drawn({ faults: "none" })) expect(clients).toBeGreaterThan(1);
  for (let seed = 0; seed < 200; seed++)
    for (const [workload, clientsMin] of [
      ["lock", 2],
      ["double-barrier", 4],
    ] as const)
      expect(parseRunSpec(workload, { cluster: "docker", vary: true, seed }).clients).toBeGreaterThanOrEqual(
        clientsMin,
      );
  expect(parseRunSpec("register", { cluster: "docker", dimensions: "one-client" }).clients).toBe(1);
});

test("the user's options come first", () => {
  const options = { faults: "kill", servers: 3, clients: 7, time: "9s", set: { snapCount: 5 } };
  for (const spec of drawn(options)) {
    expect(spec).toMatchObject({ faults: "kill", servers: 3, clients: 7, time: 9000 });
    expect(spec.dimensions).not.toMatch(/five-voters|-clients|frequent-snapshots|upgrade/);
  }
});

test("a user's own zoo.cfg gets other loads and upgrades, but no other settings", () => {
  const specs = drawn({ config: ["tickTime=2000"] });
  for (const spec of specs) {
    const { settings, jvmFlags, deployment } = effectOfRun(spec);
    expect([settings, jvmFlags, deployment]).toEqual([{}, [], {}]);
  }
  expect(specs.map((spec) => spec.dimensions).join()).toMatch(/many-clients.*upgrade|upgrade.*many-clients/);
});

test("the seed draws nothing that would replace a user's flag of the JVM", () => {
  const jvm = ["-Djava.security.auth.login.config=/mine.conf", "-Dzookeeper.audit.enable=false"];
  expect(
    drawn()
      .map((spec) => spec.dimensions)
      .join(),
  ).toMatch(/-sasl/);
  for (const spec of drawn({ jvm })) expect(spec.dimensions).not.toMatch(/-sasl|audit-log/);
});

test("a schedule with steps gets no TLS between the servers, which would hide their messages", () => {
  for (const spec of drawn({ schedule: ["hold ACK from s1 to s2"] }))
    expect(spec.dimensions).not.toContain("quorum-tls");
});

test.for([
  [undefined, 2],
  ["failpoints", 1],
  ["upgrade,kill", 1],
] as const)("with the faults %s, a seed draws at most %i heavy dimensions", ([faults, countMax]) => {
  const counts = drawn(faults === undefined ? {} : { faults }).map(
    (spec) => dimensionsIn(spec.dimensions).filter(({ isHeavy }) => isHeavy).length,
  );
  expect(Math.max(...counts)).toBe(countMax);
});

test("a single server gets no observer", () => {
  for (const spec of drawn({ servers: 1 })) expect(spec.observers).toBe(0);
});

test.each([
  [{ dimensions: "nety" }, /unknown dimension 'nety'/],
  [{ dimensions: "flow-control" }, /flow-control needs the dimension netty/],
  [{ dimensions: "upgrade", faults: "failpoints" }, /upgrade does not fit failpoints/],
  [{ dimensions: "standalone,observer" }, /observer does not fit standalone/],
  [{ dimensions: "disk-events", faults: "kill" }, /is for runs without faults/],
  [{ dimensions: "long-faults" }, /needs faults/],
  [{ faults: "upgrade", upgradeFrom: "3.9.5", upgradeTo: "3.9.6" }, /exclude each other/],
  [{ faults: "silent-minority", servers: 2 }, /needs three voters/],
])("refuses %j", (options, message) => {
  expect(() => inDocker("api", options)).toThrow(message);
});

test("a run without some of its dimensions has none of their options and faults", () => {
  const spec = inDocker("api", {
    faults: "kill",
    dimensions: "observer,upgrade,netty,observer-master,high-ids",
  });
  expect(spec).toMatchObject({ observers: 1, firstId: 201, faults: "kill,upgrade" });
  const plain = inDocker("api", { faults: "kill", dimensions: "netty" });
  expect(withOnlyDimensions(spec, ["netty", "observer-master"])).toEqual(plain);
});
