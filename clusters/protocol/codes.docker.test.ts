import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { defaultRelease } from "../../model/index.ts";
import * as znodes from "../../model/sequential/znodes/index.ts";
import { copyJarsOfImage, dockerForTests } from "../testing/index.ts";
import { createModes, errorNames, eventTypes, keeperStates, opCode, watcherKinds } from "./codes.ts";

const docker = await dockerForTests();

test.skipIf(docker.reason !== undefined)(
  docker.title("our codes are those of the default release"),
  async () => {
    const folder = mkdtempSync(join(tmpdir(), "zabcheck-codes-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    await copyJarsOfImage(defaultRelease, folder);
    const program = join(import.meta.dirname, "testing/Codes.java");
    const output = execFileSync("java", ["-cp", `${folder}/lib/*`, program], { encoding: "utf8" });
    const rows = output.split("\n").map((line) => line.split(" "));
    /** A table of the jar with our names, without the entries that never are on the wire. */
    const ofJar = (table: string, spellings?: ReadonlyMap<unknown, string>, ...internal: readonly string[]) =>
      new Map(
        rows
          .filter(([each, name]) => each === table && !internal.includes(name!))
          .map(([, name, number]) => [Number(number), spellings?.get(name) ?? name]),
      );

    const ops = new Map(Object.entries(opCode).map(([name, number]) => [number, name]));
    // The connection handles SASL's request by itself.
    expect(ops).toEqual(ofJar("op", undefined, "notification", "sasl"));
    expect(errorNames).toEqual(ofJar("error", znodes.errorSpellings, "OK"));
    expect(createModes).toEqual(ofJar("mode", znodes.modeSpellings));
    expect(watcherKinds).toEqual(ofJar("kind", znodes.watcherKindSpellings));
    expect(eventTypes).toEqual(ofJar("event", undefined, "None"));
    expect(keeperStates).toEqual(ofJar("state"));
    for (const [number, mode] of ofJar("watch", znodes.watchModeSpellings))
      expect(znodes.watchModeSpellings.get(number)).toBe(mode);
  },
);
