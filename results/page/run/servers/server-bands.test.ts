import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../../model/history/index.ts";
import { messagesIn } from "./messages.ts";
import { serverBand, withLeaders, withPausesApart } from "./server-bands.ts";

test("a real follower's leader and epoch are those of the LEADERINFO that it received in that term", () => {
  const record = [
    "5.000 pass 3>1 2888 3.3 1 LEADERINFO 100000000",
    "25.000 pass 3>2 2888 3.4 1 LEADERINFO 100000000",
    "35.000 pass 2>1 2888 2.1 1 LEADERINFO a00000000",
  ];
  const messages = messagesIn(`${record.join("\n")}\n`, (timeMs) => timeMs - 10);
  const spans = [0, 10, 20].map((from) => ({ from, to: from + 10, label: "", state: "follows", colour: "" }));
  const [band] = withLeaders([{ label: "s1", spans, moments: [] }], messages);
  expect(band!.spans.map(({ label }) => label)).toEqual(["follows s3, epoch 1", "", "follows s2, epoch 10"]);
});

test("a pause interrupts the roles that it covers", () => {
  const part = (state: string, from: number, to: number) => ({ label: "", state, from, to, colour: "" });
  const pause = part("paused", 3, 5);
  const spans = [part("follows", 0, 1), part("leads", 1, 9), pause];
  expect(withPausesApart({ label: "s1", spans, moments: [] }).spans).toEqual([
    part("follows", 0, 1),
    part("leads", 1, 3),
    part("leads", 5, 9),
    pause,
  ]);
});

interface Circumstances {
  /** Faults on s1: the kind, and its start and end in seconds. */
  readonly faults?: readonly (readonly [kind: string, from: number, to: number])[];
  readonly foundDown?: readonly number[];
  readonly responses?: readonly number[];
  readonly kind?: "embedded" | "zookeeper";
}

/** The lane of s1 in a run of 50 s, as "from-to label". Each line of its log is "seconds message". */
async function laneOf(
  lines: readonly string[],
  circumstances: Circumstances = {},
): Promise<readonly string[]> {
  const { faults = [], foundDown = [], responses = [], kind = "zookeeper" } = circumstances;
  const builder = new HistoryBuilder();
  for (const [id, [f, from, to]] of faults.entries()) {
    const event = { process: "faults", type: "info", f } as const;
    builder
      .at(from * 1e9)
      .add({ ...event, value: { id, action: "apply", fault: { kind: f, servers: ["s1"] } } });
    builder.at(to * 1e9).add({ ...event, value: { id, action: "undone" } });
  }
  const head =
    kind === "embedded" ? "$1.000000 " : "1970-01-01 00:00:$1,000 [myid:1] - INFO  [main:Peer@1] - ";
  const text = lines.map((line) => line.replace(/^(\d+) /, head)).join("\n");
  const band = await serverBand(
    { server: "s1", text, kind, zeroMs: 0 },
    builder.events,
    { originNs: 0, spanNs: 50e9 },
    {
      foundDownNs: foundDown.map((seconds) => seconds * 1e9),
      lastResponseBefore: (timeNs) =>
        Math.max(...responses.map((seconds) => seconds * 1e9).filter((at) => at < timeNs)),
    },
  );
  return withPausesApart(band!).spans.map(({ from, to, label }) => `${from / 1e9}-${to / 1e9} ${label}`);
}

const joins = ["00 Starting quorum peer", "00 LOOKING", "00 FOLLOWING"];
const joinsAgain = ["30 Starting quorum peer", "30 LOOKING", "30 FOLLOWING"];

test("a server with a quiet log is not down", async () => {
  expect(await laneOf(joins, { responses: [5] })).toEqual(["0-50 follows"]);
});

test("a server that exits is down from then on, even if a fault pauses it", async () => {
  const lane = await laneOf([...joins, "12 Exiting JVM with code 12"], { faults: [["pause", 20, 25]] });
  expect(lane).toEqual(["0-12 follows", "12-50 is down: it exited with an error"]);
  expect(await laneOf([...joins, "12 Exiting normally"])).toContain("12-50 is down: it exited");
});

test("a server that cannot start stays down", async () => {
  const lines = [...joins, "20 Starting quorum peer", "21 Unable to load database on disk"];
  expect(await laneOf(lines, { faults: [["kill", 10, 18]] })).toEqual([
    "0-10 follows",
    "10-20 is down",
    "20-21 looks for a leader",
    "21-50 is down: it could not start",
  ]);
});

test("a server that dies without a word is down from its last response or line on", async () => {
  const silent = "is down: no sign of life from here on";
  expect(await laneOf(joins, { foundDown: [45], responses: [3, 14] })).toEqual([
    "0-14 follows",
    `14-50 ${silent}`,
  ]);
  expect(await laneOf([...joins, "16 Snapshotting: 0x1", ...joinsAgain], { responses: [14, 40] })).toEqual([
    "0-16 follows",
    `16-30 ${silent}`,
    "30-50 follows",
  ]);
  const embedded = ["0 starts", "0 follows s2 in epoch 1", "30 starts"];
  expect(await laneOf(embedded, { kind: "embedded", responses: [9] })).toContain(`9-30 ${silent}`);
});

test("a role that a server logs while it is being killed does not outlast it", async () => {
  expect(await laneOf([...joins, "11 LOOKING", ...joinsAgain], { faults: [["kill", 10, 28]] })).toEqual([
    "0-11 follows",
    "11-30 is down",
    "30-50 follows",
  ]);
});
