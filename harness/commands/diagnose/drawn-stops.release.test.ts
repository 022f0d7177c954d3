import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import { resolveClassPath } from "../../../clusters/testing/index.ts";
import { sized, testSeed } from "../../../model/testing/index.ts";
import { main } from "../../main.ts";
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
  await resolveClassPath(release, jars, () => undefined);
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
  const { asksAdminServers, omitted, secondName, states, change, voters } = situation;
  const port = asksAdminServers ? ports.admin : ports.client;
  const nameOf = (id: number): string => `${asksAdminServers ? "http://" : ""}${servers.hostOf(id)}:${port}`;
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
