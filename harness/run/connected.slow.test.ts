import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { sized } from "../../model/testing/index.ts";
import { connectToServer, ServedCluster } from "../../clusters/index.ts";
import { findRun } from "../../results/index.ts";
import { installedCommand } from "../testing/index.ts";
import { catchPrinted, expectSameWhenChecked } from "../testing/printed.ts";
import { parseServers, readCredentials } from "./connected.ts";

catchPrinted();
const folder = mkdtempSync(join(tmpdir(), "zabcheck-connected-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("addresses of servers", () => {
  expect(parseServers("zk1:2181,[::1]:2182")).toEqual([
    { host: "zk1", port: 2181 },
    { host: "::1", port: 2182 },
  ]);
  for (const wrong of ["", "zk1", "zk1:0", "zk1:2181,", "a b:1", "a:99999", Array(10).fill("a:1").join()])
    expect(() => parseServers(wrong)).toThrow(/^--connect: /);
});

test("a file of credentials", () => {
  const file = join(folder, "credentials.json");
  const read = (content: unknown): unknown => {
    writeFileSync(file, JSON.stringify(content));
    return readCredentials(file);
  };
  expect(read({ digest: "me:secret" })).toEqual({ digest: "me:secret" });
  writeFileSync(join(folder, "ca.pem"), "x");
  expect(read({ tls: { ca: join(folder, "ca.pem") } })).toEqual({ tls: { ca: Buffer.from("x") } });
  expect(() => read({ digest: "secret" })).toThrow(/credentials.json: .*user:password/);
  expect(() => read({ tls: { ca: "missing.pem" } })).toThrow(/missing.pem cannot be read/);
  expect(() => read({ tls: { key: join(folder, "ca.pem") } })).toThrow(/tls: the key or the certificate/);
});

function run(...flags: readonly string[]): ReturnType<typeof runWorkload> {
  return runWorkload("register", ...flags);
}

async function runWorkload(
  workload: string,
  ...flags: readonly string[]
): Promise<{ readonly code: unknown; readonly text: string }> {
  const [command = "", ...words] = await installedCommand();
  const all = [...words, "run", workload, "--results", folder, "--verbose", ...flags];
  return new Promise((resolve) => {
    execFile(command, all, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, text: stdout + stderr }),
    );
  });
}

test("a run against an ensemble that is already running, with a fault by a command", async () => {
  const served = new ServedCluster({ seed: 1, port: 0 });
  await served.start();
  const endpoints = [...served.endpoints().values()];
  const connect = endpoints.map(({ host, port }) => `${host}:${port}`).join(",");
  const { code, text } = await run(
    "--connect",
    connect,
    "--time",
    "6s",
    "--seed",
    "1",
    "--fault-command",
    "echo",
  );
  expect(text).toMatch(/^apply\n(?:[^]*\n)?undo\n/m);
  expect(text).toMatch(/^holds {5}acknowledged-writes /m);
  expect(text).toMatch(/^holds: register on zookeeper [\d.]+, seed 1$/m);
  expect(code).toBe(0);
  await expectSameWhenChecked(findRun("latest", folder));
  const result = await connectToServer({ server: "s1", ...endpoints[0]!, sessionTimeoutMs: 5000 });
  if (!result.connected) throw new Error(result.reason);
  const left = await result.client.request({ op: "exists", path: "/zabcheck-runs" });
  expect(left).toMatchObject({ response: { error: "NoNode" } });
  await result.client.close();
  await served.stop();
});

test("a program gets a path in the run's own folder", async () => {
  const served = new ServedCluster({ seed: 1, port: 0 });
  await served.start();
  const { host, port } = served.endpoints().get("s1")!;
  const program = ["--program", "echo $ZABCHECK_PATH; cat", "--clients", "1"];
  const { text } = await run("--connect", `${host}:${port}`, ...program);
  await served.stop();
  expect(text).toMatch(/\/zabcheck-runs\/\w+\/zabcheck\/programs/);
});

test("an ensemble on other machines is not touched without confirmation", async () => {
  const { code, text } = await run("--connect", "192.0.2.1:2181");
  expect(text).toMatch(/^zabcheck: --connect: 192.0.2.1:2181 is on another machine, .* \(.*--yes\)\n$/);
  expect(code).toBe(64);
});

test("a fault that cannot be undone is a warning beside the verdict", { tags: "soak" }, async () => {
  const served = new ServedCluster({ seed: 1, port: 0 });
  await served.start();
  const faults = ["--fault-command", "test apply =", "--time", "6s", "--seed", "1"];
  const { code, text } = await run("--connect", served.addresses, ...faults);
  await served.stop();
  expect(text).toMatch(/^holds {5}acknowledged-writes /m);
  expect(text).toMatch(/^warning +the cleanup failed: 'test apply = undo' ended with 1/m);
  expect(code).toBe(2);
});

test(
  "the workload api stays in its folder, and its ACLs do not block the cleanup",
  { tags: "soak" },
  async () => {
    const paths = new Set<string>();
    const served = new ServedCluster({
      seed: 1,
      port: 0,
      record: ({ value }) => {
        for (const [, path] of JSON.stringify(value).matchAll(/"path":"(\/[^/"]*)/g)) paths.add(path!);
      },
    });
    await served.start();
    const { code, text } = await runWorkload(
      "api",
      "--connect",
      served.addresses,
      "--time",
      "4s",
      "--rate",
      "500",
    );
    await served.stop();
    expect(code, text).toBe(0);
    expect(text).not.toContain("the cleanup failed");
    expect([...paths]).toEqual(["/zabcheck-runs"]);
  },
);

test.each(["loneCheck", "lateUpgrade", "writeRoot"].filter((_, at) => sized(at === 0, true)))(
  "api -o %s is refused, because it harms servers",
  async (option) => {
    const { code, text } = await runWorkload("api", "--connect", "127.0.0.1:1", "-o", `${option}=1`);
    expect(text).toContain("provokes a defect of the servers");
    expect(code).toBe(64);
  },
);
