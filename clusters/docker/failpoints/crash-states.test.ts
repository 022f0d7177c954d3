import { expect, test } from "vitest";
import { afterPurge } from "./crash-states.ts";

const file = (name: string, text = "x") => [name, Buffer.from(text)] as const;
const old = ["snapshot.0", "log.1", "log.8", "currentEpoch"];

test.each([
  ["ten newer snapshots replace the old files", "x", ["log.8", "currentEpoch"]],
  ["but not if a power cut has emptied them", "", old],
])("%s", (_, text, kept) => {
  const newer = Array.from({ length: 10 }, (_, i) => file(`snapshot.1${i}`, text));
  expect(afterPurge([...old.map((name) => file(name)), ...newer])).toEqual([
    ...kept.map((name) => file(name)),
    ...newer,
  ]);
});
