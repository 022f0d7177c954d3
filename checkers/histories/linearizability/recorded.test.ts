import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { casRegister, keyValue, mutex, type Event } from "../../../model/index.ts";
import { readHistory } from "../readers/index.ts";
import { linearizable } from "./linearizable.ts";

/*
 * The folder has files of other projects. From Porcupine's test data: `porcupine-etcd/etcd_000.log` to
 * `etcd_059.log`, and `porcupine-kv/*.txt`. From Knossos's data: `knossos/cas-register` and `knossos/mutex`.
 */
const folder = process.env["ZABCHECK_HISTORIES"] ?? "none";
const why = "set ZABCHECK_HISTORIES to the folder of recorded histories with known verdicts";
const inFolder = (...parts: readonly string[]): string => join(folder, ...parts);

function filesIn(...parts: readonly string[]): readonly string[] {
  const files = readdirSync(inFolder(...parts));
  expect(files).not.toEqual([]);
  return files;
}

/** Knossos treats a read that returned nil as one with an unknown answer. */
function knownReads(events: readonly Event[]): readonly Event[] {
  return events.map((event) =>
    event.type === "ok" && event.f === "read" && event.value === null ? { ...event, type: "fail" } : event,
  );
}

describe.skipIf(!existsSync(folder))(`recorded histories (${why})`, () => {
  const linearizableLogs = new Set([2, 5, 7, 18, 25, 31, 38, 45, 48, 49, 51, 53, 56]);

  test("etcd's logs have the verdicts that Porcupine gives them", async () => {
    for (const file of filesIn("porcupine-etcd")) {
      const expected = linearizableLogs.has(Number(file.slice(5, 8))) ? "holds" : "violated";
      expect(
        linearizable((await readHistory(inFolder("porcupine-etcd", file))).events, casRegister()).verdict,
        file,
      ).toBe(expected);
    }
  });

  test("Knossos's registers have the verdicts of their folders", async () => {
    for (const [kind, expected] of [
      ["good", "holds"],
      ["bad", "violated"],
    ] as const) {
      for (const file of filesIn("knossos", "cas-register", kind)) {
        const { events } = await readHistory(inFolder("knossos", "cas-register", kind, file));
        expect(linearizable(knownReads(events), casRegister(0)).verdict, file).toBe(expected);
      }
    }
  });

  test.each([
    ["cas-failure", 491],
    ["bad-analysis", 14],
    ["rethink-fail-minimal", 4],
    ["immediate-failure", 3],
  ])("the first impossible operation of %s is event %i", async (name, index) => {
    const { events } = await readHistory(inFolder("knossos", "cas-register", "bad", `${name}.edn`));
    const { objects, violation } = linearizable(knownReads(events), casRegister(0));
    expect(violation?.earliest?.index).toBe(index);
    expect(objects[0]?.explanation).toMatchObject({
      isEarliest: true,
      isMinimal: true,
      confirmed: "impossible",
    });
  });

  test("Knossos's mutex is violated", async () => {
    const { events } = await readHistory(inFolder("knossos", "mutex", "bad", "etcd.edn"));
    expect(linearizable(events, mutex()).verdict).toBe("violated");
  });

  test("key-value logs have the verdicts of their names, every key of them decided", async () => {
    for (const file of filesIn("porcupine-kv")) {
      const { events } = await readHistory(inFolder("porcupine-kv", file));
      const verdict = linearizable(events, keyValue(), { allKeys: true });
      expect(verdict.verdict, file).toBe(file.includes("ok") ? "holds" : "violated");
      expect(
        verdict.objects.filter((object) => object.verdict === "unknown"),
        file,
      ).toEqual([]);
    }
  });
});
