import { expect, test } from "vitest";
import { type MessageEvent, makeZxid } from "../../model/index.ts";
import { timelineOf } from "./excerpt.ts";
import { rangesOf } from "./final-disk.ts";

const letters = new Map([
  ["s3", "L"],
  ["s1", "A"],
]);
const sent = (timeMs: number, type: NonNullable<MessageEvent["type"]>, zxid: string): MessageEvent => ({
  ...{ timeMs, type, zxid, action: "pass", from: 3, to: 1, port: 2888, link: "3.1" },
});

test("a log reads as ranges, which show its holes", () => {
  const zxids = [makeZxid(1, 1), makeZxid(1, 2), makeZxid(1, 4), makeZxid(2, 1), makeZxid(2, 2)];
  expect(rangesOf(zxids)).toBe("1:1 to 1:2, 1:4, 2:1 to 2:2");
});

test("a timeline has the steps between the messages, and no pings", () => {
  const messages: MessageEvent[] = [
    sent(1000, "TRUNC", "100000007"),
    sent(1002, "NEWLEADER", "100000000"),
    { ...sent(3000, "UPTODATE", "ffffffffffffffff"), action: "hold" },
  ];
  expect(timelineOf([{ timeMs: 2000, text: "kill B" }], messages, letters)).toEqual([
    { seconds: 1, link: "L → A", text: "TRUNC 1:7, NEWLEADER 1:0" },
    { seconds: 2, text: "kill B" },
    { seconds: 3, link: "L → A", text: "UPTODATE (held)" },
  ]);
});

test("a timeline says how much of a long broadcast it leaves out", () => {
  const late = { ...sent(1500, "PROPOSAL", "100000008"), position: 7 };
  const commits = Array.from({ length: 200 }, (_, i) => sent(2000 + i, "COMMIT", "100000009"));
  expect(
    timelineOf([], [{ ...late, timeMs: 1000, action: "hold" }, late, ...commits], letters).map(
      ({ text }) => text,
    ),
  ).toEqual(["PROPOSAL 1:8 (held), PROPOSAL 1:8", "(left out: 200 messages of the broadcast)"]);
});
