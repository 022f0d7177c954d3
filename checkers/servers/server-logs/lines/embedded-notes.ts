import { type Match, Table } from "./table.ts";

const rows = [
  ["starts", [/^starts\b/]],
  ["looks for a leader", [/^looks for a leader\b/]],
  ["leads", [/^leads in epoch (?<epoch>\d+)/]],
  ["follows", [/^follows \S+ in epoch (?<epoch>\d+)/]],
  ["DIFF", [/\bsynchronized by DIFF\b/]],
  ["TRUNC", [/\bsynchronized by TRUNC\b/]],
  ["SNAP", [/\bsynchronized by SNAP\b/]],
  ["observes", [/^observes\b/]],
] as const;

type Step = "starts" | "looks for a leader" | "leads" | "follows" | "DIFF" | "TRUNC" | "SNAP" | "observes";

const steps = /* @__PURE__ */ new Table<Step>(rows);

/** Parses a line of an embedded server. It may have two steps: "5.554000 observes s1, synchronized by SNAP". */
export function embeddedNoteIn(
  line: string,
): { readonly timeMs: number; readonly steps: readonly Match<Step>[] } | undefined {
  const [, seconds, note] = /^(\d+\.\d{6}) (.*)$/.exec(line) ?? [];
  return note === undefined ? undefined : { timeMs: Number(seconds) * 1000, steps: steps.matches(note) };
}
