import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sized } from "../../model/testing/index.ts";
import type { ServerName } from "../../model/server-names.ts";
import { Random } from "../../model/random.ts";
import { drawFaults, drive, type DrivenFault, drawFault } from "../testing/embedded-driver.ts";
import { EmbeddedCluster } from "./embedded-cluster.ts";
import type { ServerVariant } from "./options.ts";
import { Refinement } from "./testing/refinement.ts";

interface Walked {
  readonly failure: string | undefined;
  readonly taken: ReadonlyMap<string, number>;
  readonly counts: Readonly<Record<string, number>>;
}

interface WalkOptions {
  readonly servers?: number;
  readonly variant?: ServerVariant;
  readonly durationMs?: number;
  /** Replaces the faults that the seed would draw. */
  readonly faults?: (servers: readonly ServerName[]) => DrivenFault[];
  /** Replaces the random workload and faults. */
  readonly summary?: (cluster: EmbeddedCluster) => Promise<void>;
}

/** Runs the ensemble beside the model. */
async function walk(seed: number, options: WalkOptions = {}): Promise<Walked> {
  const { variant, servers = 3, durationMs = 15_000, summary } = options;
  const seeded = variant === undefined ? {} : { variant };
  const cluster = new EmbeddedCluster({ seed, servers, snapshotBeyond: 8, ...seeded });
  const refinement = new Refinement(cluster.ensemble);
  cluster.ensemble.trace((steps) => refinement.walk(steps));
  await cluster.start();
  if (summary === undefined) {
    const faults =
      options.faults?.(cluster.servers) ?? drawFaults(new Random(seed), cluster.servers, durationMs);
    const driven = drive(cluster, { seed, clients: 3, durationMs, pauseMs: [100, 500], keys: 2, faults });
    // An ensemble with a defect need not recover.
    await (variant === undefined ? driven : driven.catch(() => undefined));
  } else await summary(cluster);
  refinement.walk([]);
  await cluster.stop();
  const { failure, taken } = refinement;
  return { failure, taken, counts: cluster.counts() };
}

/** The leader logs transactions that nobody acknowledges. The others elect another leader and continue. */
async function deposeWithUncommitted(cluster: EmbeddedCluster): Promise<void> {
  const roles = await cluster.roles();
  const leader = cluster.servers.find((server) => roles.get(server) === "leader") as string;
  const others = cluster.servers.filter((server) => server !== leader);
  const connected = await cluster.connect({ server: leader, sessionTimeoutMs: 4000 });
  if (!connected.connected) throw new Error(connected.reason);
  await connected.client.request({ op: "create", path: "/a", data: "", mode: "persistent" });
  const cuts = others.flatMap((other) => [[leader, other] as const, [other, leader] as const]);
  await cluster.apply({ kind: "partition", cuts });
  const outcome = await connected.client.request({ op: "setData", path: "/a", data: "lost", version: -1 });
  expect(outcome.outcome).toBe("unknown");
  await cluster.clock.sleep(10_000);
  await cluster.heal();
  await cluster.awaitQuorum(20_000);
}

/** An embedded server adopts a history in one write, so CrashInSync cannot happen. */
const actions = [
  ...["Follow", "CountEpoch", "AcceptEpoch", "CountPromise", "AcceptHistory", "CountSynced", "StartServing"],
  ...["Propose", "AcceptProposal", "CountAck", "Deliver"],
  ...["Crash", "DropFollower", "LoseFollower", "LoseLeader", "StepDown"],
];

describe("the embedded ensemble refines the model of Zab", () => {
  it("takes only steps of the model under faults, and every one of them", async () => {
    const taken = new Set<string>();
    const synchronizations = new Set<string>();
    for (const seed of [1, 2, 3, 4, 5, 6]) {
      const walked = await walk(seed);
      expect(walked.failure).toBeUndefined();
      for (const name of walked.taken.keys()) taken.add(name);
      for (const [kind, count] of Object.entries(walked.counts)) if (count > 0) synchronizations.add(kind);
    }
    expect([...taken].sort()).toEqual([...actions].sort());
    expect(synchronizations).toContain("DIFF");
    expect(synchronizations).toContain("SNAP");
  });

  it("takes only steps of the model, whatever the faults", async () => {
    // The seed decides only the delays of messages and the requests of clients.
    const timed = fc.record({
      atMs: fc.nat(10_000),
      holdMs: fc.integer({ min: 300, max: 5000 }),
      choice: fc.nat(),
    });
    const property = fc.property(
      fc.noBias(fc.array(timed, { maxLength: 6 })),
      fc.constantFrom(3, 3, 5),
      fc.noShrink(fc.nat()),
      async (drawn, servers, seed) => {
        const faults = (names: readonly ServerName[]): DrivenFault[] =>
          drawn
            .toSorted((a, b) => a.atMs - b.atMs)
            .map(({ choice, ...time }) => ({ ...time, fault: drawFault(new Random(choice), names) }));
        expect((await walk(seed, { servers, durationMs: 10_000, faults })).failure).toBeUndefined();
      },
    );
    await fc.assert(property, { numRuns: sized(2, 8), endOnFailure: true });
  });

  it("removes what only a deposed leader had logged, with TRUNC", async () => {
    const walked = await walk(1, { summary: deposeWithUncommitted });
    expect(walked.failure).toBeUndefined();
    expect(walked.counts["TRUNC"]).toBe(1);
  });

  // With each of these variants, the ensemble does not follow Zab. The comparison must notice it.
  for (const variant of [
    "commit-without-quorum",
    "ack-before-log",
    "unadopted-history",
    "reused-epoch",
  ] as const) {
    it(`notices ${variant}`, async () => {
      const failures: string[] = [];
      for (let seed = 1; seed <= 6 && failures.length === 0; seed++) {
        const { failure } = await walk(seed, { variant });
        if (failure !== undefined) failures.push(failure);
      }
      expect(failures).toHaveLength(1);
    });
  }
});
