import { expect, onTestFinished, test } from "vitest";
import { serverDefects } from "../../../model/index.ts";
import type { Episode, Move } from "../../../model/peers/index.ts";
import { parseRunSpec } from "../parse-spec.ts";
import { Campaign } from "./search.ts";
import { Servers } from "./servers.ts";

const amongThree = (...moves: readonly Move[]): Episode => ({
  setup: { servers: 3, tested: 2, observers: [], snapshotSizeFactor: -1 },
  moves,
});

const leading: readonly Move[] = [
  { kind: "ends-election", server: 1 },
  { kind: "follows", server: 1, other: 2 },
  { kind: "exchanges", server: 1, other: 2 },
];

const joiningWithOpenProposal: readonly Move[] = [
  { kind: "wins-election", server: 3 },
  { kind: "follows", server: 1, other: 3 },
  { kind: "peers-exchange" },
  { kind: "requests", server: 3, request: "createSession" },
  { kind: "names-leader", server: 1 },
  { kind: "names-leader", server: 3 },
];

async function campaignOn(release: string, unpatched?: string): Promise<Campaign> {
  const patched = serverDefects.filter(({ id, patch }) => patch !== undefined && id !== unpatched);
  const spec = parseRunSpec(undefined, {
    cluster: "peers",
    release,
    patches: patched.map(({ id }) => id).join(),
  });
  const servers = await Servers.prepare(spec, () => {});
  onTestFinished(() => servers.close());
  return new Campaign(servers, spec);
}

test.each<readonly [string, string, Episode]>([
  [
    "ZOOKEEPER-2332",
    "3.8.7",
    amongThree(
      ...leading,
      { kind: "disk-fault", server: 2, fault: "disk error", step: 2 },
      { kind: "requests", server: 2, request: "createSession" },
    ),
  ],
  [
    "ZOOKEEPER-4394",
    "3.8.7",
    amongThree(
      ...joiningWithOpenProposal,
      { kind: "gets-all", server: 3, other: 2 },
      { kind: "gets-all", server: 2, other: 3 },
      { kind: "gets-all", server: 3, other: 2 },
      { kind: "peers-exchange" },
      { kind: "exchanges", server: 2, other: 3 },
    ),
  ],
  [
    "ZOOKEEPER-4712",
    "3.8.7",
    amongThree(
      { kind: "votes", server: 3, other: 3 },
      { kind: "election-timeout" },
      { kind: "exchanges", server: 2, other: 3 },
      { kind: "holds", server: 2, gate: "append" },
      { kind: "requests", server: 2, request: "createSession" },
      { kind: "exchanges", server: 2, other: 3 },
      { kind: "stops-leading", server: 3 },
    ),
  ],
  [
    "ZOOKEEPER-2926",
    "3.5.10",
    amongThree(
      ...leading,
      { kind: "holds", server: 2, gate: "append" },
      { kind: "requests", server: 2, request: "createSession" },
      { kind: "follows", server: 3, other: 2 },
      { kind: "exchanges", server: 3, other: 2 },
    ),
  ],
  [
    "ZOOKEEPER-3537",
    "3.5.10",
    {
      setup: { servers: 5, tested: 2, observers: [] },
      moves: [
        { kind: "votes", server: 5, other: 5 },
        { kind: "ends-election", server: 1 },
        { kind: "ends-election", server: 5 },
      ],
    },
  ],
])("%s is named on %s, which passes with its patch", async (id, release, episode) => {
  const without = await campaignOn(release, id);
  await without.play(episode);
  expect(without.failures.map(({ causes }) => causes)).toEqual([[id]]);
  const { deviation, skipped } = await (await campaignOn(release)).play(episode);
  expect([deviation, skipped]).toEqual([undefined, []]);
});

test("a follower may log open proposals at NEWLEADER, while its log thread is held", async () => {
  const episode = amongThree(
    ...joiningWithOpenProposal,
    { kind: "holds", server: 2, gate: "append" },
    { kind: "exchanges", server: 2, other: 3 },
    { kind: "releases", server: 2, gate: "append" },
  );
  const { deviation, skipped } = await (await campaignOn("3.8.7")).play(episode);
  expect([deviation, skipped]).toEqual([undefined, []]);
});
