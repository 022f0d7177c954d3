import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { transcriptOf } from "../../../clusters/peers/index.ts";
import { type Episode, type Move, describeConduct, setups } from "../../../model/peers/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { exitOutcome } from "../../io/terminal/known-defects.ts";
import { noProgress } from "../../io/terminal/progress.ts";
import { after, shellIn } from "../../testing/package/shell.ts";
import { resultsFolder } from "../../testing/results-folder.ts";
import { parseRunSpec } from "../parse-spec.ts";
import { methods } from "./index.ts";
import { Campaign } from "./search.ts";
import { Servers } from "./servers.ts";
import { createRun, finishRun } from "./store.ts";

const environment = () => ({
  results: resultsFolder(),
  progress: noProgress,
  signal: new AbortController().signal,
  report: false,
});

async function replayed(spec, episode) {
  const perform = await methods.prepareReplay(
    { spec, directory: "", manifest: { episodes: { episode, failures: [] } } },
    noProgress,
  );
  return perform(environment());
}

describe("a stock server with its patches", () => {
  const spec = parseRunSpec(undefined, { cluster: "peers" });
  let prepared: Promise<Servers> | undefined;
  const servers = () => (prepared ??= Servers.prepare(spec, () => {}));
  afterAll(async () => (await prepared)?.close());

  test("gets every patch", async () => {
    expect((await servers()).build.unfit).toEqual([]);
  });

  test.for([...setups.entries()])(
    "passes in setup %$, also by the checks of other runs",
    async ([number, setup]) => {
      for (let round = 0; round < sized(1, 10); round++) {
        const campaign = new Campaign(await servers(), spec);
        await campaign.play({ setup, moves: [] }, { seed: `${number}/${round}`, terms: 8 });
        await campaign.addLog();
        const given = environment();
        const { manifest } = await finishRun(
          createRun(spec, await servers(), given),
          campaign.findings(),
          given,
        );
        expect(
          manifest.verdicts.filter(({ verdict, vacuous }) => verdict !== "holds" && vacuous !== true),
        ).toEqual([]);
        expect(manifest.episodes!.synchronizations).toBeGreaterThan(0);
        const names = manifest.verdicts.map(({ name }) => name);
        expect(names).toEqual(expect.arrayContaining(["writes-linearizable", "server-logs"]));
        expect(names.includes("follows-zab")).toBe(setup.reconfigEnabled !== true);
      }
    },
  );

  test("sends no DIFF across commits that it has only in the snapshot of a sync", async () => {
    const moves: readonly Move[] = [
      { kind: "ends-election", server: 1 },
      { kind: "follows", server: 1, other: 2 },
      { kind: "exchanges", server: 1, other: 2 },
      { kind: "requests", server: 2, request: "createSession" },
      { kind: "leader-timeout", server: 2 },
      { kind: "wins-election", server: 1 },
      { kind: "follows", server: 3, other: 1 },
      { kind: "peers-exchange" },
      { kind: "requests", server: 1, request: "createSession" },
      { kind: "names-leader", server: 1 },
      { kind: "names-leader", server: 3 },
      { kind: "gets-all", server: 1, other: 2 },
      { kind: "gets-all", server: 2, other: 1 },
      { kind: "gets-all", server: 1, other: 2 },
      { kind: "peers-exchange" },
      { kind: "newleader-last", server: 1 },
      { kind: "requests", server: 1, request: "setData" },
      { kind: "exchanges", server: 2, other: 1 },
      { kind: "stops-leading", server: 1 },
      { kind: "crashes", server: 2 },
      { kind: "votes", server: 3, other: 2 },
      { kind: "election-timeout" },
      { kind: "follows", server: 3, other: 2 },
      { kind: "exchanges", server: 3, other: 2 },
    ];
    const episode = { setup: { ...setups[0]!, snapshotSizeFactor: 1000 }, moves };
    const played = await new Campaign(await servers(), spec).play(episode);
    expect(played.deviation).toBeUndefined();
    expect(transcriptOf(played).at(-2)!.map(describeConduct)).toContain("s2>s3 SNAP 2:2");
  });

  test("logs nothing after its exit, which here only ends a thread", async () => {
    const moves: readonly Move[] = [
      { kind: "wins-election", server: 3 },
      { kind: "follows", server: 1, other: 3 },
      { kind: "peers-exchange" },
      { kind: "names-leader", server: 1 },
      { kind: "names-leader", server: 3 },
      { kind: "disk-fault", server: 2, fault: "disk error", step: 6 },
      { kind: "exchanges", server: 2, other: 3 },
    ];
    (await (await servers()).tested()).logEverything();
    const { deviation, log } = await (await servers()).play({ setup: setups[0]!, moves });
    expect(deviation).toBeUndefined();
    expect(log.join("\n")).toContain("Exiting JVM");
    expect(log.join("\n")).not.toContain("InternalError");
  });

  test("repeats the messages of an episode", async () => {
    const campaign = new Campaign(await servers(), spec);
    const first = await campaign.play({ setup: setups[0]!, moves: [] }, { seed: "again", terms: 4 });
    expect(transcriptOf(first).flat().length).toBeGreaterThan(30);
    expect(transcriptOf(await campaign.play(first.episode))).toEqual(transcriptOf(first));
  });
});

test("the patch that removes a deviation names its defect", async () => {
  const episode: Episode = {
    setup: setups[0]!,
    moves: [
      { kind: "ends-election", server: 1 },
      { kind: "follows", server: 1, other: 2 },
      { kind: "exchanges", server: 1, other: 2 },
      { kind: "requests", server: 2, request: "createSession" },
      { kind: "leader-timeout", server: 2 },
      { kind: "wins-election", server: 1 },
      { kind: "follows", server: 3, other: 1 },
      { kind: "peers-exchange" },
      { kind: "names-leader", server: 1 },
      { kind: "stops-leading", server: 1 },
      { kind: "votes", server: 3, other: 3 },
      { kind: "election-timeout" },
      { kind: "exchanges", server: 2, other: 3 },
    ],
  };
  const spec = parseRunSpec(undefined, { cluster: "peers", patches: "none" });
  const { manifest } = await replayed(spec, episode);
  expect(manifest.episodes!.failures).toMatchObject([
    { kind: "files-keep-too-much", causes: ["truncation"] },
  ]);
  expect(exitOutcome(manifest)).toBe("known-defect");
});

test("a given episode with a step that cannot be taken is unknown, and names that step", async () => {
  const skipped = { number: 2, move: { kind: "follows", server: 1, other: 3 } } as const;
  const episode: Episode = { setup: setups[0]!, moves: [{ kind: "crashes", server: 2 }, skipped.move] };
  const spec = parseRunSpec(undefined, { cluster: "peers", patches: "none" });
  const { manifest } = await replayed(spec, episode);
  expect(manifest.episodes!.skipped).toEqual([skipped]);
  expect(manifest.outcome).toBe("unknown");
  expect(manifest.verdicts.find(({ name }) => name === "answers-peers")!.detail).toContain("Step 2");
});

test("a seeded bug is the build's own, shrinks to a few steps, and comes again", async () => {
  const shell = await shellIn(resultsFolder());
  const found = await shell.paste("zabcheck run --cluster peers --mutant m36 --seed 1 --time 5m", 1);
  expect(readFileSync(join(shell.directoryIn(found), "servers/s2/server.log"), "utf8")).toContain("LOOKING");
  const shrunk = await shell.paste(after("next", found), 1);
  const manifest = JSON.parse(readFileSync(join(shell.directoryIn(shrunk), "manifest.json"), "utf8"));
  expect(manifest.episodes.failures).toMatchObject([
    { kind: "sent-before-written", baseline: { fails: false } },
  ]);
  // The bug needs a second epoch.
  expect(manifest.episodes.episode.moves.length).toBeLessThan(20);
  expect(await shell.paste(after("again", shrunk), 1)).toContain("the same incident");
  expect(await shell.paste(after("play", shrunk), 1)).toContain("0 of 1 episode passed");
  await shell.paste(`zabcheck replay ${after("test", shrunk)}`, 0);
});

test("a search that is killed keeps the failure that it has printed", async () => {
  const folder = resultsFolder();
  const shell = await shellIn(folder);
  const search = shell.start("zabcheck run --cluster peers --mutant m36 --seed 1 --time 5m --continue");
  search.process.stderr!.on("data", (text: string) => {
    if (text.includes("sent before written, after")) search.process.kill("SIGKILL");
  });
  expect((await search.ended).signal).toBe("SIGKILL");
  expect(await shell.paste("zabcheck check latest", 1)).toContain("stock");
});

test("the exception that ends a thread stands beside the deviation", async () => {
  const set = { snapSizeLimitInKb: "0" };
  const spec = parseRunSpec(undefined, { cluster: "peers", patches: "none", set, seed: 1 });
  const { manifest } = await (await methods.prepare(spec, noProgress))(environment());
  expect(manifest.verdicts[0]!.detail).toContain("ArithmeticException");
});

test("a message that the peers do not know gives unknown, with its type", async () => {
  const mutant = join(resultsFolder(), "fork.btm");
  const rule = [
    "RULE a fork",
    "CLASS org.apache.zookeeper.server.quorum.Learner",
    "METHOD writePacket",
    "AT ENTRY",
    "IF $1 != null",
    "DO $1.setType(77)",
    "ENDRULE",
  ];
  writeFileSync(mutant, `${rule.join("\n")}\n`);
  const spec = parseRunSpec(undefined, { cluster: "peers", mutant, seed: 1 });
  const { manifest } = await (await methods.prepare(spec, noProgress))(environment());
  expect(manifest.outcome).toBe("unknown");
  expect(manifest.episodes!.unsupported).toContain("77");
});

test("a packet that the model does not expect is stored as it was sent", async () => {
  const episode: Episode = {
    setup: { servers: 4, tested: 2, observers: [4], snapshotSizeFactor: -1 },
    moves: [
      { kind: "ends-election", server: 1 },
      { kind: "follows", server: 1, other: 2 },
      { kind: "exchanges", server: 1, other: 2 },
      { kind: "requests", server: 2, request: "createSession" },
      { kind: "exchanges", server: 1, other: 2 },
      { kind: "follows", server: 4, other: 2 },
      { kind: "exchanges", server: 4, other: 2 },
      { kind: "requests", server: 2, request: "setData" },
      { kind: "leader-timeout", server: 2 },
      { kind: "ends-election", server: 1 },
      { kind: "follows", server: 1, other: 2 },
      { kind: "gets-all", server: 2, other: 1 },
      { kind: "follows", server: 4, other: 2 },
      { kind: "exchanges", server: 4, other: 2 },
      { kind: "exchanges", server: 1, other: 2 },
    ],
  };
  const spec = parseRunSpec(undefined, { cluster: "peers", mutant: "m34" });
  const { manifest, directory } = await replayed(spec, episode);
  expect(manifest.episodes!.failures).toMatchObject([{ kind: "wrong-sync", saw: "NEWLEADER 2:0" }]);
  expect(readFileSync(join(directory, "messages.log"), "utf8").trim().split("\n").at(-1)).toContain(
    "NEWLEADER",
  );
});
