import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:net";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import {
  askServer,
  connectToServer,
  type ConnectResult,
  type SessionCredentials,
} from "../../../clusters/index.ts";
import { main } from "../../main.ts";

vi.setConfig({ testTimeout: 240_000 });

let stdout = "";
let stderr = "";
beforeEach(() => {
  [stdout, stderr] = ["", ""];
  vi.spyOn(process.stdout, "write").mockImplementation((text) => ((stdout += String(text)), true));
  vi.spyOn(process.stderr, "write").mockImplementation((text) => ((stderr += String(text)), true));
});
afterEach(() => vi.restoreAllMocks());

interface Started {
  readonly ports: readonly number[];
  readonly ended: Promise<number>;
  /** Sends a request to the control port. Returns the status and the response. */
  ask(
    method: string,
    body?: string,
    headers?: { readonly [name: string]: string },
  ): Promise<[number, string]>;
}

async function start(...words: readonly string[]): Promise<Started> {
  const ended = main(["embedded", "--port", "0", "--json", ...words]);
  await expect.poll(() => stdout, { timeout: 120_000 }).not.toBe("");
  const { ports, control } = JSON.parse(stdout) as { ports: number[]; control: string };
  const ask: Started["ask"] = async (method, body, headers = {}) => {
    const request = { method, headers, ...(body === undefined ? {} : { body }) };
    const response = await fetch(`${control}faults`, request);
    return [response.status, await response.text()];
  };
  return { ports, ended, ask };
}

test("takes faults over HTTP, serves four-letter words, and ends cleanly with Ctrl-C", async () => {
  const { ports, ended, ask } = await start();
  expect(await ask("POST", "kill s1\nwait until s2 serves")).toEqual([
    200,
    expect.stringContaining('"faults":[{"kind":"kill","servers":["s1"]}]'),
  ]);
  const respond = (port = 0) => askServer("ruok", { host: "127.0.0.1", port });
  expect(await respond(ports[0])).toMatchObject({ answered: false });
  expect(await ask("POST", '["start s1", "wait until s1 serves"]')).toEqual([
    200,
    expect.stringContaining('"faults":[]'),
  ]);
  expect(await respond(ports[0])).toEqual({ answered: true, text: "imok" });

  expect(await ask("POST", "kill everybody")).toEqual([
    400,
    expect.stringMatching(/^'kill everybody' is not a step \(/),
  ]);
  expect(await ask("POST", '["kill", 1]')).toEqual([400, expect.stringContaining("not a list of strings")]);
  expect(await ask("POST", "kill s9")).toEqual([409, expect.stringContaining("there is no server s9")]);
  expect(await ask("POST", "kill leader", { origin: "http://example.org" })).toEqual([
    403,
    expect.anything(),
  ]);
  expect(await ask("DELETE")).toEqual([200, expect.stringContaining('"faults":[]')]);

  process.emit("SIGINT");
  expect(await ended).toBe(0);
  expect(stderr).toBe("");
  expect(await respond(ports[0])).toMatchObject({ answered: false });
});

test("disconnects and expires clients on request", async () => {
  const { ports, ended, ask } = await start();
  let reason = "";
  const connect = (resume?: SessionCredentials): Promise<ConnectResult> =>
    connectToServer({
      server: "s1",
      host: "127.0.0.1",
      port: ports[0] ?? 0,
      sessionTimeoutMs: 30_000,
      onClose: (why) => {
        reason = why;
      },
      ...(resume === undefined ? {} : { resume }),
    });
  const first = await connect();
  if (!first.connected) throw new Error(first.reason);
  const { credentials } = first.client;
  expect(await ask("GET")).toEqual([200, expect.stringContaining(`"session":"${credentials.session}"`)]);
  expect((await ask("POST", `disconnect ${credentials.session}`))[0]).toBe(200);
  await expect.poll(() => reason, { timeout: 1000 }).not.toBe("");

  const second = await connect(credentials);
  expect(second.connected).toBe(true);
  reason = "";
  expect((await ask("POST", "expire all"))[0]).toBe(200);
  await expect.poll(() => reason, { timeout: 1000 }).not.toBe("");
  expect(await connect(credentials)).toMatchObject({ connected: false, failure: "expired" });
  expect(await ask("POST", `expire ${credentials.session}`)).toEqual([
    409,
    expect.stringContaining("no client"),
  ]);
  process.emit("SIGINT");
  expect(await ended).toBe(0);
});

test("applies the random faults of a seed", async () => {
  const { ended, ask } = await start("--faults", "kill", "--seed", "7");
  await expect.poll(() => stderr, { timeout: 120_000 }).toMatch(/^seed 7\n\d+\.\d s: fault 0: kill s\d/);
  expect((await ask("GET"))[0]).toBe(200);
  process.emit("SIGINT");
  expect(await ended).toBe(0);
  expect(await main(["embedded", "--port", "0", "--faults", "upgrade"])).toBe(64);
  expect(stderr).toMatch(/zabcheck: the fault upgrade cannot be injected: .*\n$/);
});

test("says in one line that a port is in use", async () => {
  const other = createServer();
  // Below the range from which the system gives ports to other tests, so that the port before it is free.
  const port = 20_000 + 2 * (process.pid % 5000);
  await once(other.listen(port, "127.0.0.1"), "listening");
  const words = [
    ["--port", String(port)],
    // The second server's port.
    ["--port", String(port - 1)],
    ["--port", "0", "--control", String(port)],
  ];
  for (const [i, each] of words.entries()) {
    stderr = "";
    expect(await main(["embedded", ...each])).toBe(70);
    const option = i < 2 ? "--port" : "--control";
    expect(stderr).toBe(`zabcheck: port ${port} is in use (choose another one with ${option})\n`);
  }
  expect(stdout).toBe("");
  other.close();
});

test("--record writes a history with pipelined requests, which check accepts", async () => {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-record-"));
  const file = join(folder, "history.jsonl");
  const { ports, ended } = await start("--record", file);
  const result = await connectToServer({
    server: "s1",
    host: "127.0.0.1",
    port: ports[0]!,
    sessionTimeoutMs: 4000,
  });
  if (!result.connected) throw new Error(result.reason);
  await Promise.all([
    result.client.request({ op: "create", path: "/a", data: "1", mode: "ephemeral" }),
    result.client.request({ op: "getData", path: "/a" }),
  ]);
  await result.client.close();
  process.emit("SIGINT", "SIGINT");
  await ended;
  expect(await main(["check", file, "--as", "zookeeper"])).toBe(0);
  expect(stdout).toMatch(/reads show the tree at their zxid: 1 read\b/);

  // A second recording replaces the first, but only if its ensemble starts.
  const recorded = readFileSync(file, "utf8");
  stdout = "";
  const second = await start("--record", join(folder, "second.jsonl"));
  expect(await main(["embedded", "--port", String(second.ports[0]), "--record", file])).toBe(70);
  expect(readFileSync(file, "utf8")).toBe(recorded);
  process.emit("SIGINT");
  await second.ended;
  stdout = "";
  const third = await start("--record", file);
  expect(readFileSync(file, "utf8").split("\n")).toHaveLength(2);
  process.emit("SIGINT");
  expect(await third.ended).toBe(0);
  expect(readdirSync(folder)).toHaveLength(2);
  rmSync(folder, { recursive: true });
});
