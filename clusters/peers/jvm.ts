import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { type Conduct, Deviation, Struck } from "../../model/peers/index.ts";
import { packagePath } from "../host-tools/package-path.ts";
import { readWholeLines } from "../host-tools/whole-lines.ts";
import type { JavaProcess, Machine } from "./machine.ts";

/** The build does something that the peers cannot follow, and that need not be wrong. */
export class Unsupported extends Error {}

/** What the threads of the running server have reported (server.btm). */
export class Reports {
  /** Such as "promises 3": the thread of that server waits for a quorum of these. */
  readonly waits: Set<string> = new Set();
  /** The senders of the votes that the election has taken. */
  readonly took: Set<number> = new Set();
  /** The sessions whose timeouts a learner's PING has renewed. */
  readonly touched: Set<string> = new Set();
  election: string = "busy";
  handler: string = "";
  isHeld: boolean = false;
  isAtTick: boolean = false;
  reads: number = 0;
  syncs: number = 0;
  /** Zxids of the server. */
  proposed: number = 0;
  applied: number = 0;
  /** After a TRUNC or a lost record, the same zxid is applied again. */
  applications: number = 0;
  isStruck: boolean = false;
  exit: string | undefined;
}

const roundMs = 20;
/** A round counts only if the JVM has answered in it, so a busy machine gets more time. */
const roundsMax = { usual: 150, afterDiskError: 3 };
/** For a JVM that answers nothing at all. It may still be loading. */
const silentMsMax = { usual: 15_000, cold: 90_000 };
/** A new JVM costs no more. */
const stopMsMax = 2000;
const logLinesMax = 20_000;

const logSettings = ["logback.xml", "log4j.properties"];

const jvmFlags = [
  "-XX:+UseSerialGC",
  "-XX:TieredStopAtLevel=1",
  "-XX:-UsePerfData",
  "-Xms128m",
  "-Xmx320m",
  "-Xss512k",
  "-Dorg.jboss.byteman.transform.all=true",
  "-Dzookeeper.jmx.log4j.disable=true",
  // For releases that name no logger. A log without times cannot be checked.
  "-Dorg.slf4j.simpleLogger.showDateTime=true",
  "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss,SSS",
];

/** `report` quotes the JVM. Of that, only the exception's class stays the same from one episode to the next. */
function exited(report: string, expected: Conduct): Deviation {
  const exception = /\w+(?:Exception|Error)\b/.exec(report)?.[0];
  return new Deviation("exits", { kind: "exit", exception, value: report }, expected);
}

export function unanswered(expected: Conduct): Deviation {
  return new Deviation("no-answer", { kind: "nothing" }, expected);
}

/** The process in which the tested server starts again and again. */
export class Jvm {
  reports: Reports = new Reports();
  /** By the name of a file: how many of its bytes are synced. A file that is not listed is synced whole. */
  synced: Map<string, number> = new Map();
  log: string[] = [];
  /** The armed fault is a disk error, after which the server continues. */
  survivesFault: boolean = false;
  /** Why the process has ended. */
  end: Error | undefined;
  readonly #process: JavaProcess;
  readonly #timer: NodeJS.Timeout;
  #wake: (() => void) | undefined;
  #asked = 0;
  #answered = 0;
  #rounds = 0;
  #isCold = true;
  /** A stop or an exit stands for the end of a process, which would log nothing more. */
  #isStopped = false;

  static async launch(machine: Machine, rules: string, flags: readonly string[]): Promise<Jvm> {
    const folder = `${machine.folder}/jvm`;
    const settings = logSettings.map(
      (name) => [name, readFileSync(packagePath(`clusters/docker/images/root/conf/${name}`))] as const,
    );
    await machine.write(folder, new Map([...settings, ["rules.btm", Buffer.from(rules)]]));
    const agent = `-javaagent:${machine.bytemanJar}=script:${folder}/rules.btm,boot:${machine.bytemanJar}`;
    const classPath = `${folder}:${machine.classPath}`;
    return new Jvm(
      machine.java([...jvmFlags, ...flags, agent, "-cp", classPath, "org.apache.zookeeper.ZooKeeperMain"]),
    );
  }

  private constructor(process: JavaProcess) {
    this.#process = process;
    process.input.on("error", () => {});
    for (const output of process.outputs)
      readWholeLines(output, (lines) => {
        for (const line of lines.split("\n").slice(0, -1)) this.#read(line);
        this.wake();
      });
    this.#timer = setInterval(() => {
      this.#rounds++;
      this.wake();
    }, roundMs);
    void process.ended.then(() =>
      this.#ends(exited(`its JVM ended: ${this.#lastError()}`, { kind: "running" })),
    );
  }

  #ends(reason: Error): void {
    this.end ??= reason;
    clearInterval(this.#timer);
    this.#process.kill();
    this.wake();
  }

  #lastError(): string {
    return this.log.findLast((line) => /^(Caused by|Exception|Error)/.test(line)) ?? this.log.at(-1) ?? "";
  }

  #read(line: string): void {
    const { reports } = this;
    if (!line.startsWith("@")) return this.#readLog(line);
    const [event, first = "", second = ""] = line.split(" ");
    if (event === "@done") this.#answered++;
    else if (event === "@stops" || event === "@starts") this.#isStopped = event === "@stops";
    else if (event === "@waits") reports.waits.add(`${first} ${second}`);
    else if (event === "@election") reports.election = first;
    else if (event === "@took") Object.assign(reports, { election: "busy" }).took.add(Number(first));
    else if (event === "@touched") reports.touched.add(first);
    else if (event === "@handler") reports.handler = first;
    else if (event === "@held" || event === "@joined") reports.isHeld = event === "@held";
    else if (event === "@tick") reports.isAtTick = true;
    else if (event === "@reads") reports.reads++;
    else if (event === "@proposed") reports.proposed = Number(first);
    else if (event === "@applied") Object.assign(reports, { applied: Number(first) }).applications++;
    else if (event === "@struck") reports.isStruck ||= reports.exit === undefined;
    else if (event === "@exit") this.#exits(line.slice("@exit ".length));
    else if (event === "@renamed") this.synced.set(first, this.synced.get(second) ?? Infinity);
    else if (event === "@synced") {
      this.synced.set(second, Number(first));
      reports.syncs++;
    }
  }

  #exits(report: string): void {
    this.reports.exit ??= report;
    this.#isStopped = true;
  }

  #readLog(line: string): void {
    if (this.log.length < logLinesMax && !this.#isStopped) this.log.push(line);
    // Byteman only prints that it has disabled a rule.
    const rule = /error type checking rule (.*)/.exec(line)?.[1];
    if (rule !== undefined) this.#ends(new Unsupported(`the rule '${rule}' does not fit the build`));
    // The shell has ended. Its stack trace follows.
    if (line.startsWith('Exception in thread "main"')) setTimeout(() => this.#process.kill(), 200);
  }

  wake(): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.();
  }

  #next(): Promise<void> {
    return new Promise((resolve) => (this.#wake = resolve));
  }

  /** Sends commands, and waits until they are done. All earlier reports have then been read. */
  async tell(...commands: readonly string[]): Promise<void> {
    this.#asked += commands.length;
    this.#process.input.write(`${commands.join("\n")}\n`);
    const msMax = commands.includes("stop") ? stopMsMax : silentMsMax[this.#isCold ? "cold" : "usual"];
    const last = this.#rounds + msMax / roundMs;
    while (this.#answered < this.#asked) {
      if (this.#rounds > last)
        this.#ends(unanswered({ kind: "command", command: commands.at(-1)!.split(" ")[0]! }));
      if (this.end !== undefined) throw this.end;
      await this.#next();
    }
    this.#isCold &&= !commands.includes("stop");
  }

  /** Throws Struck if the armed fault has happened. */
  requireNoFault(): void {
    if (!this.reports.isStruck) return;
    this.reports.isStruck = false;
    throw new Struck();
  }

  /** The only wait for the server. Throws Deviation if it does not do `what` it must, and Struck. */
  async until<T>(what: Conduct, ready: () => T | undefined | false): Promise<T> {
    for (let rounds = 0, seen = this.#rounds; ;) {
      const { isStruck, exit } = this.reports;
      const value = isStruck && !this.survivesFault ? undefined : ready();
      if (value !== undefined && value !== false) return value;
      if (!this.survivesFault || exit !== undefined || rounds > roundsMax.afterDiskError)
        this.requireNoFault();
      if (this.end !== undefined) throw this.end;
      if (exit !== undefined) throw exited(exit, what);
      if (rounds > roundsMax.usual * (this.#isCold ? 3 : 1)) throw unanswered(what);
      if (seen === this.#rounds) await this.#next();
      else {
        await this.tell("nothing");
        seen = this.#rounds;
        rounds++;
      }
    }
  }

  /** Repeats an attempt until it succeeds, for the few things of which nothing tells. */
  async retry<T>(what: Conduct, attempt: () => Promise<T | undefined | false>): Promise<T> {
    for (let attempts = 0; attempts < roundsMax.usual * roundMs; attempts++) {
      const value = await attempt();
      if (value !== undefined && value !== false) return value;
      await Promise.all([sleep(1), this.tell("nothing")]);
      this.requireNoFault();
      if (this.reports.exit !== undefined) throw exited(this.reports.exit, what);
    }
    throw unanswered(what);
  }

  async close(): Promise<void> {
    this.#ends(new Error("closed"));
    await this.#process.ended;
  }
}
