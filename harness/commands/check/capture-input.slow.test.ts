import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, onTestFinished, test } from "vitest";
import {
  clientCapture,
  connectionOf,
  packetsOf,
  pcapOf,
  recorded,
  resegmented,
  withOuterLegs,
} from "../../../clusters/capture/testing/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { main } from "../../main.ts";
import { catchPrinted, forgetPrinted, stdout } from "../../testing/printed.ts";
import type { FileOutcome } from "./file-outcome.ts";
import { serversIn } from "./testing/capture-views.ts";

catchPrinted();
const scratch = mkdtempSync(join(tmpdir(), "zabcheck-input-"));
afterAll(() => rmSync(scratch, { recursive: true }));

async function check(captures: readonly Buffer[], ...words: readonly string[]): Promise<FileOutcome> {
  const files = captures.map((_, at) => join(scratch, `${at}.pcap`));
  for (const [at, file] of files.entries()) writeFileSync(file, captures[at]!);
  forgetPrinted();
  await main(["check", ...files, "--json", ...words]);
  return JSON.parse(stdout).files[0];
}

const named = ({ checks }: FileOutcome, name: string) => checks.find((each) => each.name === name)!;
const payloadBytes = (capture: Buffer): number =>
  packetsOf(capture).reduce((sum, { segment }) => sum + segment.length, 0);
const countsOf = ({ operations, checks }: FileOutcome) => [
  operations,
  checks.map(({ name, verdict, counts }) => [
    name,
    verdict,
    name === "decoded" ? counts!["decoded"] : counts,
  ]),
];

test.each([
  ["c-client", "holds", 86],
  ["docker-proxy", "holds", 19],
  ["one-shot-clients", "holds", 6],
  ["two-ensembles", "unknown", 99],
])("%s: %s, and every byte is counted", async (name, verdict, operations) => {
  const { bytes } = clientCapture(name);
  const outcome = await check([bytes]);
  expect(outcome).toMatchObject({ verdict, operations });
  expect(named(outcome, "decoded").counts!["bytes"]).toBe(payloadBytes(bytes));
});

test("the C, Go and Rust clients are decoded, and only the seeded fault is found", async () => {
  const { checks } = await check([clientCapture("c-go-rust").bytes]);
  expect(checks.filter(({ verdict }) => verdict !== "holds")).toMatchObject([
    { name: "watches", verdict: "violated" },
  ]);
});

test("a setWatches may come before the reply to the handshake", async () => {
  const { bytes, folder } = clientCapture("early-setwatches");
  const outcome = await check([bytes], "--logs", folder);
  expect(outcome.verdict).toBe("holds");
  expect(named(outcome, "watches").coverage!.examined).toBeGreaterThan(0);
});

test.each([
  ["127.0.0.1:2181", "holds"],
  ["10.8.0.2:2185", "holds"],
  ["127.0.0.1:2181,10.8.0.2:2185", "violated"],
])("--servers %s: %s", async (servers, verdict) => {
  expect((await check([clientCapture("two-ensembles").bytes], "--servers", servers)).verdict).toBe(verdict);
});

const handshake = (epoch: string): string =>
  `0000002d00000000${epoch}0000000000001770000000000000000700000010${"00".repeat(17)}`;
const [ping, pong] = ["00000008fffffffe0000000b", `00000010fffffffe${"00".repeat(12)}`];

test.each([
  ["TLS", ["170303".repeat(20)], "decoded", "unknown", { encrypted: 60 }],
  ["another protocol", ["41".repeat(30)], "decoded", "unknown", { "not understood": 30 }],
  [
    "an unknown request",
    [ping, pong, "000000080000000100000063"],
    "decoded",
    "unknown",
    { "not understood": 12 },
  ],
  ["srvr", ["73727672", "41".repeat(96)], "decoded", "holds", { "in four-letter words": 100 }],
  ["a refused client", [handshake("00000000")], "handshakes", "holds", { unanswered: 1 }],
  ["a client from before a wipe", [handshake("00000009")], "handshakes", "unknown", { ahead: 1 }],
])("beside healthy traffic: %s", async (_, messages, name, verdict, counts) => {
  const packets = packetsOf(clientCapture("c-client").bytes);
  const payloads = messages.map((hex) => Buffer.from(hex, "hex"));
  const other = connectionOf("10.1.1.1:5000", serversIn(packets)[0]!, payloads, packets[0]!.timeUs);
  const outcome = await check([pcapOf([...other, ...resegmented(packets, () => 0)])]);
  expect(named(outcome, name)).toMatchObject({ verdict, counts });
  expect(outcome.verdict).toBe(verdict);
});

test.each(["c-client", "early-setwatches", "c-go-rust", "kafka"])(
  "%s: segment boundaries, rotation, empty files and a proxy's second leg change no verdict or count",
  async (name) => {
    const all = packetsOf((name === "kafka" ? recorded(name) : clientCapture(name)).bytes).slice(
      0,
      sized(1500, 20_000),
    );
    const changes = fc.record({
      // Without handshakes, only writes show a second leg.
      view: fc.oneof(fc.constant("proxy" as const), fc.nat(all.length >> 1)),
      cuts: fc.array(fc.nat(60), { minLength: 1 }),
      rotations: fc.array(fc.nat(100), { maxLength: 5 }),
      empty: fc.subarray([Buffer.alloc(0), pcapOf([])]),
    });
    await fc.assert(
      fc.property(changes, async ({ view, cuts, rotations, empty }) => {
        const plain = view === "proxy" ? all : all.slice(view);
        let at = 0;
        const seen = view === "proxy" ? withOuterLegs(all, serversIn(all)) : plain;
        const packets = resegmented(seen, (length) => cuts[at++ % cuts.length]! % length);
        const starts = [0, ...rotations.toSorted((a, b) => a - b)].map((percent) =>
          Math.floor((percent * packets.length) / 100),
        );
        const files = starts.map((start, i) => pcapOf(packets.slice(start, starts[i + 1])));
        const outcome = await check([...empty, ...files]);
        expect(countsOf(outcome)).toEqual(countsOf(await check([pcapOf(plain)])));
      }),
      { numRuns: sized(4, 30), endOnFailure: true },
    );
  },
);

test("a proxy's second leg causes no violation in a capture that begins late", async () => {
  const all = packetsOf(clientCapture("c-client").bytes);
  const late = withOuterLegs(all.slice(40), serversIn(all));
  expect((await check([pcapOf(resegmented(late, () => 0))])).verdict).toBe("holds");
});

test("a small window says what it forgot, and has a report", async () => {
  const report = join(scratch, "window.html");
  const outcome = await check([clientCapture("c-go-rust").bytes], "--window", "1000", "--report", report);
  // This window ends before the Stat that rules out a new ACL.
  expect((await check([clientCapture("c-go-rust").bytes], "--window", "780")).verdict).toBe("unknown");
  expect(outcome.verdict).toBe("violated");
  expect(outcome.warnings.join()).toMatch(/operations were forgotten/);
  expect(existsSync(report)).toBe(true);
});

test("the verdict's line names the span of a window only if something was forgotten", async () => {
  const file = join(scratch, "span.pcap");
  writeFileSync(file, clientCapture("c-client").bytes);
  const verdictLine = async (...words: readonly string[]): Promise<string> => {
    forgetPrinted();
    await main(["check", file, "--quiet", ...words]);
    return stdout;
  };
  expect(await verdictLine()).toBe(`holds: ${file}\n`);
  expect(await verdictLine("--window", "50")).toMatch(/ \(in windows of [\d.]+ s\)\n$/);
});

/** Checks a pipe that stays open. */
function watch(name: string, ...words: readonly string[]) {
  const child = spawn(process.execPath, ["dist/harness/cli.js", "check", "-", ...words]);
  onTestFinished(() => void child.kill("SIGKILL"));
  let text = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (text += chunk));
  child.stdin.write(clientCapture(name).bytes);
  return { child, printed: () => text, ended: once(child, "close") };
}

test("a violation on an open pipe is reported at once, and Ctrl-C gives a verdict, a history and a report", async () => {
  const [history, report] = [join(scratch, "live.jsonl"), join(scratch, "live.html")];
  const { child, printed, ended } = watch("c-go-rust", "--history", history, "--report", report);
  await expect.poll(printed, { timeout: 30_000 }).toMatch(/VIOLATED +watches/);
  child.kill("SIGINT");
  expect(await ended).toEqual([1, null]);
  expect(readFileSync(history, "utf8")).toContain("getData");
  expect(existsSync(report)).toBe(true);
});

test("--time ends an open pipe", async () => {
  const { printed, ended } = watch("c-client", "--time", "1s");
  expect(await ended).toEqual([0, null]);
  expect(printed()).toContain("86 operations");
});
