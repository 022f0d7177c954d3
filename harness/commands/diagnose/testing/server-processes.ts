/* Stock servers as processes on loopback addresses, so that a test can kill and freeze each alone. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, openSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { askServer, connectToServer } from "../../../../clusters/index.ts";
import type { ZnodeRequest } from "../../../../model/index.ts";

export const ports = {
  client: 21_810,
  admin: 21_811,
  observers: 21_812,
  quorum: 21_813,
  election: 21_814,
} as const;

/** A server notices a silent peer after 5 s, which leaves time to ask before that. */
const usualSettings = [
  "tickTime=500",
  "initLimit=16",
  "syncLimit=10",
  "standaloneEnabled=false",
  "skipACL=yes",
];
const usualFlags = [
  "-XX:TieredStopAtLevel=1",
  "-XX:+UseSerialGC",
  "-Xmx128m",
  "-Dzookeeper.jmx.log4j.disable=true",
  "-Dzookeeper.forceSync=no",
  "-Dzookeeper.preAllocSize=8",
  "-Dzookeeper.fastleader.maxNotificationInterval=1000",
];

/** Repeats `attempt` until it succeeds, and says whether it did in time. */
export async function within(limitMs: number, attempt: () => Promise<boolean>): Promise<boolean> {
  const untilMs = performance.now() + limitMs;
  while (!(await attempt())) {
    if (performance.now() > untilMs) return false;
    await sleep(100);
  }
  return true;
}

export class ServerProcesses implements AsyncDisposable {
  readonly #folder: string;
  readonly #jars: string;
  readonly #running = new Map<number, ChildProcess>();
  readonly #frozen = new Set<number>();

  /** `jars` is a folder that `resolveClassPath` has filled. */
  constructor(folder: string, jars: string) {
    this.#folder = folder;
    this.#jars = jars;
  }

  /** Each test process has its own addresses. */
  hostOf(id: number): string {
    return `127.${64 + (process.pid % 64)}.${(process.pid >> 6) % 256}.${id}`;
  }

  /** Those that are neither dead nor frozen. */
  get awake(): readonly number[] {
    return [...this.#running.keys()].filter((id) => !this.#frozen.has(id));
  }

  /** Writes the server's zoo.cfg, for its next start. */
  configure(id: number, lines: readonly string[]): void {
    const data = join(this.#folder, `zk${id}`);
    mkdirSync(join(data, "version-2"), { recursive: true });
    writeFileSync(join(data, "myid"), `${id}\n`);
    const admin = [`admin.serverAddress=${this.hostOf(id)}`, `admin.serverPort=${ports.admin}`];
    const client = [`clientPortAddress=${this.hostOf(id)}`, `clientPort=${ports.client}`];
    const all = [`dataDir=${data}`, ...usualSettings, ...admin, ...client, ...lines];
    writeFileSync(join(data, "zoo.cfg"), all.join("\n"));
  }

  start(id: number): void {
    const data = join(this.#folder, `zk${id}`);
    const log = openSync(join(data, "zookeeper.log"), "a");
    const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
    const classPath = ["-cp", `${this.#jars}:${this.#jars}/lib/*`];
    const options = [...usualFlags, ...classPath, main, join(data, "zoo.cfg")];
    this.#running.set(id, spawn("java", options, { stdio: ["ignore", log, log] }));
  }

  /** Starts a server that hangs when it stores its leader's epoch. By then, the leader counts it as synced. */
  startStuck(id: number): void {
    execFileSync("mkfifo", [this.#epochDraft(id)]);
    this.start(id);
  }

  async kill(id: number): Promise<void> {
    const child = this.#running.get(id);
    this.#running.delete(id);
    this.#frozen.delete(id);
    if (child?.kill("SIGKILL")) await once(child, "exit");
    rmSync(this.#epochDraft(id), { force: true });
  }

  freeze(id: number): void {
    if (this.#running.get(id)?.kill("SIGSTOP")) this.#frozen.add(id);
  }

  thaw(id: number): void {
    if (this.#frozen.delete(id)) this.#running.get(id)!.kill("SIGCONT");
  }

  /** Its response to srvr; empty if there is none. */
  async srvr(id: number): Promise<string> {
    const reply = await askServer("srvr", { host: this.hostOf(id), port: ports.client, timeoutMs: 1000 });
    return reply.answered ? reply.text : "";
  }

  /** True if any server acknowledges the request. */
  async acknowledges(request: ZnodeRequest, ids: readonly number[] = this.awake): Promise<boolean> {
    const attempt = async (id: number): Promise<void> => {
      const address = { server: `zk${id}`, host: this.hostOf(id), port: ports.client };
      const limits = { sessionTimeoutMs: 10_000, connectTimeoutMs: 2000, requestTimeoutMs: 2000 };
      const session = await connectToServer({ ...address, ...limits });
      if (!session.connected) throw new Error(session.reason);
      const result = await session.client.request(request);
      session.client.disconnect();
      if (result.outcome !== "answered" || result.response.error !== null) throw new Error("it failed");
    };
    return Promise.any(ids.map(attempt)).then(
      () => true,
      () => false,
    );
  }

  writes(): Promise<boolean> {
    return this.acknowledges({ op: "create", path: "/n", data: "", mode: "persistent-sequential" });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#running.keys()].map((id) => this.kill(id)));
  }

  #epochDraft(id: number): string {
    return join(this.#folder, `zk${id}`, "version-2", "currentEpoch.tmp");
  }
}
