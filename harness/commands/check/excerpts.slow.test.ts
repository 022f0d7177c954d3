import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Command } from "commander";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import type { Verdict } from "../../../checkers/index.ts";
import { storedVerdict } from "../../../checkers/verdicts/verdict.ts";
import { type Event, InputError } from "../../../model/index.ts";
import { Random } from "../../../model/random.ts";
import { GivenOptions } from "../../io/terminal/given-options.ts";
import { checkFile } from "./check-file.ts";
import { soundHistory } from "./testing/sound-histories.ts";
import { soundTypes } from "./testing/sound-objects.ts";

let folder = "";
beforeAll(() => (folder = mkdtempSync(join(tmpdir(), "zabcheck-excerpts-"))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const seeds = sized(1, 10);
/** Up to this many operations count as picked by hand, to show something. */
const pickedMax = 5;

async function checked(events: readonly Event[], as: string, initial?: string): Promise<readonly Verdict[]> {
  const file = join(folder, "history.jsonl");
  writeFileSync(file, events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  const flags = {
    reading: {},
    as,
    given: new GivenOptions(new Command()),
    format: "auto",
    time: 10_000,
    window: 16,
    memory: 2 ** 28,
    results: folder,
  };
  return (await checkFile(file, initial === undefined ? flags : { ...flags, initial })).checks;
}

/** Without the completions whose invocations are missing. */
function tidied(events: readonly Event[]): readonly Event[] {
  const open = new Set<number | string>();
  return events.filter(({ type, process }) => {
    if (type === "invoke") open.add(process);
    return type === "invoke" || open.delete(process);
  });
}

/** A history without its end, without its beginning, and without both. */
function excerptsOf(events: readonly Event[], random: Random): { readonly [what: string]: readonly Event[] } {
  const from = random.between(1, events.length - 1);
  const until = random.between(from + 1, events.length);
  const middle = events.slice(from, until);
  const excerpts = {
    "without its end": events.slice(0, until),
    "without its beginning": events.slice(from),
    "without both": middle,
    "without both, tidied": tidied(middle),
  };
  const isLong = (excerpt: readonly Event[]): boolean =>
    new Set(excerpt.map(({ process }) => process)).size > 0 && excerpt.length > 2 * pickedMax;
  return Object.fromEntries(Object.entries(excerpts).filter(([, excerpt]) => isLong(excerpt)));
}

/** Gives some responses the value of another response of the same function. */
function corrupted(
  events: readonly Event[],
  picks: readonly (readonly [number, number])[],
): readonly Event[] {
  const responses = events.filter(({ type }) => type === "ok");
  const result = [...events];
  for (const [to, from] of responses.length === 0 ? [] : picks) {
    const target = responses[to % responses.length]!;
    const sources = responses.filter(({ f }) => f === target.f);
    result[target.index] = { ...target, value: sources[from % sources.length]!.value };
  }
  return result;
}

const wrongExcerpts = fc.record({
  history: fc.nat(),
  picks: fc.array(fc.tuple(fc.nat(), fc.nat()), { maxLength: 6 }),
  from: fc.nat(50),
  length: fc.integer({ min: 1, max: 70 }),
  hasInitial: fc.boolean(),
  // Each look at the clock takes this long, so the time runs out at any phase of a check or an explanation.
  tickMs: fc.constantFrom(20, 100, 300, 1000, 5000),
});

const cases = soundTypes.flatMap(({ what, as, initial, make }) =>
  as.map((name) => ({ what, name, initial, make })),
);
describe.each(cases)("the history of $what", ({ what, name, initial, make }) => {
  // In a short history, numbers may also be owners, and a client without a response may return to a barrier.
  const isUnclear = what === "locks by number" || what === "a barrier";
  const sound = isUnclear ? ["holds", "unknown"] : ["holds"];

  test(`gets a verdict or a refusal from --as ${name}, however it is corrupted and cut`, async () => {
    const property = fc.property(
      wrongExcerpts,
      async ({ history, picks, from, length, hasInitial, tickMs }) => {
        const events = corrupted(soundHistory(make(), 50, new Random(history)), picks);
        let nowMs = 0;
        using _clock = vi.spyOn(performance, "now").mockImplementation(() => (nowMs += tickMs));
        try {
          const verdicts = await checked(
            events.slice(from, from + length),
            name,
            hasInitial ? initial : undefined,
          );
          // This computes the explanations.
          JSON.stringify(verdicts.map(storedVerdict));
        } catch (error) {
          if (!(error instanceof InputError)) throw error;
        }
      },
    );
    await fc.assert(property, { numRuns: sized(3, 500) });
  });

  test(`is not blamed by --as ${name}, whatever is cut off`, async () => {
    for (let seed = 0; seed < seeds; seed++) {
      const random = new Random(seed).fork(what);
      const events = soundHistory(make(), random.between(6, 60), random);
      const whole = (await checked(events, name, initial)).filter(({ verdict }) => !sound.includes(verdict));
      expect({ seed, whole }).toEqual({ seed, whole: [] });
      for (const [part, excerpt] of Object.entries(excerptsOf(events, random))) {
        const violated = (await checked(excerpt, name, initial)).filter(
          ({ verdict }) => verdict === "violated",
        );
        expect({ seed, part, violated }).toMatchObject({ violated: [] });
      }
    }
  });
});
