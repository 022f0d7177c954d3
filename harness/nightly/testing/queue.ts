import { spawn, spawnSync, type ChildProcess } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue } from "bullmq";
import { Redis } from "ioredis";
import { afterAll, afterEach, beforeAll, beforeEach } from "vitest";
import { nightlyFiles, nightlyRunsOfPlan, type NightlySummary } from "../../../results/nightly/index.ts";
import { installedCommand } from "../../testing/index.ts";
import { queueName } from "../queue/orders.ts";

/**
 * Says whether tests that need Redis can run: `describe.skipIf(reason !== undefined)`. Throws if there is
 * none and ZABCHECK_REQUIRE_DOCKER=1 is set, as for tests that need Docker, because a skipped test would then
 * hide a problem.
 */
export function redisForTests(): { readonly reason: string | undefined; title(name: string): string } {
  const { error } = spawnSync("redis-server", ["--version"]);
  const reason = error === undefined ? undefined : "there is no redis-server";
  if (reason !== undefined && process.env["ZABCHECK_REQUIRE_DOCKER"] === "1") throw new Error(reason);
  if (reason !== undefined) console.warn(`tests of the queue are skipped: ${reason}`);
  return { reason, title: (name) => (reason === undefined ? name : `${name} (skipped: ${reason})`) };
}

/** A Redis server for tests, on the loopback. It stores nothing. */
export class TestRedis {
  readonly port: number;
  #server: ChildProcess | undefined;
  readonly #folder: string;

  private constructor(port: number) {
    this.port = port;
    this.#folder = mkdtempSync(join(tmpdir(), "zabcheck-redis-"));
  }

  static async start(): Promise<TestRedis> {
    const redis = new TestRedis(await freePort());
    await redis.begin();
    return redis;
  }

  get url(): string {
    return `redis://127.0.0.1:${this.port}`;
  }

  /** Starts empty, even after `end`. */
  async begin(): Promise<void> {
    const words = ["--port", String(this.port), "--bind", "127.0.0.1", "--save", "", "--appendonly", "no"];
    this.#server = spawn("redis-server", [...words, "--dir", this.#folder], { stdio: "ignore" });
    const client = this.client();
    try {
      await client.ping();
    } finally {
      client.disconnect();
    }
  }

  client(): Redis {
    return new Redis(this.url, { retryStrategy: () => 50, maxRetriesPerRequest: null }).on(
      "error",
      () => undefined,
    );
  }

  async end(): Promise<void> {
    const server = this.#server;
    if (server === undefined || server.exitCode !== null) return;
    const ended = new Promise((resolve) => server.once("exit", resolve));
    server.kill("SIGKILL");
    await ended;
  }

  async remove(): Promise<void> {
    await this.end();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

export async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return port;
}

/** A running zabcheck and its output. */
export interface Started {
  readonly child: ChildProcess;
  said(): string;
  readonly ended: Promise<{ readonly code: number | null; readonly stdout: string; readonly stderr: string }>;
}

export function start(command: readonly string[], words: readonly string[]): Started {
  const [program = "", ...first] = command;
  const child = spawn(program, [...first, ...words], { stdio: ["ignore", "pipe", "pipe"] });
  let [stdout, stderr] = ["", ""];
  child.stdout.setEncoding("utf8").on("data", (text: string) => (stdout += text));
  child.stderr.setEncoding("utf8").on("data", (text: string) => (stderr += text));
  const ended = new Promise<{ code: number | null; stdout: string; stderr: string }>((resolve) =>
    child.once("close", (code) => resolve({ code, stdout, stderr })),
  );
  return { child, said: () => stderr, ended };
}

/** Waits for a condition. Throws after a minute. */
export async function until(holds: () => boolean | Promise<boolean>, what: string): Promise<void> {
  const deadline = performance.now() + 60_000;
  while (!(await holds())) {
    if (performance.now() > deadline) throw new Error(`not within a minute: ${what}`);
    await sleep(20);
  }
}

/** The setup for tests of the queue. Registers vitest's hooks, and deletes everything after each test. */
export class QueueSetting {
  folder = "";
  redis!: TestRedis;
  /** The queue as BullMQ sees it. */
  queue!: Queue;
  #command: readonly string[] = [];
  #client!: Redis;
  #started: Started[] = [];

  constructor() {
    beforeAll(async () => {
      this.#command = await installedCommand();
      this.redis = await TestRedis.start();
    });
    afterAll(async () => this.redis.remove());
    beforeEach(() => {
      this.folder = mkdtempSync(join(tmpdir(), "zabcheck-queue-"));
      this.#client = this.redis.client();
      this.queue = new Queue(queueName, { connection: this.#client });
      this.queue.on("error", () => undefined);
    });
    afterEach(async () => {
      for (const { child } of this.#started) child.kill("SIGKILL");
      await Promise.all(this.#started.map(({ ended }) => ended));
      this.#started = [];
      await this.#client.flushall();
      await this.queue.close();
      this.#client.disconnect();
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  get client(): Redis {
    return this.#client;
  }

  zabcheck(...words: readonly string[]): Started {
    const one = start(this.#command, [...words, "--queue", this.redis.url]);
    this.#started.push(one);
    return one;
  }

  worker(name: string): Started {
    const words = ["--processors", "1", "--lock", "2s", "--results", join(this.folder, name)];
    return this.zabcheck("worker", ...words);
  }

  nightly(plan: object): Started {
    const path = join(this.folder, "small.json");
    writeFileSync(path, JSON.stringify(plan));
    return this.zabcheck("nightly", path, "--results", join(this.folder, "results"), "--json");
  }

  /** The directory of the newest nightly run. */
  get nightlyRun(): string {
    return nightlyRunsOfPlan(join(this.folder, "results"), "small").at(-1) ?? "";
  }

  get journal(): string {
    return readFileSync(join(this.nightlyRun, nightlyFiles.journal), "utf8");
  }
}

/** The summary of a plan that has ended, early or not. */
export async function summaryOf(nightly: Started): Promise<NightlySummary> {
  const { code, stdout, stderr } = await nightly.ended;
  if (code === null || code > 2) throw new Error(`exit code ${code ?? "unknown"}: ${stderr}`);
  return (JSON.parse(stdout) as { summary: NightlySummary }).summary;
}
