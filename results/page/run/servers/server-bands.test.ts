import { expect, test } from "vitest";
import { messagesIn } from "./messages.ts";
import { withLeaders, withPausesApart } from "./server-bands.ts";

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
