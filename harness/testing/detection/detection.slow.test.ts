import { beforeAll, expect, test } from "vitest";
import { HistoryDecoder } from "../../../model/history/index.ts";
import { encodeEvent, encodeHeader, fieldsOf } from "../../../model/index.ts";
import { applyChange } from "./corruption.ts";
import { type Corruption, drawCorruptions } from "./draw.ts";
import { exchangesIn } from "./exchanges.ts";
import { fieldKinds, resultFields } from "./field-sites.ts";
import { baselineOf, judgeCorruption } from "./measure.ts";
import { type StockRecording, readRecording, storedFolders } from "./recordings.ts";
import { tableOf } from "./table.ts";
import { evidenceNames } from "./views.ts";

let recordings: readonly StockRecording[];
let corruptions: readonly Corruption[];

beforeAll(async () => {
  recordings = await Promise.all(storedFolders().map(readRecording));
  corruptions = drawCorruptions(recordings, "1", 2400);
}, 120_000);

/** The kinds take turns, so the first corruptions have one of each. */
function oneOfEachKind(): readonly Corruption[] {
  return corruptions.slice(0, new Set(corruptions.map(({ kind }) => kind)).size);
}

test("every field that the servers sent has a corruption", () => {
  for (const { op, request, response } of recordings.flatMap(({ events }) => exchangesIn(events))) {
    const sent = Object.keys(fieldsOf(response.value)).filter((name) => !(name in request));
    expect(resultFields[op]).toEqual(expect.arrayContaining(sent));
  }
  expect(oneOfEachKind().map(({ kind }) => kind)).toEqual(expect.arrayContaining([...fieldKinds]));
});

test("a corruption changes something, and no request except for its condition", () => {
  for (const { kind, before, after, edits } of corruptions) {
    expect(after).not.toEqual(before);
    expect(edits.some(({ replaced }) => replaced.type === "invoke")).toBe(kind === "write: ignored version");
  }
});

test("a corrupted history is well formed", () => {
  for (const corruption of oneOfEachKind()) {
    const events = applyChange(corruption.recording.events, corruption);
    const bytes = Buffer.from(encodeHeader() + events.map(encodeEvent).join(""));
    expect(new HistoryDecoder({ file: corruption.kind }).write(bytes)).toHaveLength(events.length);
  }
});

test(
  "the recordings hold by every evidence, and each finds its share of a sample",
  { tags: "soak" },
  async () => {
    const found: string[] = [];
    for (const recording of recordings) {
      const baseline = await baselineOf(recording, evidenceNames);
      for (const { outcome, detail } of baseline.judgements.values()) expect(outcome, detail).toBe("holds");
      for (const corruption of oneOfEachKind().filter((each) => each.recording === recording)) {
        for (const [evidence, { outcome, detail }] of await judgeCorruption(corruption, baseline)) {
          expect(outcome, detail).not.toBe("error");
          if (outcome === "violated") found.push(evidence);
        }
      }
    }
    // Of 36. Raise these when the checkers improve.
    const foundMin = { logs: 35, whole: 35, capture: 34, server: 32, window: 32 };
    for (const evidence of evidenceNames)
      expect(found.filter((name) => name === evidence).length, evidence).toBeGreaterThanOrEqual(
        foundMin[evidence],
      );
  },
);

test("a share counts only violated verdicts, among the corruptions that the logs expose", () => {
  const outcomes = [
    ["violated", "violated"],
    ["violated", "unknown"],
    ["holds", "violated"],
  ] as const;
  const judged = outcomes.map(([logs, whole]) => ({
    ...corruptions[0]!,
    judgements: new Map([
      ["logs", { outcome: logs, detail: "" }],
      ["whole", { outcome: whole, detail: "" }],
    ] as const),
  }));
  expect(tableOf(judged, ["logs", "whole"], () => "row")).toMatch(/all +3 +2 +1\/2 +50.0% +1 +1$/);
});
