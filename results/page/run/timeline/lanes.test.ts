import * as fc from "fast-check";
import { expect, test } from "vitest";
import { HistoryBuilder } from "../../../../model/history/index.ts";
import { historyOf } from "../testing/history-of.ts";
import { groupings } from "./groups.ts";
import { arrangeLanes, firstEndingFrom, operationAt, positionOf } from "./lanes.ts";

test("a process that replaces another one gets its row, and what clients do above znodes comes first", () => {
  const builder = new HistoryBuilder().invoke("client-3", "acquire-write", "lock-0");
  builder.invoke(0, "getData").invoke(1, "getData").info(0).invoke(5, "getData").ok(5).ok(1);
  builder.invoke(10, "getData").ok(10).ok("client-3");
  const lanes = arrangeLanes(historyOf(builder.events), "process");
  expect(lanes.labels).toEqual(["c3", "processes 0, 5, 10", "process 1"]);
  expect([...lanes.laneOf]).toEqual([0, 1, 2, 1, 1]);
  // The sentence of a proof names the process, so its lane does.
  const { labels } = arrangeLanes(historyOf(builder.events), "process", {}, undefined, [3]);
  expect(labels).toEqual(["c3", "processes 0, 10", "process 1", "process 5"]);
});

test("in a run, a process gets the row of its own client, whichever row is free", () => {
  const builder = new HistoryBuilder().invoke(2, "create").ok(2);
  builder.invoke(0, "getData").invoke(1, "getData").info(0).info(1).invoke(4, "getData").ok(4);
  const { labels, laneOf } = arrangeLanes(historyOf(builder.events), "process", {}, ["c0", "c1"]);
  expect([...laneOf].map((lane) => labels[lane])).toEqual(["harness", "c0", "c1", "c1"]);
});

test("in a capture, an operation gets the row of its session, whichever process number it has", () => {
  const builder = new HistoryBuilder();
  builder.invoke(0, "getData").ok(0, null, { session: "0x100000abcde0001" });
  builder.invoke(0, "getData").ok(0, null, { session: "0x2" });
  builder.invoke(1, "getData").ok(1, null, { session: "0x100000abcde0001" });
  const { labels, laneOf } = arrangeLanes(historyOf(builder.events), "process");
  expect(labels).toEqual(["0x100…0001", "0x2"]);
  expect([...laneOf]).toEqual([0, 1, 0]);
});

test("rows by znode stack concurrent operations", () => {
  const builder = new HistoryBuilder();
  const get = (process: number, path: string): unknown => builder.invoke(process, "getData", { path });
  get(0, "/b10");
  get(1, "/b9");
  get(2, "/b10");
  builder.ok(0).ok(1).ok(2).invoke(3, "sync").ok(3);
  const lanes = arrangeLanes(historyOf(builder.events), "key");
  expect(lanes.labels).toEqual(["/b9", "/b10", "", "no znode"]);
  expect([...lanes.laneOf]).toEqual([1, 0, 2, 3]);
});

test("filters leave out operations, and rows without any", () => {
  const builder = new HistoryBuilder();
  builder.invoke(0, "getData", { path: "/a" }).invoke(1, "getData", { path: "/a" });
  builder.ok(0, null, { server: "s1" }).fail(1, null, { server: "s2" });
  const history = historyOf(builder.events);
  expect(arrangeLanes(history, "process", { outcome: "fail" }).labels).toEqual(["process 1"]);
  expect(arrangeLanes(history, "server", { process: "0", key: "/a" }).labels).toEqual(["s1"]);
  expect(arrangeLanes(history, "process", { key: "/none" }).labels).toEqual([]);
});

test("short operations in an overfull row do not hide a long one", () => {
  const builder = new HistoryBuilder();
  const path = { path: "/a" };
  for (let process = 0; process < 24; process++) builder.invoke(process, "getData", path);
  for (const time of [100, 200, 300]) {
    builder.at(time).invoke(24, "getData", path);
    builder.at(time + 10).ok(24);
  }
  builder.at(1000);
  for (let process = 0; process < 24; process++) builder.ok(process);
  const lanes = arrangeLanes(historyOf(builder.events), "key");
  expect([...lanes.laneOf.slice(23)]).toEqual([23, 23, 23, 23]);
  expect(firstEndingFrom(lanes, 23, 500)).toBe(positionOf(lanes, 23));
  expect(operationAt(lanes, 23, 500, 0)).toBe(23);
  expect(operationAt(lanes, 23, 205, 0)).toBe(25);
});

const steps = fc.array(
  fc.record({ process: fc.nat(6), path: fc.constantFrom("/a", "/b"), isInfo: fc.boolean() }),
  {
    maxLength: 60,
  },
);

test("no operation covers another one in its row, and each is found where it is drawn", async () => {
  await fc.assert(
    fc.property(steps, fc.constantFrom(...groupings), (drawn, grouping) => {
      const builder = new HistoryBuilder();
      const open = new Set<number>();
      const paths: string[] = [];
      drawn.forEach(({ process, path, isInfo }, at) => {
        builder.at(at * 10);
        if (!open.delete(process)) {
          open.add(process);
          paths.push(path);
          builder.invoke(process, "getData", { path });
        } else if (isInfo) builder.info(process);
        else builder.ok(process);
      });
      const lanes = arrangeLanes(historyOf(builder.events), grouping);
      for (let lane = 0; lane < lanes.labels.length; lane++) {
        for (let at = lanes.begins[lane]! + 1; at < lanes.begins[lane + 1]!; at++) {
          expect(lanes.start[at]!).toBeGreaterThanOrEqual(lanes.end[at - 1]!);
        }
      }
      lanes.laneOf.forEach((lane, operation) => {
        const at = positionOf(lanes, operation);
        expect(lanes.operations[at]).toBe(operation);
        // An overflow row, which holds only operations that overlap the row above, has no name.
        const label = lanes.labels.slice(0, lane + 1).findLast((each) => each !== "");
        if (grouping === "key") expect(label).toBe(paths[operation]);
        const [start, end] = [lanes.start[at]!, lanes.end[at]!];
        if (end > start) expect(operationAt(lanes, lane, (start + end) / 2, 0)).toBe(operation);
      });
    }),
  );
});

test("among many rows, those of a proof come first, and every group keeps a label", () => {
  const builder = new HistoryBuilder();
  // The rows 0 to 8 are on /0 to /8, and row 9 is the second one on /7.
  for (let process = 0; process < 10; process++)
    builder.invoke(process, "getData", { path: `/${process === 9 ? 7 : process}` });
  const history = historyOf(builder.at(1e9).ok(0).events);
  const { labels, laneOf, raisedCount } = arrangeLanes(history, "key", {}, undefined, [9, 3]);
  expect(labels).toEqual(["/3", "/7", "/0", "/1", "/2", "/4", "/5", "/6", "/7", "/8"]);
  expect([raisedCount, laneOf[3], laneOf[9], laneOf[7]]).toEqual([2, 0, 1, 8]);
  expect(arrangeLanes(history, "key", { key: "/7" }, undefined, [9, 3]).labels).toEqual(["/7", ""]);
});
