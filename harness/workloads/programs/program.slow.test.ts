import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { connectEngine, imageOfRelease } from "../../../clusters/index.ts";
import { dockerForTests } from "../../../clusters/testing/index.ts";
import type { OperationError } from "../../../model/index.ts";
import { OutputLog } from "../nodes/output-log.ts";
import type { ProgramNotification } from "./lines.ts";
import { ProgramProcess } from "./program.ts";

interface Started {
  readonly program: ProgramProcess;
  readonly events: ProgramNotification[];
  readonly failure: Promise<OperationError>;
  readonly transcript: string;
}

async function start(script: string, image?: string): Promise<Started> {
  const transcript = join(mkdtempSync(join(tmpdir(), "zabcheck-program-")), "c0.txt");
  const events: ProgramNotification[] = [];
  let fail: (error: OperationError) => void;
  const failure = new Promise<OperationError>((resolve) => (fail = resolve));
  const program = await ProgramProcess.start({
    command: script,
    ...(image === undefined ? {} : { image }),
    environment: {},
    transcript: new OutputLog(transcript, () => 0),
    onEvent: (event) => events.push(event),
    onFailure: (error) => fail(error),
  });
  return { program, events, failure, transcript };
}

const echo = `while read line; do echo '{"event": "leader", "value": true}'; echo '{"id": 1, "ok": true, "value": 7}'; done`;

test("it answers, reports events, and exits when its standard input closes", async () => {
  const { program, events, transcript } = await start(echo);
  expect(await program.request("start")).toEqual({ id: 1, ok: true, value: 7 });
  expect(events).toEqual([{ event: "leader", value: true }]);
  await program.close();
  expect(readFileSync(transcript, "utf8")).toContain('> {"id":1,"op":"start"}\n');
});

test.each([
  ["nonsense", "echo hello; sleep 60", /it wrote "hello", which is not a response/],
  [
    "a response to nobody",
    `echo '{"id": 9, "ok": true}'; sleep 60`,
    /it answered the request 9, which is not open/,
  ],
  ["a flood", 'yes \'{"event": "leader", "value": true}\'', /it wrote more than 10000 lines in a second/],
  ["a line without end", "tr '\\0' x < /dev/zero", /it wrote a line of over a million characters/],
  ["why it ends", "echo no module >&2; exit 1", /exit code 1, and its last error was "no module"/],
  ["a stack trace", "echo Error: no module >&2; echo Node.js 26 >&2; exit 1", /was "Error: no module"/],
  ["no more", "exit 3", /it ended with exit code 3/],
])("a program that writes %s is ended, and named", async (_, script, message) => {
  const { program, failure } = await start(script);
  const response = program.request("start");
  const { message: text, hint } = await failure;
  expect(text).toMatch(message);
  expect(text).toContain(script);
  expect(hint).toContain("c0.txt");
  expect(await response).toBeUndefined();
  await program.close();
});

test("it still answers after a flood of errors, of which the first and the last are kept", async () => {
  const flood = `echo first; yes ${"retrying".repeat(100)} | head -n 20000; echo last`;
  const { program, transcript } = await start(`{ ${flood}; } >&2; ${echo}`);
  expect(await program.request("start")).toMatchObject({ ok: true });
  await program.close();
  const text = readFileSync(transcript, "utf8");
  rmSync(transcript);
  expect(text.match(/first|dropped|last/g)).toEqual(["first", "dropped", "last"]);
  expect(text.length).toBeLessThan(13 * 2 ** 20);
});

test("nothing that it has started outlives it", async () => {
  const { program, transcript } = await start(`sleep 1234 & echo $! >&2; ${echo}`);
  await program.request("start");
  await program.close();
  const child = Number(/^ +0\.000 (\d+)$/m.exec(readFileSync(transcript, "utf8"))?.[1]);
  expect(child).toBeGreaterThan(1);
  await expect.poll(() => isRunning(child)).toBe(false);
});

const docker = await dockerForTests();

test.skipIf(docker.reason !== undefined)(
  docker.title("a program in a container answers, freezes, and leaves nothing behind"),
  async () => {
    const engine = await connectEngine();
    const filters = { label: [`zabcheck.pid=${process.pid}`] };
    const states = async (): Promise<readonly string[]> =>
      (await engine.listContainers({ all: true, filters })).map(({ State }) => State).sort();
    const image = await imageOfRelease(engine, "3.9.5", () => {});
    const { program, transcript } = await start(echo, image);
    expect(await program.request("start")).toEqual({ id: 1, ok: true, value: 7 });
    expect(await program.residentBytes()).toBeGreaterThan(0);
    program.freeze();
    await expect.poll(states).toEqual(["paused", "running"]);
    program.thaw();
    await program.close();
    expect(readFileSync(transcript, "utf8")).toContain('{"id": 1, "ok": true, "value": 7}');
    await expect.poll(states).toEqual([]);
  },
);

function isRunning(pid: number): boolean {
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  } catch {
    return false;
  }
}
