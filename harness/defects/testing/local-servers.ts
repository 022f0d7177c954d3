import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { type Dialect, askServer, dialectOf, parseServerStatus } from "../../../clusters/index.ts";
import { bytemanJar, copyJarsLocally, jarsOfRelease } from "../../../clusters/testing/index.ts";

export const host = "127.0.0.1";

/** A place at which Byteman can stop one thread, to widen a race. */
export interface Hold {
  /** "server.ZooKeeperServer.startdata", below org.apache.zookeeper. */
  readonly method: string;
  /** In Byteman's words; "AT ENTRY" by default. */
  readonly at?: string;
  /** What the rule does in place of stopping the thread. */
  readonly action?: string;
}

export interface LocalSetup {
  readonly release: string;
  /** One voter is a standalone server. Of two voters, s2 leads. */
  readonly voters: number;
  readonly observers?: number;
  /** Lines of zoo.cfg for the server with this id. */
  readonly settings?: (id: number) => readonly string[];
  /** By their names. Without any, the servers run without Byteman. */
  readonly holds?: { readonly [name: string]: Hold };
}

const layout = "%d{ISO8601} [myid:%X{myid}] - %-5p [%t:%C{1}@%L] - %m%n";

const loggerFiles = {
  "logback.xml": `<configuration><appender name="C" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>${layout}</pattern></encoder></appender>
    <root level="INFO"><appender-ref ref="C"/></root></configuration>`,
  "log4j.properties": `log4j.rootLogger=INFO, C
    log4j.appender.C=org.apache.log4j.ConsoleAppender
    log4j.appender.C.layout=org.apache.log4j.PatternLayout
    log4j.appender.C.layout.ConversionPattern=${layout}`,
  "simplelogger.properties": `org.slf4j.simpleLogger.showDateTime=true
    org.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss,SSS`,
};

/** A stock server in a JVM of this machine. */
export class LocalServer {
  readonly name: string;
  readonly port: number;
  readonly dialect: Dialect;
  /** The output of all its processes. */
  log: string = "";
  readonly #folder: string;
  readonly #javaOptions: readonly string[];
  #process: ChildProcessWithoutNullStreams | undefined;

  constructor(name: string, port: number, dialect: Dialect, folder: string, javaOptions: readonly string[]) {
    this.name = name;
    this.port = port;
    this.dialect = dialect;
    this.#folder = folder;
    this.#javaOptions = javaOptions;
  }

  /** The number of its open files and sockets. */
  get descriptors(): number {
    return readdirSync(`/proc/${this.#process!.pid}/fd`).length;
  }

  start(): void {
    const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain";
    this.#process = spawn("java", [...this.#javaOptions, main, join(this.#folder, "zoo.cfg")], {
      cwd: this.#folder,
    });
    for (const output of [this.#process.stdout, this.#process.stderr])
      output.on("data", (chunk: Buffer) => (this.log += chunk.toString()));
  }

  async kill(): Promise<void> {
    if (this.#process?.kill("SIGKILL") === true) await once(this.#process, "close");
  }

  /** The next thread that comes to this place stops there. */
  arm(hold: string): void {
    writeFileSync(join(this.#folder, hold), "");
  }

  async holds(hold: string): Promise<void> {
    await expect.poll(() => existsSync(join(this.#folder, hold))).toBe(false);
  }

  /** Lets the thread continue that has been held for the longest time. */
  release(): void {
    this.#process!.stdin.write("\n");
  }

  /** Waits for a text in what it has logged after the first `from` characters. */
  async logs(text: string, from: number = 0): Promise<void> {
    await expect.poll(() => this.log.slice(from)).toContain(text);
  }

  async serves(): Promise<void> {
    await expect.poll(() => this.#role(), { interval: 200 }).not.toBe("none");
  }

  async #role(): Promise<string> {
    const reply = await askServer("srvr", { host, port: this.port });
    return reply.answered ? parseServerStatus(reply.text).role : "none";
  }
}

/** A test takes as many of these as its setup has. */
type LocalServers = readonly [LocalServer, LocalServer, LocalServer];

/** Servers s1, s2 and s3, which have not started yet. They end with the test. */
export async function localServers(setup: LocalSetup): Promise<LocalServers> {
  const { voters, observers = 0, settings = () => [] } = setup;
  const root = mkdtempSync(join(tmpdir(), "zabcheck-local-servers-"));
  const javaOptions = await prepareJava(root, setup);
  const ids = Array.from({ length: voters + observers }, (_, at) => at + 1);
  const members = await Array.fromAsync(ids, async (id) => {
    const type = id > voters ? "observer" : "participant";
    return `server.${id}=${host}:${await freePort()}:${await freePort()}:${type}`;
  });

  const servers = await Array.fromAsync(ids, async (id) => {
    const folder = join(root, `s${id}`);
    const port = await freePort();
    const configuration = [
      ...[`dataDir=${folder}`, `clientPortAddress=${host}`, `clientPort=${port}`],
      ...["tickTime=500", "initLimit=120", "syncLimit=60", "maxSessionTimeout=300000"],
      ...["admin.enableServer=false", "4lw.commands.whitelist=*", "preAllocSize=64"],
      ...(ids.length > 1 ? members : []),
      ...settings(id),
    ];
    mkdirSync(folder);
    writeFileSync(join(folder, "myid"), `${id}\n`);
    writeFileSync(join(folder, "zoo.cfg"), configuration.join("\n"));
    return new LocalServer(`s${id}`, port, dialectOf(setup.release), folder, javaOptions);
  });
  onTestFinished(async () => {
    await Promise.all(servers.map((server) => server.kill()));
    rmSync(root, { recursive: true, force: true });
  });
  return servers as unknown as LocalServers;
}

async function prepareJava(root: string, { release, holds }: LocalSetup): Promise<readonly string[]> {
  for (const [name, text] of Object.entries(loggerFiles)) writeFileSync(join(root, name), text);
  const jars = await jarsOfRelease(release, copyJarsLocally, () => {});
  const options = ["-cp", [root, ...jars].join(delimiter), "-Xmx128m", "-XX:TieredStopAtLevel=1"];
  if (holds === undefined) return options;

  const script = join(root, "holds.btm");
  writeFileSync(script, Object.entries(holds).map(ruleOf).join("\n"));
  return [...options, `-javaagent:${await bytemanJar(copyJarsLocally, () => {})}=script:${script}`];
}

/** Only one thread can delete the file that arms the rule. It then waits for a byte of input. */
function ruleOf([name, { method, at = "AT ENTRY", action = "System.in.read()" }]: [string, Hold]): string {
  const dot = method.lastIndexOf(".");
  return `RULE ${name}
CLASS org.apache.zookeeper.${method.slice(0, dot)}
METHOD ${method.slice(dot + 1)}
${at}
BIND armed = new java.io.File("${name}")
IF armed.delete()
DO ${action}
ENDRULE
`;
}

const usedPorts = new Set<number>();

/** A port of the loopback that nobody has, and that no earlier call has returned. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, host);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  if (usedPorts.has(port)) return freePort();
  usedPorts.add(port);
  return port;
}
