import { expect, test } from "vitest";
import { assertWellFormed } from "./testing/scripts/test-rules.ts";
import { checkWatchLeaks, leakedSessions } from "./watch-leaks.ts";

/** From a server of 3.5.3 with Netty (ZOOKEEPER-3131). A session without paths has no watches left. */
const wchc = `0xcb0004e10a680004
0xcb0004e10a680003
\t/zabcheck/api/leases/8.9
0xc90004e10a520005
\t/zabcheck/api/leases/5.0
`;
const asking = " /10.0.0.1:42558[0](queued=0,recved=1,sent=0)\n";
const connection = (session: string): string =>
  ` /10.0.0.1:42560[1](queued=0,recved=9,sent=9,sid=${session},lop=PING,est=1798347782000,to=2000)\n`;

test("finds the watches of sessions that have no connection", () => {
  const lists = ["s2", "s3"].map((server) => ({ server, cons: connection("0xcb0004e10a680003"), wchc }));
  expect(leakedSessions({ server: "s3", cons: asking, wchc })).toEqual([
    "0xcb0004e10a680003",
    "0xc90004e10a520005",
  ]);
  expect(checkWatchLeaks(lists)).toMatchObject({
    name: "watch-leaks",
    verdict: "violated",
    violation: { events: [] },
    findings: lists.map(({ server }) => ({ kind: "leaked-watches", blame: { all: [server] } })),
  });
});

test("accepts the watches of open connections", () => {
  const cons = asking + connection("0xcb0004e10a680003") + connection("0xc90004e10a520005");
  expect(checkWatchLeaks([{ server: "s3", cons, wchc }]).verdict).toBe("holds");
});

test("counts the servers that it skipped, and is vacuous without any", () => {
  expect(checkWatchLeaks([{ server: "s3", cons: asking, wchc: "" }], ["s1", "s2"])).toMatchObject({
    verdict: "holds",
    coverage: { examined: 1, skipped: 2 },
    counts: { "not checked": 2 },
  });
  expect(checkWatchLeaks([], ["s1"])).toMatchObject({ verdict: "holds", vacuous: true });
});

test.each(["", wchc])("the verdict is well formed", (watches) => {
  const verdict = checkWatchLeaks([{ server: "s3", cons: asking, wchc: watches }]);
  assertWellFormed(verdict);
  expect(verdict.counts).toBeUndefined();
});
