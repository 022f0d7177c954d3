import { expect, test } from "vitest";
import { checkWatchLeaks } from "./watch-leaks.ts";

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
  const verdict = checkWatchLeaks([{ server: "s3", cons: asking, wchc }]);
  expect([verdict.verdict, verdict.detail]).toEqual([
    "violated",
    "s3 keeps the watches of ended connections: session 0xcb0004e10a680003 and 1 more",
  ]);
});

test("accepts the watches of open connections", () => {
  const cons = asking + connection("0xcb0004e10a680003") + connection("0xc90004e10a520005");
  expect(checkWatchLeaks([{ server: "s3", cons, wchc }]).verdict).toBe("holds");
});

test("says which servers it skipped, and is vacuous without any", () => {
  expect(checkWatchLeaks([{ server: "s3", cons: asking, wchc: "" }], ["s1", "s2"])).toMatchObject({
    detail: expect.stringContaining("Not judged: s1, s2."),
    counts: { "not judged": 2 },
  });
  expect(checkWatchLeaks([], ["s1"]).vacuous).toBe(true);
});
