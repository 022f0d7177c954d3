import { expect, test } from "vitest";
import { type EventDraft, HistoryBuilder, type Json } from "../../../model/index.ts";
import { parseProgramStep } from "../../schedules/program-steps.ts";
import { wasDisturbed } from "./search-disturbance.ts";

const ofCopy = (f: string, value: Json): EventDraft => ({ process: "program-1", type: "info", f, value });
const granted = ofCopy("session", "0x1");
const expired: EventDraft = {
  process: "sessions",
  type: "info",
  f: "session-expired",
  value: null,
  session: "0x1",
};
const started = (type: EventDraft["type"]): EventDraft => ({
  process: "client-1",
  type,
  f: "start",
  value: null,
});

function disturbs(drafts: readonly EventDraft[], step: string, fromIndex = 0): boolean {
  const { events } = drafts.reduce((history, draft) => history.add(draft), new HistoryBuilder());
  return wasDisturbed(events, [parseProgramStep(step)!], { sessionMs: 3000, fromIndex });
}

test.each([
  ["reconnects", [granted, granted]],
  ["loses its session", [granted, expired]],
  ["exits without contact", [ofCopy("exited", { hasLostContact: true })]],
])("a copy that %s disturbs a trial, unless it had a fault", (_, drafts) => {
  expect(disturbs(drafts, "c1 joins")).toBe(true);
  expect(disturbs(drafts, "expire c0")).toBe(true);
  expect(disturbs(drafts, "expire c1")).toBe(false);
  expect(disturbs(drafts, "outage")).toBe(false);
  expect(disturbs(drafts, "c1 joins", drafts.length)).toBe(false);
});

test("a failed start and a long starvation disturb any trial", () => {
  expect(disturbs([started("invoke"), started("info")], "c1 dies")).toBe(true);
  expect(disturbs([started("invoke"), started("ok")], "c1 dies")).toBe(false);
  expect(disturbs([ofCopy("starved", 1000)], "expire c1")).toBe(true);
  expect(disturbs([ofCopy("starved", 999)], "expire c1")).toBe(false);
});

test("what a program does by itself is no disturbance", () => {
  expect(disturbs([granted, ofCopy("session", "0x2")], "c1 joins")).toBe(false);
  expect(disturbs([ofCopy("exited", { hasLostContact: false })], "c1 joins")).toBe(false);
});
