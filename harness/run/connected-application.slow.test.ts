import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer as createTlsServer } from "node:tls";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { type ClusterClient, ServedCluster, connectToServer, packagePath } from "../../clusters/index.ts";
import { findRun } from "../../results/index.ts";
import { type Child, startProcess } from "../../results/testing/index.ts";
import { main } from "../main.ts";
import { installed } from "../testing/index.ts";
import { asUser, stranger } from "../../clusters/testing/index.ts";
import { catchPrinted, expectSameWhenChecked, forgetPrinted, stderr, stdout } from "../testing/printed.ts";
import { parseListen } from "./connected.ts";

catchPrinted();
const results = mkdtempSync(join(tmpdir(), "zabcheck-connected-app-"));
afterAll(() => rmSync(results, { recursive: true }));

const program = (name: string): string =>
  `node ${packagePath(`harness/workloads/programs/testing/${name}.mjs`)}`;

function run(...words: readonly string[]): Promise<number> {
  forgetPrinted();
  return main(["run", ...words, "--results", results, "--verbose"]);
}

/** The port of a new ensemble's first server. */
async function ensemble(): Promise<number> {
  const served = new ServedCluster({ seed: 1, port: 0 });
  await served.start();
  onTestFinished(() => served.stop());
  return served.ports[0]!;
}

/** The flags for a gate before this port that accepts only TLS with a client's certificate. */
async function behindTls(port: number): Promise<readonly string[]> {
  const key = join(results, "key.pem");
  const cert = join(results, "cert.pem");
  const subject = ["-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1"];
  const files = ["-nodes", "-keyout", key, "-out", cert, "-days", "1"];
  execFileSync("openssl", ["req", "-x509", "-newkey", "rsa:2048", ...files, ...subject], { stdio: "ignore" });
  const keys = { key: readFileSync(key), cert: readFileSync(cert), ca: readFileSync(cert) };
  const gate = createTlsServer({ ...keys, requestCert: true }, (secure) => {
    const plain = connect(port, "127.0.0.1").on("error", () => secure.destroy());
    secure
      .on("error", () => plain.destroy())
      .pipe(plain)
      .pipe(secure);
  });
  await once(gate.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void gate.close());
  const credentials = join(results, "credentials.json");
  writeFileSync(credentials, JSON.stringify({ tls: { key, cert, ca: cert } }));
  return ["--connect", `127.0.0.1:${(gate.address() as AddressInfo).port}`, "--credentials", credentials];
}

async function clientAt(port: number): Promise<ClusterClient> {
  const result = await connectToServer({ server: "s1", host: "127.0.0.1", port, sessionTimeoutMs: 10_000 });
  if (!result.connected) throw new Error(result.reason);
  return result.client;
}

async function freePort(): Promise<number> {
  const free = createServer().listen(0, "127.0.0.1");
  await once(free, "listening");
  const { port } = free.address() as AddressInfo;
  await once(free.close(), "close");
  return port;
}

/** Starts the installed command with --listen, after the shell command `limits`. */
async function listening(
  server: number | readonly string[],
  limits = ":",
): Promise<Child & { readonly port: number }> {
  const port = await freePort();
  const { zabcheck } = await installed();
  const words = [
    zabcheck,
    "run",
    ...(typeof server === "number" ? ["--connect", `127.0.0.1:${server}`] : server),
    "--listen",
    `${port}`,
    "--results",
    results,
  ];
  const child = startProcess("sh", ["-c", `${limits}; exec "$@"`, "sh", ...words], results);
  onTestFinished(() => void child.process.kill("SIGKILL"));
  let printed = "";
  child.process.stderr!.on("data", (text) => (printed += String(text)));
  await expect.poll(() => printed).toContain(`the relay listens on 127.0.0.1:${port}`);
  return { ...child, port };
}

const write = (data: string) => ({ op: "setData", path: "/", data, version: -1 }) as const;

test("the relay listens on the loopback, unless a host is named", () => {
  expect(parseListen("12181,0.0.0.0:12182", "a:1,b:1")).toEqual([
    { host: "127.0.0.1", port: 12181 },
    { host: "0.0.0.0", port: 12182 },
  ]);
});

test.each([
  "--listen 12181",
  "--listen 12181,12182 --connect 127.0.0.1:1",
  "--listen 0 --connect 127.0.0.1:1",
  "--listen port --connect 127.0.0.1:1",
  "register --listen 12181 --connect 127.0.0.1:1",
])("run %s is refused", async (words) => {
  expect(await run(...words.split(" "))).toBe(64);
  expect(stderr).toMatch(/^zabcheck: --listen.*\n$/);
});

test("a port that is in use gets one line", async () => {
  const port = await ensemble();
  expect(await run("--connect", `127.0.0.1:${port}`, "--listen", `${port}`)).toBe(70);
  expect(stderr).toContain(`port ${port} is in use`);
});

test("a relay that no client has used does not hold", async () => {
  const flags = ["--listen", `${await freePort()}`, "--time", "100ms", "--session-timeout", "100ms"];
  expect(await run("--connect", `127.0.0.1:${await ensemble()}`, ...flags)).toBe(2);
  expect(stdout).toMatch(/^unknown +relay +No client opened a session/m);
  expect(stdout).toContain("The application sent 0 operations");
});

test("an application is recorded over TLS, and a client beside the relay causes no alarm", async () => {
  const port = await ensemble();
  const other = await clientAt(port);
  const writing = setInterval(() => void other.request({ ...write("7"), path: "/counter" }), 30);
  const code = await run("--app", program("counter"), ...(await behindTls(port)), "--time", "1s");
  clearInterval(writing);
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).not.toContain("bypass");
  const root = await other.request({ op: "getChildren", path: "/" });
  expect(JSON.stringify(root)).not.toContain("zabcheck");
  await other.close();
  const directory = findRun("latest", results);
  await expectSameWhenChecked(directory);
  expect(await main(["check", join(directory, "history.jsonl")]), stdout + stderr).toBe(0);
});

test("--listen with a port lends the keys only to the user", async () => {
  const relay = await listening(await behindTls(await ensemble()));
  const srvr = ["-c", `exec 3<>/dev/tcp/127.0.0.1/${relay.port}; printf srvr >&3; cat <&3`];
  const [sudo, ...change] = asUser(stranger);
  expect((await startProcess(sudo, [...change, "bash", ...srvr]).ended).stdout).toBe("");
  expect((await startProcess("bash", srvr).ended).stdout).toContain("Mode: ");
  relay.process.kill("SIGINT");
  expect((await relay.ended).stderr).toContain(`refused a connection: it is from user ${stranger}`);
});

test("a program reaches an ensemble that accepts only TLS", async () => {
  const flags = await behindTls(await ensemble());
  const code = await run(
    "lock",
    "--program",
    program("turns"),
    ...flags,
    "--faults",
    "none",
    "--time",
    "1s",
    "-o",
    "keepMs=10",
  );
  expect(code, stdout + stderr).toBe(0);
});

test("Ctrl-C ends a recording with a verdict, which warns of a client that can bypass the relay", async () => {
  const relay = await listening(await ensemble());
  const client = await clientAt(relay.port);
  await client.request(write("one"));
  await client.request({ op: "getData", path: "/zookeeper/config" });
  await client.close();
  relay.process.kill("SIGINT");
  const ended = await relay.ended;
  expect(ended.stdout).toMatch(/^warning +a client read \/zookeeper\/config/m);
  expect(ended.stdout).not.toContain("ended early");
  expect(ended.code, ended.stdout + ended.stderr).toBe(0);
});

test(
  "a history that can grow no more breaks no connection, and the run does not hold",
  { tags: "soak" },
  async () => {
    const relay = await listening(await ensemble(), "ulimit -f 64");
    const client = await clientAt(relay.port);
    for (let count = 0; count < 300; count++)
      expect(await client.request(write(`${count}`))).toMatchObject({ response: { error: null } });
    await client.close();
    relay.process.kill("SIGINT");
    const ended = await relay.ended;
    expect(ended.stderr).toMatch(/the relay keeps forwarding, but records nothing from .*EFBIG/);
    expect(ended.stderr).not.toContain("internal error");
    expect(ended.code).toBe(70);
    const [, directory] = /(\S+)\/history\.jsonl/.exec(ended.stderr)!;
    expect(await main(["check", directory!]), stdout + stderr).toBe(2);
  },
);

test(
  "a history that fills the memory breaks no connection, and the run does not hold",
  { tags: "soak" },
  async () => {
    const relay = await listening(await ensemble(), "export NODE_OPTIONS=--max-old-space-size=100");
    let isFull = false;
    relay.process.stderr!.on(
      "data",
      (text) => (isFull ||= String(text).includes("would not fit into memory")),
    );
    const client = await clientAt(relay.port);
    const read = { op: "exists", path: `/${"x".repeat(100_000)}` } as const;
    for (let count = 0; count < 2000; count++) {
      expect(await client.request(read)).toMatchObject({ outcome: "answered" });
      if (isFull) break;
    }
    expect(await client.request(write("later"))).toMatchObject({ response: { error: null } });
    await client.close();
    relay.process.kill("SIGINT");
    const ended = await relay.ended;
    expect(ended.stdout, ended.stderr).toMatch(/^unknown +relay +It forwarded traffic without recording it/m);
    expect(ended.code).toBe(2);
  },
);
