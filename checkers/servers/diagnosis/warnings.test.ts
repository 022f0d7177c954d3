import * as fc from "fast-check";
import { expect, test } from "vitest";
import { s1 } from "../transaction-logs/testing/rows.ts";
import { inTwoLines } from "./summary.ts";
import { type Given, diagnosed, fails, role } from "./testing/diagnosed.ts";

const serves = "Peer state changed: following - broadcast";
const starts = "Starting quorum peer";
const refused = "WARN QuorumCnxManager\njava.net.ConnectException: Connection refused";
const reset = "WARN Follower\njava.net.SocketException: Connection reset";
const logOf = (...lines: readonly string[]): Given => ({ log: Object.fromEntries(lines.entries()) });
const repeated = (count: number, ...lines: readonly string[]): readonly string[] =>
  Array.from({ length: count }, () => lines).flat();

test("warnings are grouped across servers, by template and root exception", async () => {
  const failure = (number: number, root: string): string =>
    `WARN Session 0x${number} failed\njava.io.IOException: outer\nCaused by: java.lang.Error: ${root}`;
  const { warnings } = await diagnosed([
    { log: { 1: failure(1, "rare"), 2: failure(2, "at /a") } },
    { log: { 5: failure(3, "at /b") } },
  ]);
  expect(warnings).toMatchObject([
    { servers: ["s1", "s2"], quote: expect.stringContaining("at /b"), count: 2, firstMs: 2000, lastMs: 5000 },
    { servers: ["s1"], count: 1 },
  ]);
});

test.for<readonly [string, RegExp, ...Given[]]>([
  ["a rare warning before a usual one", /Odd/, logOf("LOOKING", refused, refused, "WARN Leader: Odd")],
  [
    "not one that it has overcome",
    /refused/,
    { log: { 1: "WARN Leader: Odd", 2: serves, 99: "LOOKING", 100: refused } },
  ],
  ["not one of an earlier start", /refused/, logOf("WARN Leader: Odd", starts, "LOOKING", refused)],
  [
    "not one that every start logs",
    /^(?!.*DIGEST)/,
    logOf(starts, "WARN Using DIGEST-MD5 for quorum authorization", "LOOKING"),
  ],
  ["not one about clients", /refused/, logOf("LOOKING", refused, "WARN Odd")],
  [
    "what the other end logs",
    /s2 logs: Leader: Odd/,
    logOf("LOOKING", reset),
    logOf(serves, "WARN Leader: Odd"),
  ],
  [
    "the latest line of a group",
    /peer 3/,
    logOf("LOOKING", "WARN Leader: Odd peer 2", "WARN Leader: Odd peer 3"),
  ],
  [
    "what keeps an outage going, and not what began it",
    /refused/,
    logOf(serves, "WARN Follower\njava.net.SocketTimeoutException: Read timed out", "LOOKING", refused),
  ],
  [
    "nothing of a DEBUG entry",
    /nothing wrong/,
    logOf(serves, "DEBUG Digests are not matching\njava.lang.Error: Odd"),
  ],
  [
    "an uncaught exception below a DEBUG entry",
    /Odd/,
    logOf(serves, 'DEBUG x\nException in thread "main" java.lang.Error: Odd'),
  ],
  ["what precedes an exit", /Odd/, logOf("WARN Odd", "WARN Exiting JVM with code 1")],
  [
    "what precedes an outage",
    /^s1 serves\. s1 stopped serving once[^;]*Odd/,
    { log: { 1: serves, 2: "WARN x", 3: "WARN x", 50: "WARN Odd", 51: "LOOKING", 52: serves } },
  ],
  ["more outages than restarts", /3 times.*reset/, logOf(serves, ...repeated(3, reset, "LOOKING", serves))],
  [
    "nothing if restarts explain them",
    /nothing wrong/,
    logOf(serves, ...repeated(3, reset, "LOOKING", serves)),
    logOf(...repeated(3, starts, serves)),
  ],
  [
    "an error after a flood",
    /Odd/,
    logOf(
      serves,
      ...Array.from({ length: 250 }, (_, at) => `WARN x${"x".repeat(at)}`),
      "WARN Odd",
      "WARN Odd",
    ),
  ],
])("the summary has %s", async ([, expected, ...servers]) => {
  expect((await diagnosed(servers)).summary).toMatch(expected);
});

test.each([
  [logOf("LOOKING", "WARN Odd"), role("none")],
  [logOf(serves, "WARN Odd"), role("follower")],
  [fails("Odd"), role("none")],
])("a status, a disk, another server or an unread file never hides the reason (%#)", async (log, status) => {
  for (const more of [{}, status, { disk: s1([11]) }])
    for (const others of [[], [role("none")], [logOf("LOOKING", refused)]]) {
      const { summary } = await diagnosed([...others, { ...log, ...more }], {
        unread: ["a.log was not read"],
      });
      if (others.length === 0 || status.status?.role === "none") expect(summary).toContain("Odd");
    }
});

test("it is unknown whether a server starts that has failed with a sound disk", async () => {
  expect((await diagnosed([{ ...fails("Odd"), disk: s1([11]) }])).overview[0]?.starts).toBe("unknown");
});

test("any text is cut to two lines", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 130 })), (lengths) => {
      const text = lengths.map((length) => "x".repeat(length)).join(" ");
      expect(inTwoLines(text)).toMatch(/^.{0,100}( .{1,100})?$/);
    }),
  );
});
