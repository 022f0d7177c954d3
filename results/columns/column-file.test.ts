import { expect, test } from "vitest";
import { HistoryBuilder, encodeEvent, encodeHeader } from "../../model/history/index.ts";
import { decodeColumns, encodeColumns } from "./column-file.ts";
import { HistoryIntake } from "./history-intake.ts";

const builder = new HistoryBuilder();
// This value looks like the place of an array.
builder.add({ process: "faults", type: "info", f: "kill", value: { type: "Int32Array", at: 0, length: 1 } });
builder.invoke(0, "getData", { path: "/größe" }).at(5).ok(0, null, { zxid: 7, server: "s1" });
builder.invoke(0, "setData", { path: "/a" }).invoke(1, "sync", null);
const intake = new HistoryIntake("history.jsonl");
intake.write(Buffer.from(`${encodeHeader()}${builder.events.map(encodeEvent).join("")}{"ind`));
intake.finish();
const { history } = intake;
const file = encodeColumns(history);

test("the file holds all that was read from a history", () => {
  expect(history).toMatchObject({
    operations: { completion: Int32Array.of(2, -1, -1) },
    torn: expect.stringContaining("torn"),
  });
  expect(decodeColumns(file.buffer, history.bytes)).toEqual(history);
});

test("a file that is cut off is ignored", () => {
  for (let bytes = 0; bytes <= file.length - 8; bytes++)
    expect(decodeColumns(file.buffer.slice(0, bytes), history.bytes)).toBeUndefined();
});

test("a file of another version, or of a history that has grown, is ignored", () => {
  const older = file.with('{"version":'.length, "2".charCodeAt(0));
  expect(decodeColumns(older.buffer, history.bytes)).toBeUndefined();
  expect(decodeColumns(file.buffer, history.bytes + 1)).toBeUndefined();
});
