import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../../model/history/index.ts";
import { historyOf } from "../testing/history-of.ts";
import { arrangeLanes } from "../timeline/lanes.ts";
import { TimeWindow } from "../timeline/time-window.ts";
import { perfettoTrace } from "./perfetto.ts";
import { seenOperations } from "./seen-operations.ts";
import { shivizLog } from "./shiviz.ts";

const builder = new HistoryBuilder();
builder.invoke(0, "setData", { path: "/a", data: "1" }).at(2000).ok(0, null, { server: "s1", zxid: 5 });
builder
  .at(5000)
  .invoke(1, "getData", { path: "/a" })
  .at(9000)
  .ok(1, { data: "1" }, { server: "s2", zxid: 5 });
builder.at(20_000).invoke(0, "getData", { path: "/b" });
const history = historyOf(builder.events);
const lanes = arrangeLanes(history, "process");

async function seen(from: number, to: number): ReturnType<typeof seenOperations> {
  const window = new TimeWindow(history.read.spanNs);
  Object.defineProperties(window, { from: { value: from }, to: { value: to } });
  return seenOperations(history, lanes, window);
}

test("a trace for Perfetto has a thread for each row, and times in µs", async () => {
  const bands = [
    { label: "faults", spans: [{ from: 1000, to: 3000, label: "kill", colour: "--kill" }], moments: [] },
  ];
  const trace = JSON.parse(perfettoTrace(await seen(0, 10_000), lanes.labels, bands).join("")) as {
    readonly traceEvents: readonly { readonly ph: string; readonly name: string }[];
  };
  const bars = trace.traceEvents.filter(({ ph }) => ph === "X");
  expect(bars).toHaveLength(3);
  expect(bars[1]).toMatchObject({
    name: "getData",
    pid: 1,
    tid: 2,
    ts: 5,
    dur: 4,
    args: { key: "/a", zxid: "0:5" },
  });
  expect(bars[2]).toMatchObject({ name: "kill", pid: 2, ts: 1, dur: 2 });
});

test("in a log for ShiViz, a read happens after the write that it shows, on another server", async () => {
  const lines = shivizLog(await seen(0, 10_000))
    .trimEnd()
    .split("\n");
  const clocks = lines.filter((_, at) => at % 2 === 0).map((line) => line.split(" ", 2) as [string, string]);
  expect(clocks.map(([host]) => host)).toEqual(["c0", "s1", "c0", "c1", "s2", "c1"]);
  expect(JSON.parse(clocks[4]![1])).toEqual({ c0: 1, s1: 1, c1: 1, s2: 1 });
  expect(JSON.parse(clocks[3]![1])).toEqual({ c1: 1 });
});
