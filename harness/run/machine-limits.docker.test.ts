import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { dockerForTests, engineWithout } from "../../clusters/testing/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stderr, stdout } from "../testing/printed.ts";

const docker = await dockerForTests();

async function useEngineWithout(capability: "NET_ADMIN" | "SYS_ADMIN"): Promise<void> {
  const { url, close } = await engineWithout(capability);
  vi.stubEnv("DOCKER_HOST", url);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    close();
  });
}

describe.skipIf(docker.reason !== undefined)(docker.title("on an Engine that withholds a capability"), () => {
  catchPrinted();
  let folder: string;
  beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), "zabcheck-limits-"))));
  afterEach(() => rmSync(folder, { recursive: true }));

  function nightly(faults: string): Promise<number> {
    const plan = join(folder, "plan.json");
    writeFileSync(
      plan,
      JSON.stringify({ runs: [{ workload: "register", cluster: "docker", faults, time: "1s", rate: 50 }] }),
    );
    return main(["nightly", plan, "--results", folder, "--seed", "1"]);
  }

  test("a nightly run that cannot partition does not start", async () => {
    await useEngineWithout("NET_ADMIN");
    expect(await nightly("all-but-disk")).toBe(70);
    expect(stderr).toMatch(/cannot partition servers: neither iptables/);
    expect(readdirSync(folder)).toEqual(["plan.json"]);
  });

  test("a fault that is named is refused", async () => {
    await useEngineWithout("NET_ADMIN");
    expect(
      await main(["run", "register", "--cluster", "docker", "--faults", "delay", "--results", folder]),
    ).toBe(64);
    expect(readdirSync(folder)).toEqual([]);
  });

  test(
    "a fault that is left out is in the manifest and in every summary, with the reason",
    { tags: "release" },
    async () => {
      await useEngineWithout("SYS_ADMIN");
      await nightly("disks");
      const nightlyRun = join(folder, "nightly-plan/latest");
      const read = (name: string): string => readFileSync(join(nightlyRun, name), "utf8");
      const [job] = JSON.parse(read("summary.json")).jobs;
      const machineLimits = [{ name: "disk-full", reason: expect.stringContaining("loop device") }];
      expect(job).toMatchObject({ machineLimits });
      expect(JSON.parse(read(`${job.directory}/manifest.json`))).toMatchObject({ machineLimits });
      for (const text of [stdout, read("summary.md"), read("junit.xml")])
        expect(text).toContain("The machine cannot do disk-full: ");
    },
  );
});
