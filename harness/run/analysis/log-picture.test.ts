import { expect, it } from "vitest";
import { type Event, HistoryBuilder, makeZxid, type ServerDisk } from "../../../model/index.ts";
import { pictureOfLogs, withRealNames } from "./log-picture.ts";

const acknowledged = (epoch: number, counter: number): readonly Event[] =>
  new HistoryBuilder().invoke(0, "setData", null).ok(0, null, { zxid: makeZxid(epoch, counter) }).events;

function logsOf(disks: readonly ServerDisk[], events: readonly Event[]): readonly (string | undefined)[] {
  return pictureOfLogs(disks, events).picture.map(({ rows }) =>
    rows?.[0]?.items.map(({ text, state }) => (state === "lost" ? `lost ${text}` : text)).join(", "),
  );
}

/** Disks with these logs. Epoch and counter of a zxid are one digit each. */
function three(...logs: readonly (readonly number[])[]): readonly ServerDisk[] {
  return logs.map((log, index) => {
    const zxids = log.map((digits) => makeZxid(Math.floor(digits / 10), digits % 10));
    const runs = zxids.map((zxid) => ({ from: zxid, to: zxid, sum: 0 }));
    const skimmed = [{ path: "log", firstZxid: zxids[0]!, runs, end: { kind: "clean", offset: 0 } as const }];
    return { name: `s${index + 1}`, skimmed, logs: [], snapshots: [] };
  });
}

const whole = [11, 12, 13, 21];
const withHole = [11, 12, 21];

it("draws logs that agree as one block", () => {
  expect(logsOf(three(whole, whole, whole), acknowledged(1, 3))).toEqual(Array(3).fill("1:1–2:1"));
});

it("marks an acknowledged write that a server has skipped", () => {
  const disks = three(whole, whole, withHole);
  expect(logsOf(disks, acknowledged(1, 3))[2]).toBe("1:1–1:2, lost 1:3, 2:1");
  expect(pictureOfLogs(disks, acknowledged(1, 3)).marked).toEqual(["1:3", "s3"]);
});

it("marks an acknowledged write that no server has", () => {
  expect(logsOf(three(withHole, withHole, withHole), acknowledged(1, 3))[0]).toBe("1:1–1:2, lost 1:3, 2:1");
});

it("shows and marks a violation that no client saw, even long before the end", () => {
  const long = [11, 12, 13, 21, 31, 41, 51, 61, 71];
  const disks = three(long, [11, 12, 13, 31, 51, 71], long.toSpliced(1, 1));
  const findings = [
    {
      kind: "hole-in-log",
      severity: "violation",
      blame: { all: ["s3"] },
      zxid: 0x1_0000_0002,
      events: [],
      summary: "",
    },
  ] as const;
  const verdicts = [{ name: "nothing-missing", verdict: "violated", detail: "", findings }] as const;
  const { picture, marked } = pictureOfLogs(disks, [], verdicts);
  expect(marked).toEqual(["1:2", "s3"]);
  expect(picture[0]?.rows?.[0]?.items[1]?.text).toBe("1:2");
});

it("marks a write that was only read", () => {
  const { events } = new HistoryBuilder()
    .invoke(0, "getData", null)
    .ok(0, { stat: { mzxid: makeZxid(1, 3) } });
  expect(pictureOfLogs(three(whole, whole, withHole), events).marked).toEqual(["1:3", "s3"]);
});

it("names the model's servers after the real ones that played them", () => {
  const value = { id: 0, action: "apply", plan: { step: "kill L" }, leader: "s3" };
  const builder = new HistoryBuilder();
  builder.add({ process: "faults", type: "info", f: "step", value });
  const model = {
    picture: [
      { name: "s1", facts: [], rows: [] },
      { name: "s2", facts: ["follows s1"], rows: [] },
      { name: "s3", facts: ["is down"], rows: [] },
    ],
    marked: ["s1", "1:2"],
    sentence: "s1 serves the write 1:2, but s3 serves without it",
    cast: { L: "s1", A: "s3", B: "s2" },
  };
  expect(withRealNames(model, ["s1", "s2", "s3"], builder.events)).toMatchObject({
    picture: [
      { name: "s1", facts: ["is down"] },
      { name: "s2", facts: ["follows s3"] },
      { name: "s3", facts: [] },
    ],
    marked: ["s3", "1:2"],
    sentence: "s3 serves the write 1:2, but s1 serves without it",
  });
});

it("calls nothing lost that was not acknowledged, or that a server has yet to get", () => {
  expect(pictureOfLogs(three(whole, whole, withHole), acknowledged(1, 2)).marked).toEqual([]);
  expect(pictureOfLogs(three(whole, whole, [11]), acknowledged(1, 3)).marked).toEqual([]);
});

it("calls nothing lost that a snapshot stands in for", () => {
  const zxid = makeZxid(1, 3);
  const snapshots = [{ path: "snapshot", zxid, newestZxid: zxid, invalid: undefined, sessions: 0, nodes: 0 }];
  const disks = three(whole, whole, withHole).map((disk) => ({ ...disk, snapshots }));
  expect(pictureOfLogs(disks, acknowledged(1, 3)).marked).toEqual([]);
});
