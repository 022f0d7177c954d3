import { spawn } from "node:child_process";
import { Duplex, PassThrough, type Writable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Engine } from "./engine.ts";
import { Shell } from "./shell.ts";

test("a shell is open only when its process runs, although the Engine answers earlier", async () => {
  const writable = new PassThrough();
  const readable = new PassThrough();
  const engine = {
    getContainer: () => ({ exec: async () => ({ start: async () => Duplex.from({ writable, readable }) }) }),
    modem: { demuxStream: (stream: Duplex, output: Writable) => stream.pipe(output) },
  };
  const opening = Shell.open(engine as unknown as Engine, "s1");
  expect(await Promise.race([opening, nextTurn("waiting")])).toBe("waiting");

  const { stdin, stdout } = spawn("sh");
  writable.pipe(stdin);
  stdout.pipe(readable);
  expect(await (await opening).run("echo hello")).toEqual({ code: 0, output: "hello\n" });
  writable.end();
});
