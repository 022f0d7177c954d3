import { expect, test } from "vitest";
import { toFinding } from "../guarantee-check.ts";
import { describeFinding, storedFinding } from "./describe.ts";

const sessions = Array.from({ length: 50 }, (_, at) => `0x${at}`);

test("a stored finding has short details, and the sentence of the whole ones", () => {
  const finding = toFinding({ kind: "leaked-watches", details: { server: "s1", sessions } });
  const stored = storedFinding(finding);
  expect(finding).not.toHaveProperty("summary");
  expect(stored.details).toEqual({ server: "s1", sessions: sessions.slice(0, 20) });
  expect(describeFinding(stored)).toBe("s1 keeps the watches of ended connections: session 0x0 and 49 more");
  expect(storedFinding(stored)).toEqual(stored);
});

test("a finding of an old manifest keeps its sentence", () => {
  const old = {
    kind: "herd",
    severity: "violation",
    blame: { all: [] },
    events: [],
    summary: "Old.",
  } as const;
  expect(storedFinding(old)).toStrictEqual(old);
});

test("a doubt follows the sentence", () => {
  const finding = toFinding({
    kind: "repeated-id",
    details: { id: "7" },
    doubt: { hindrance: "s1 was down" },
  });
  expect(describeFinding(finding)).toBe("7 was issued twice; s1 was down");
});

test("long data are cut", () => {
  const logged = { cause: "setData", zxid: 1 };
  const difference = { place: "data", expected: "", found: "x".repeat(1000) };
  const { summary, details } = storedFinding(
    toFinding({ kind: "wrong-transaction", details: { logged, difference } }),
  );
  expect(summary).toMatch(/"x{119}…/);
  expect(details).toMatchObject({ difference: { found: `${"x".repeat(300)}…` } });
});

test.each([
  [0, /have ended$/],
  [8, /n7 \(session 0x7\)$/],
  [50, /\), and 42 more$/],
])("a client that waits forever is reported with a few of %i znodes", (count, end) => {
  const znodes = sessions.slice(0, count).map((session, at) => ({ name: `n${at}`, session }));
  const details = { process: "client-1", f: "lead", waitedNs: 1e9, znodes };
  expect(describeFinding({ kind: "no-progress", details })).toMatch(end);
});

test("a closeSession that deletes the znode of another session is not said to answer", () => {
  const operation = { index: 9, f: "closeSession", path: "", server: "s1", zxid: 7 };
  const expected = { field: "ephemeralOwner", value: "0x2" };
  const details = { operation, path: "/a", expected, found: { ...expected, value: "0x1" }, given: [] };
  expect(describeFinding(toFinding({ kind: "wrong-write-result", details }))).toBe(
    "closeSession (event 9) deleted /a, which has ephemeralOwner 0x2",
  );
});
