import { execFileSync } from "node:child_process";
import { WriteStream } from "node:tty";
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import type { Verdict } from "../../../checkers/index.ts";
import { catchPrinted, forgetPrinted, stdout } from "../../testing/printed.ts";
import { briefVerdictLines } from "./brief-verdicts.ts";
import { coloured } from "./colour.ts";
import { commandLines, commandOf, columnsMax, type TerminalSummary, printSummary, wrap } from "./summary.ts";

catchPrinted();
afterEach(() => vi.unstubAllEnvs());

test("the verdict comes last, then the next command; --quiet prints only the verdict", () => {
  const summary: TerminalSummary = {
    brief: () => ["little"],
    full: () => ["much"],
    outcome: "unknown",
    about: "a run",
    next: ["next:   zabcheck"],
  };
  const told = [{}, { verbose: true }, { quiet: true }].map((verbosity) => {
    forgetPrinted();
    printSummary(summary, verbosity);
    return stdout;
  });
  const end = "\n\nunknown: a run\nnext:   zabcheck\n";
  expect(told).toEqual([`little${end}`, `much${end}`, "unknown: a run\n"]);
});

test("wrapped text fits the screen, and loses no word unless it says so", async () => {
  const words = fc.array(fc.stringMatching(/^[a-z]{1,40}$/), { minLength: 1, size: "large" });
  await fc.assert(
    fc.property(words, (all) => {
      const [whole, cut] = [
        wrap("holds     ", all.join(" ")),
        wrap("holds     ", all.join(" "), { linesMax: 2 }),
      ];
      expect(whole.join(" ").split(/ +/)).toEqual(["holds", ...all]);
      expect(cut.at(-1)!.endsWith("…")).toBe(whole.length > 2);
      for (const line of [...whole, ...cut]) expect(line.length).toBeLessThanOrEqual(columnsMax);
    }),
  );
});

test("data cannot steer the terminal, or begin a line", () => {
  expect(wrap("", "a\u001b[2Jb\nholds: all")).toEqual(["a?[2Jb holds: all"]);
});

test("a shell reads the same arguments from a command that is continued", () => {
  const words = [
    "run",
    "lock",
    "--program",
    "python it's --mine  too.py",
    "--yes",
    "--faults",
    "kill,".repeat(12),
    "--seed",
    "1",
  ];
  const lines = commandLines(commandOf(...words), "");
  expect(lines.length).toBeGreaterThan(1);
  const script = `zabcheck() { printf '%s\\n' "$@"; }\n${lines.join("\n")}`;
  expect(execFileSync("sh", ["-c", script], { encoding: "utf8" })).toBe(`${words.join("\n")}\n`);
});

const holding = Array.from({ length: 30 }, (_, at): Verdict => ({
  name: `promise-${at}`,
  verdict: "holds",
  detail: `${at} cases`,
}));
const open: readonly Verdict[] = [
  { name: "multi", verdict: "holds", vacuous: true, detail: "no case" },
  { name: "search", verdict: "unknown", detail: "the time ran out" },
];

test("few lines still say what was not tested, not decided, or checked only in part", () => {
  const partial: Verdict = {
    name: "responses",
    verdict: "holds",
    detail: "9 answers",
    counts: { "not checked": 2 },
  };
  expect(briefVerdictLines([...holding, partial, ...open])).toEqual([
    "holds     responses  9 answers",
    "holds     promise-0  0 cases",
    "holds     promise-1  1 cases",
    "holds     also: promise-2, promise-3, promise-4, promise-5, promise-6, promise-7 and 22 more",
    "skipped   not exercised: multi",
    "unknown   search  the time ran out",
  ]);
});

test("the summary ends with the earliest violation, and only names the others", () => {
  const broken = (name: string, time: number): Verdict => ({
    ...{ name, verdict: "violated", detail: "broken", meaning: "Nothing is lost." },
    violation: { summary: "1:2 is gone", events: [], time },
  });
  const verdicts = [broken("effect", 2e9), broken("cause", 1e9), ...holding, ...open];
  expect(briefVerdictLines(verdicts).slice(1)).toEqual([
    "skipped   not exercised: multi",
    "unknown   search  the time ran out",
    "VIOLATED  cause  1:2 is gone",
    "          expected: Nothing is lost.",
    "VIOLATED  also: effect",
  ]);
});

test("only a terminal gets colour, and not with NO_COLOR", () => {
  const terminal = Object.assign(Object.create(WriteStream.prototype) as WriteStream, { isTTY: true });
  for (const name of ["NO_COLOR", "FORCE_COLOR", "NODE_DISABLE_COLORS", "CI"]) vi.stubEnv(name, undefined);
  vi.stubEnv("TERM", "xterm-256color");
  const line = "holds     progress";
  expect(coloured(line, terminal)).toBe("\u001b[32mholds\u001b[39m     progress");
  expect(coloured(line, Object.create(terminal, { isTTY: { value: false } }) as WriteStream)).toBe(line);
  vi.stubEnv("NO_COLOR", "1");
  expect(coloured(line, terminal)).toBe(line);
});
