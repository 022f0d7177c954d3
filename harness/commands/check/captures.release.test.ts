import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import { historyOf, packetsOf, pcapOf, recorded } from "../../../clusters/capture/testing/index.ts";
import { run } from "../../run/library.ts";
import {
  assertDamageIsHarmless,
  assertViewsHold,
  foundOf,
  type PlantedFault,
  serversIn,
  violationsIn,
} from "./testing/capture-views.ts";

/* These need Docker, Java, Maven and the right to run tcpdump. */

const results = mkdtempSync(join(tmpdir(), "zabcheck-applications-"));
afterAll(() => rmSync(results, { recursive: true }));

/** Runs an example on stock servers whose leader is killed, and captures its traffic. */
async function captured(example: string, mutant?: string) {
  const file = join(results, `${example}.pcap`);
  const tcpdump = spawn("tcpdump", ["-Z", "root", "-i", "any", "-U", "-w", file, "tcp port 2181"], {
    stdio: "ignore",
  });
  const ended = new Promise((resolve, reject) => tcpdump.once("exit", resolve).once("error", reject));
  try {
    const schedule = ["wait 25s", "kill leader", "wait 3s", "start all"];
    const report = await run({
      workload: "app",
      app: `examples/applications/${example}.sh`,
      cluster: "docker",
      time: "45s",
      schedule,
      mutant,
      results,
    });
    tcpdump.kill("SIGINT");
    await ended;
    // Other ensembles may run on this machine.
    const logs = join(report.directory, "servers/s1");
    const [network] = /\b\d+\.\d+\.\d+\.(?=\d+:3888)/.exec(readFileSync(join(logs, "server.log"), "utf8"))!;
    writeFileSync(
      file,
      pcapOf(packetsOf(readFileSync(file)).filter(({ segment }) => segment.from.startsWith(network))),
    );
    return { report, file, logs };
  } finally {
    tcpdump.kill("SIGINT");
  }
}

const allFaults: readonly PlantedFault[] = ["stale read", "lost write", "missed event"];

/** Plants faults in the capture's history, and expects them to be found. Returns the kinds it planted. */
function findPlantedFaults(capture: Buffer, logs: string): readonly PlantedFault[] {
  const packets = packetsOf(capture);
  const views = serversIn(packets).map(
    (server) =>
      historyOf(pcapOf(packets.filter(({ segment }) => [segment.from, segment.to].includes(server)))).events,
  );
  const sum = (all: readonly ReturnType<typeof foundOf>[]) => ({
    found: all.reduce((n, { found }) => n + found, 0),
    planted: all.reduce((n, { planted }) => n + planted, 0),
  });
  const plantedFaults: PlantedFault[] = [];
  for (const fault of allFaults) {
    const [whole, withLog, alone] = [
      foundOf(historyOf(capture).events, fault, 30),
      sum(views.map((each) => foundOf(each, fault, 10, logs))),
      sum(views.map((each) => foundOf(each, fault, 10))),
    ];
    process.stdout.write(`${fault}: ${JSON.stringify({ whole, withLog, alone })}\n`);
    expect.soft([whole.found, withLog.found]).toEqual([whole.planted, withLog.planted]);
    if (fault !== "missed event") expect.soft(alone.found).toBeGreaterThanOrEqual(0.9 * alone.planted);
    if (whole.planted > 0) plantedFaults.push(fault);
  }
  return plantedFaults;
}

test.each(["kafka", "recipes"] as const)(
  "the recorded capture of %s holds in every view, and shows planted faults",
  { tags: "soak" },
  async (name) => {
    const { bytes, folder } = recorded(name);
    await assertViewsHold(bytes, folder, 200);
    expect(findPlantedFaults(bytes, folder)).toEqual(allFaults);
  },
);

test("100,000 damaged captures cause no crash and no violation", { tags: "soak" }, () =>
  assertDamageIsHarmless(recorded("kafka").bytes, 100_000),
);

test.each(["kafka", "curator"])(
  "a fresh run of %s holds, and so does each view of its capture",
  async (example) => {
    const { report, file, logs } = await captured(example);
    expect(report.verdict).toBe("holds");
    await assertViewsHold(readFileSync(file), logs, sized(10, 100));
    // A stale read or a lost write needs two versions of a znode, which a short run of Kafka may not show.
    expect(findPlantedFaults(readFileSync(file), logs)).toContain("missed event");
  },
);

test.each(["m11-version-off-by-one", ...sized([], ["m04-read-overtakes-write", "m15-response-cache-stale"])])(
  "a capture of Curator shows %s",
  async (mutant) => {
    const { file } = await captured("curator", `harness/nightly/mutants/rules/${mutant}.btm`);
    expect(violationsIn(historyOf(readFileSync(file)).events)).not.toEqual([]);
  },
);
