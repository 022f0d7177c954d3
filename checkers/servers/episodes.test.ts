import { expect, test } from "vitest";
import { setups } from "../../model/peers/index.ts";
import { checkEvidence, historyInMemory } from "../evidence/index.ts";
import { incidentsOf } from "../index.ts";
import { type EpisodeFailure, type EpisodesRecord, checkEpisodes } from "./episodes.ts";

const move = { kind: "crashes", server: 2 } as const;
const episode = { setup: setups[0]!, moves: [move] };
const failure: EpisodeFailure = { kind: "exits", saw: "an exception", allowed: "a vote", episode, count: 1 };
const known: EpisodeFailure = { ...failure, kind: "files-keep-too-much", causes: ["truncation"] };
const situations = { met: 90, of: 100, unmet: [], hasEachKind: true };

test.each<readonly [string, Partial<EpisodesRecord>, string, readonly string[]]>([
  ["no failure", {}, "holds", []],
  [
    "a difference from the baseline",
    { differences: [{ ...failure, kind: "differs-from-baseline" }] },
    "holds",
    [],
  ],
  ["a failure", { failures: [failure] }, "violated", ["violated"]],
  ["a known defect", { failures: [known] }, "violated", ["known-defect"]],
  [
    "a failure beside a known defect",
    { failures: [failure, known] },
    "violated",
    ["violated", "known-defect"],
  ],
  ["a failure that did not repeat", { failures: [{ ...failure, isUnrepeated: true }] }, "unknown", []],
  ["a step that was not taken", { skipped: [{ number: 2, move }] }, "unknown", []],
  ["snapshots ahead of their logs", { snapshotsAhead: 3 }, "holds", []],
  ["a rule that does not fit", { unsupported: "the rule 'stop' does not fit" }, "unknown", []],
  ["a failure before that rule", { unsupported: "a rule", failures: [failure] }, "violated", ["violated"]],
  [
    "a kind of synchronization that was not met",
    { situations: { ...situations, hasEachKind: false } },
    "unknown",
    [],
  ],
])("episodes with %s", async (_, change, expected, incidents) => {
  const counts = { episodes: 10, synchronizations: 50, playedMs: 1000 };
  const { outcome, verdicts } = await checkEvidence({
    history: historyInMemory([]),
    episodes: { episode, ...counts, situations, failures: [], differences: [], ...change },
    purposes: [{ checks: ["answers-peers"] }],
  });
  expect([outcome, incidentsOf(verdicts).map(({ verdict }) => verdict)]).toEqual([expected, incidents]);
});

test("the verdict names the kinds of synchronization that were not met", () => {
  const lacking = ["follows; SNAP", "observes; TRUNC"];
  const { vacuous, detail } = checkEpisodes({
    episode,
    episodes: 10,
    synchronizations: 50,
    playedMs: 1000,
    situations: { ...situations, hasEachKind: false, lacking },
    failures: [],
    differences: [],
  });
  expect([vacuous, lacking.filter((kind) => detail.includes(kind))]).toEqual([true, lacking]);
});
