import { expect, test } from "vitest";
import { EventTable } from "./event-table.ts";
import { type Event, eventTypes } from "./events.ts";

/** More than two blocks, of which only the second has an event with evidence. */
const events = Array.from({ length: 9000 }, (_, at): Event => ({
  index: 2 ** 40 + at,
  time: 2 ** 52 + at,
  process: at % 5 === 0 ? String(at % 7) : at % 7,
  type: eventTypes[at % 4]!,
  f: `f${at % 300}`,
  value: at % 2 === 0 ? [at] : null,
  ...(at === 5000 && { zxid: 7 }),
}));

function added(): EventTable {
  const table = new EventTable();
  for (const [position, event] of events.entries()) table.add(event, position + 1);
  return table;
}

test("a table returns the events that were added, and keeps only those with evidence as objects", () => {
  const table = added();
  expect(JSON.stringify(table.select())).toBe(JSON.stringify(events));
  expect(table.select((position) => table.mayHaveEvidenceAt(position))).toEqual([events[5000]]);
});

test.each([0, 1, 4096, 9000])("a table of %i objects returns the very objects", (length) => {
  const table = EventTable.of(events.slice(0, length));
  expect(table.count((position) => table.at(position) === events[position])).toBe(length);
});

test.each([4999, 5000])("event %i gets its new index and time, and its line only on demand", (position) => {
  const table = added();
  table.setIndex(position, 1);
  table.setTime(position, 2);
  expect(table.withLines().at(position)).toEqual({
    ...events[position],
    index: 1,
    time: 2,
    line: position + 1,
  });
  expect(table.at(position)).toEqual({ ...events[position], index: 1, time: 2 });
});

test.each([0, 100, 4096, 5000, 9000])("indexes that leave their positions at event %i are found", (gapAt) => {
  const indexes = events.map((_, position) => (position < gapAt ? position : position + 3));
  const table = EventTable.inFile((offset, index) => ({ ...events[offset - 2 ** 33]!, index }));
  for (const [position, event] of events.entries())
    table.addWithoutValue({ ...event, index: indexes[position]! }, 2 ** 33 + position);

  expect(indexes.map((index) => table.positionOf(index))).toEqual([...indexes.keys()]);
  expect([table.positionOf(gapAt), table.positionOf(10_000)]).toEqual([gapAt, 9000]);
  expect(table.select()).toEqual(events.map((event, position) => ({ ...event, index: indexes[position] })));
});
