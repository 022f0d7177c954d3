import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { parse } from "yaml";
import { resolveClassPath } from "../../../clusters/testing/index.ts";
import { sized, testSeed } from "../../../model/testing/index.ts";
import { main } from "../../main.ts";
import { installed } from "../../testing/index.ts";
import { catchPrinted, forgetPrinted, stdout } from "../../testing/printed.ts";
import { ServerProcesses, ports, within } from "./testing/server-processes.ts";
import {
  type Situation,
  build,
  hasEqualVotes,
  injectFaults,
  isHealthy,
  range,
  settle,
  situations,
} from "./testing/stop-situations.ts";
import { copyJars } from "../../../clusters/index.ts";

/* Really stopping a stock server is the oracle of `--stop`. */

const count = Number(process.env["ZABCHECK_SITUATIONS"] ?? sized(20, 100));
const drawn = await fc.sample(fc.noBias(situations), { numRuns: count, seed: testSeed });
const root = mkdtempSync(join(tmpdir(), "zabcheck-drawn-stops-"));
const totals = { situations: 0, healthy: 0, yes: 0, no: 0, unknown: 0 };

catchPrinted();
afterAll(() => {
  console.log(`seed ${testSeed}: ${JSON.stringify(totals)}`);
  if (process.env["ZABCHECK_KEEP"] === undefined) rmSync(root, { recursive: true, force: true });
});

const jarsByRelease = new Map<string, Promise<string>>();

async function fetchJars(release: string): Promise<string> {
  const jars = join(root, `jars-${release}`);
  mkdirSync(jars);
  await resolveClassPath(release, jars, () => undefined, copyJars);
  writeFileSync(join(jars, "logback.xml"), '<configuration><root level="OFF"/></configuration>');
  return jars;
}

/** A second name for a server. */
async function forwarder(host: string, port: number, to: string): Promise<Disposable> {
  const listener = createServer({ allowHalfOpen: true }, (client) => {
    const server = connect(port, to);
    client.on("error", () => server.destroy()).pipe(server);
    server.on("error", () => client.destroy()).pipe(client);
  }).listen(port, host);
  await once(listener, "listening");
  return { [Symbol.dispose]: () => void listener.close() };
}

/** The operator's options, and the names by which it can ask about each server. */
function questionIn(situation: Situation, ids: readonly number[], servers: ServerProcesses) {
  const { asksAdminServers, asksClientPort, omitted, secondName, states, change, voters } = situation;
  const port = asksAdminServers ? ports.admin : ports.client;
  const nameOf = (id: number): string =>
    asksClientPort[id] === true
      ? `${servers.hostOf(id)}:${ports.client}`
      : `${asksAdminServers ? "http://" : ""}${servers.hostOf(id)}:${port}`;
  const kept = ids.filter((_, at) => !omitted.some((number) => number % ids.length === at));
  const names = new Map((kept.length > 0 ? kept : ids).map((id) => [nameOf(id), id]));
  const twice = secondName === undefined ? undefined : ids[secondName % ids.length]!;
  if (twice !== undefined) names.set(nameOf(100), twice);

  const options = ["--connect", [...names.keys()].join()];
  if (states && hasEqualVotes(situation)) options.push("--equal-votes");
  const voterNames = range(1, voters).map(nameOf);
  if (states && change === "none" && voterNames.every((name) => names.has(name)))
    options.push("--voters", voterNames.join());
  const namesOf = (id: number): readonly string[] => [
    ...names.keys().filter((name) => names.get(name) === id),
    `${id}`,
  ];
  return { options, namesOf, port, twice };
}

/** True if a write succeeds in time. An election with a frozen server takes more than syncLimit. */
function recovers(servers: ServerProcesses, isExpected: boolean): Promise<boolean> {
  return within(isExpected ? 60_000 : 4000, () => servers.writes());
}

test.for(drawn.map((situation, at) => [at, situation] as const))("situation %i", async ([at, situation]) => {
  const jars = await jarsByRelease.getOrInsertComputed(situation.release, fetchJars);
  await using servers = new ServerProcesses(join(root, `${at}`), jars);
  const ids = await build(situation, servers);
  const { options, namesOf, port, twice } = questionIn(situation, ids, servers);
  using _secondName =
    twice === undefined ? undefined : await forwarder(servers.hostOf(100), port, servers.hostOf(twice));

  const ask = async (...more: readonly string[]): Promise<number> => {
    let isAsking = true;
    const load = situation.isBusy && within(Infinity, async () => (await servers.writes(), !isAsking));
    forgetPrinted();
    const code = await main(["diagnose", ...options, ...more]);
    isAsking = false;
    await load;
    return code;
  };
  /** A stop changes the situation, so it is made again for the next server. */
  const restore = async (): Promise<void> => {
    for (const { kind, server } of situation.faults)
      if (kind === "loading") await servers.kill(ids[server % ids.length]!);
    for (const id of ids) servers.thaw(id);
    for (const id of ids) if (!servers.awake.includes(id)) servers.start(id);
    await settle(situation, servers, situation.change === "none" ? 120_000 : 8000);
  };

  await restore();
  await injectFaults(situation, ids, servers);
  for (const id of ids) {
    const names = namesOf(id);
    const name = names[(at + id) % names.length]!;
    const code = await ask("--stop", name);
    const what = `--stop ${name} of server ${id} exited with ${code} in ${JSON.stringify(situation)}\n${stdout}`;
    // No configuration of the given servers may name a server that has left, or has not yet joined.
    expect(situation.change === "none" ? [0, 1, 2] : [0, 1, 2, 64], what).toContain(code);
    totals[code === 0 ? "yes" : code === 1 ? "no" : "unknown"]++;
    if (code !== 0 && !isHealthy(situation)) continue;

    await servers.kill(id);
    expect(await recovers(servers, code === 0), what).toBe(code === 0);
    if (id === ids.at(-1)) break;
    await restore();
    await injectFaults(situation, ids, servers);
  }
  totals.situations++;
  if (isHealthy(situation)) totals.healthy++;
});

const guide = readFileSync("docs/diagnose.md", "utf8");
const blockIn = (language: string): string =>
  new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``).exec(guide)![1]!;

/** Three healthy servers, and a shell for the guide's scripts. Its `ssh` prints its host, and waits for a line. */
async function ensembleForScripts(name: string) {
  const [sample] = await fc.sample(situations.filter(isHealthy), { numRuns: 1, seed: testSeed });
  const situation = { ...sample!, voters: 3, observers: 0, votes: "equal" } as const;
  const servers = new ServerProcesses(
    join(root, name),
    await jarsByRelease.getOrInsertComputed(situation.release, fetchJars),
  );
  const ids = await build(situation, servers);
  const addresses = ids.map((id) => `${servers.hostOf(id)}:${ports.client}`).join();
  const functions = `zabcheck() { "${(await installed()).zabcheck}" "$@" >/dev/null; }; ssh() { echo "$1"; read -r _; }`;
  const run = (script: string) => {
    const local = script
      .replace(/^servers=.*/m, `servers=${addresses}`)
      .replace("/data/", `${join(root, name)}/zk1/`);
    return spawn("sh", ["-c", `${functions}\n${local}`], { stdio: ["pipe", "pipe", "ignore"] });
  };
  return { servers, run, [Symbol.asyncDispose]: () => servers[Symbol.asyncDispose]() };
}

test("the guide's rolling restart keeps a quorum without each server", async () => {
  await using ensemble = await ensembleForScripts("rolling");
  const { servers, run } = ensemble;
  const shell = run(blockIn("sh"));
  const exit = once(shell, "exit");
  const restarted: number[] = [];
  for await (const host of createInterface(shell.stdout)) {
    const id = Number(host.replace("zk", ""));
    await servers.kill(id);
    const others = await Promise.all(servers.awake.map((other) => servers.srvr(other)));
    expect([others.includes(""), await recovers(servers, true)]).toEqual([false, true]);
    servers.start(id);
    restarted.push(id);
    shell.stdin.write("\n");
  }
  expect([restarted, (await exit)[0]]).toEqual([[1, 2, 3], 0]);
});

test("the guide's hook waits while another server is down", async () => {
  await using ensemble = await ensembleForScripts("hook");
  const { servers, run } = ensemble;
  await servers.kill(2);
  const shell = run(parse(blockIn("yaml")).containers[0].lifecycle.preStop.exec.command[2]);
  const exit = once(shell, "exit");
  expect(await within(12_000, async () => shell.exitCode !== null)).toBe(false);
  servers.start(2);
  expect((await exit)[0]).toBe(0);
  await servers.kill(1);
  expect(await recovers(servers, true)).toBe(true);
});
