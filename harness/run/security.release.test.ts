import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { connectEngine, imageOfRelease, librariesMissingInBuild } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { defaultRelease } from "../../model/index.ts";
import { type RunManifest, readRunManifest } from "../../results/index.ts";
import { startProcess } from "../../results/testing/index.ts";
import { installed } from "../testing/index.ts";
import { resultsFolder } from "../testing/results-folder.ts";

const docker = await dockerForTests();

interface ObservedRun {
  readonly manifest: RunManifest;
  readonly history: string;
  readonly log: string;
}

async function runWith(dimensions: string, ...more: readonly string[]): Promise<ObservedRun> {
  const { zabcheck } = await installed();
  const options = "--cluster docker --faults none --time 20s --rate 200 --seed 1 --patches all --json";
  const words = [...options.split(" "), "--dimensions", dimensions, "--results", resultsFolder(), ...more];
  const { stdout } = await startProcess(zabcheck, ["run", "api", ...words]).ended;
  const { directory } = JSON.parse(stdout) as { directory: string };
  const read = (path: string): string => readFileSync(join(directory, path), "utf8");
  return {
    manifest: readRunManifest(directory),
    history: read("history.jsonl"),
    log: read("servers/s1/server.log"),
  };
}

function verdictOf({ manifest }: ObservedRun, check: string): unknown {
  return manifest.verdicts.find(({ name }) => name === check);
}

const throwingCommands = `RULE broken-admin-server
CLASS org.apache.zookeeper.server.admin.Commands
METHOD runGetCommand
IF true
DO throw new IllegalStateException("seeded")
ENDRULE
`;

describe.skipIf(docker.reason !== undefined)(docker.title("secured servers"), { timeout: 300_000 }, () => {
  test("clients have their logins, and messages are decoded after those of the servers", async () => {
    const run = await runWith("client-tls,client-sasl,quorum-sasl,admin-server,audit-log");
    expect(run.manifest.outcome).toBe("holds");
    expect(run.history).toMatch(/"f":"whoAmI".*"scheme":"x509","id":"CN=client"/);
    expect(run.history).toMatch(/"f":"whoAmI".*"scheme":"sasl","id":"client"/);
    expect(run.log).toContain("Successfully completed the authentication using SASL");
    expect(run.log).toMatch(/operation=create.*result=success/);
    for (const check of ["follows-zab", "admin-server", "watch-leaks"])
      expect(verdictOf(run, check)).toMatchObject({ coverage: { examined: expect.toSatisfy((n) => n > 0) } });
  });

  test("TLS between the servers leaves follows-zab not checked", async () => {
    const run = await runWith("quorum-tls");
    expect(run.log).toContain("Using TLS encrypted quorum communication");
    expect(run.manifest).toMatchObject({ outcome: "holds", notChecked: [{ name: "follows-zab" }] });
    expect(verdictOf(run, "follows-zab")).toBeUndefined();
  });

  test("the jars of a user's image are found, and a missing one is named", async () => {
    const engine = await connectEngine();
    const image = await imageOfRelease(engine, defaultRelease, () => {});
    const libraries = ["jetty-server", "tomcat", "jackson-databind"];
    expect(await librariesMissingInBuild(engine, { image }, libraries, () => {})).toEqual(["tomcat"]);
  });

  test("commands of the admin server that throw are a violation", async () => {
    const rules = join(mkdtempSync(join(tmpdir(), "zabcheck-admin-")), "broken-admin-server.btm");
    writeFileSync(rules, throwingCommands);
    const run = await runWith("admin-server", "--mutant", rules);
    expect(verdictOf(run, "admin-server")).toMatchObject({ verdict: "violated" });
  });
});
