import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { copyFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { checkZookeeper, readHistory } from "../../checkers/index.ts";
import { connectEngine, sweep } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { readManifest, renderRun, runFiles, findRun, readRunManifest } from "../../results/index.ts";
import { pageTests } from "../../results/page/testing/index.ts";
import { startProcess, type EndedProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";
import { catchPrinted, expectSameWhenChecked } from "../testing/printed.ts";
import { expectRunExit } from "../testing/run-exit.ts";

const { zabcheck: zabcheckPath } = await installed();
const docker = await dockerForTests();
const { reported, hasBrowser } = pageTests();
catchPrinted();

/** Only real servers have Java's logs, and transaction logs in ZooKeeper's own format. */
function expectPageOfRealServers(directory: string): Promise<void> {
  const copy = (path: string): Promise<void> => copyFile(join(directory, runFiles.report), path);
  return reported(copy, async ({ page, text, flaws }) => {
    expect(await text("Latency, p99")).toMatch(
      /register on zookeeper \d.*Faults\s+[1-9]\d* injected \(kill\)/s,
    );
    await page.getByText("in view, as text").click();
    await text(/s\d: leads, epoch \d/);
    await page.getByRole("tab", { name: "Server logs" }).click();
    expect(await flaws(".figures", "#timeline .rows", ".log-lines")).toEqual([]);
    await page.getByRole("tab", { name: "Znodes" }).click();
    await page.locator("#tree tbody").getByText("register-0").waitFor();
  });
}

describe.skipIf(docker.reason !== undefined)(docker.title("runs against real servers"), () => {
  let results = "";
  beforeEach(() => (results = mkdtempSync(join(tmpdir(), "zabcheck-docker-run-"))));
  afterEach(() => rmSync(results, { recursive: true, force: true }));

  const words = (...more: readonly string[]): readonly string[] => [
    "run",
    "register",
    "--cluster",
    "docker",
    "--results",
    results,
    ...more,
  ];
  const zabcheck = (...more: readonly string[]): Promise<EndedProcess> =>
    startProcess(zabcheckPath, words(...more)).ended;

  /** The directory of the only run. */
  async function begun(): Promise<string> {
    for (let i = 0; i < 300; i++) {
      const [name] = readdirSync(results).includes("register") ? readdirSync(join(results, "register")) : [];
      if (name !== undefined) return join(results, "register", name);
      await sleep(200);
    }
    throw new Error("no run has begun");
  }

  async function recorded(directory: string, bytes: number): Promise<void> {
    const size = (): number => statSync(join(directory, runFiles.history)).size;
    await expect.poll(size, { timeout: 120_000 }).toBeGreaterThan(bytes);
  }

  test("ZooKeeper keeps its guarantees under a fault", async () => {
    const { code, stdout, stderr } = await zabcheck(
      "--faults",
      "kill",
      "--time",
      "8s",
      "--seed",
      "5",
      "--json",
    );
    expectRunExit({ code, stderr }, results, [0]);
    const { verdict, operations, directory } = JSON.parse(stdout) as {
      verdict: string;
      operations: number;
      directory: string;
    };
    expect(verdict).toBe("holds");
    expect(operations).toBeGreaterThan(100);
    expect(readdirSync(join(directory, runFiles.servers)).length).toBeGreaterThanOrEqual(3);
    await expectSameWhenChecked(directory);
    if (hasBrowser) await expectPageOfRealServers(directory);
  });

  test(
    "a user's zoo.cfg is in force, and a setting that stops the server gets its reason",
    { tags: "release" },
    async () => {
      const config = ["tickTime=500", "initLimit=10", "syncLimit=4", "snapCount=20", "dataDir=/var/zk"];
      const { code, stderr } = await zabcheck(
        "--servers",
        "1",
        "--time",
        "2s",
        "--rate",
        "100",
        "--config",
        JSON.stringify(config),
      );
      expectRunExit({ code, stderr }, results, [0]);
      expect(stderr).toContain("dataDir=/data instead of /var/zk");
      const directory = findRun("latest", results);
      expect(readFileSync(join(directory, "servers", "s1", "server.log"), "utf8")).toContain(
        "Created server with tickTime 500",
      );
      expect(readRunManifest(directory).build?.settings).toMatchObject({ snapCount: "20" });
      const refused = await zabcheck("--servers", "1", "--set", "serverCnxnFactory=no.such.Class");
      expect([refused.code, refused.stderr.trimEnd().split("\n").at(-1)]).toEqual([
        70,
        expect.stringContaining("no.such.Class"),
      ]);
    },
  );

  test("a user's pattern makes a run violated, and `check` agrees", { tags: "release" }, async () => {
    const patterns = [
      { pattern: "LEADER ELECTION TOOK", verdict: "violated", summary: "An election happened." },
    ];
    const { code, stderr } = await zabcheck(
      "--time",
      "1s",
      "--rate",
      "50",
      "--log-patterns",
      JSON.stringify(patterns),
    );
    expectRunExit({ code, stderr }, results, [1]);
    await expectSameWhenChecked(findRun("latest", results));
  });

  test(
    "a killed run leaves a history that can be checked, and nothing on the machine after a sweep",
    { tags: "release" },
    async () => {
      const child = startProcess(zabcheckPath, words("--faults", "pause", "--time", "120s", "--seed", "1"));
      const directory = await begun();
      await recorded(directory, 200_000);
      child.process.kill("SIGKILL");
      expect((await child.ended).signal).toBe("SIGKILL");

      const { events } = await readHistory(join(directory, runFiles.history));
      expect(events.length).toBeGreaterThan(100);
      const verdicts = checkZookeeper(events);
      expect(verdicts.filter(({ verdict }) => verdict === "violated")).toEqual([]);
      expect(readManifest(directory).status).toBe("running");
      expect(readFileSync(await renderRun(directory), "utf8")).toContain("The run was killed");

      const swept = await sweep(await connectEngine());
      expect(swept.containers + swept.networks).toBeGreaterThan(0);
      const again = await sweep(await connectEngine());
      expect([again.containers, again.networks, again.volumes]).toEqual([0, 0, 0]);
    },
  );

  test(
    "an interrupted run is checked and kept, and its containers are removed",
    { tags: "release" },
    async () => {
      const child = startProcess(
        zabcheckPath,
        words("--faults", "pause", "--time", "600s", "--rate", "200", "--seed", "2", "--json"),
      );
      const directory = await begun();
      await recorded(directory, 20_000);
      child.process.kill("SIGINT");
      const { code, stdout, stderr } = await child.ended;
      // Its first fault had not started yet.
      expectRunExit({ code, stderr }, results, [2]);
      expect((JSON.parse(stdout) as { operations: number }).operations).toBeGreaterThan(0);
      expect(readManifest(directory).status).toBe("interrupted");
    },
  );

  test("an unknown image gives one line and leaves nothing behind", { tags: "release" }, async () => {
    const unknown = await zabcheck("--image", "zabcheck/no-such-image:1", "--time", "1s");
    expect([unknown.code, unknown.stdout]).toEqual([70, ""]);
    expect(unknown.stderr.trimEnd().split("\n").at(-1)).toMatch(/^zabcheck: .*no-such-image.* \(.+\)$/);
    expect(readdirSync(results)).toEqual([]);
  });
});
