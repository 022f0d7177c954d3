import { type ChildProcessWithoutNullStreams, execFile, spawn } from "node:child_process";
import { randomInt, randomUUID } from "node:crypto";
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { sumBy } from "../../../checkers/support/collections.ts";

/** A process that hangs in the kernel ignores SIGKILL. */
const killRoundsMax = 100;
const killPauseMs = 10;
const groupPollMs = 100;

/*
 * Any user can read a mark and copy it. These two prove that a process is a node's: nobody can join the
 * group of another session, or read the variables of another user's process.
 */
const nodeGroups = new Set<number>();
const nodeSecret = randomUUID();

/**
 * A daemon leaves its group and its parent, so it is recognised by a number that it inherits. That is in the
 * name of a variable, as in Jenkins. Servers such as nginx overwrite their variables with a title, so it is
 * also their limit on file locks, which Linux shows and does not enforce (getrlimit(2)).
 */
export function newMark(): string {
  return String(randomInt(1e13, 1e14));
}

/** Runs a command line in a process group of its own, with a mark. */
export function spawnMarked(
  line: string,
  mark: string,
  environment: NodeJS.ProcessEnv,
): ChildProcessWithoutNullStreams {
  // The option is -w in dash, and -x in bash.
  const script = `{ ulimit -S -w ${mark} || ulimit -S -x ${mark}; } 2>/dev/null; exec sh -c "$1"`;
  const env = {
    ...process.env,
    ...environment,
    [`ZABCHECK_PROCESS_${mark}`]: "1",
    ZABCHECK_SECRET: nodeSecret,
  };
  const child = spawn("sh", ["-c", script, "sh", line], { detached: true, env });
  if (child.pid !== undefined) nodeGroups.add(child.pid);
  return child.once("exit", () => forgetWhenEmpty(child.pid!));
}

/** The number of an empty group can go to anybody's next process. */
function forgetWhenEmpty(group: number): void {
  try {
    process.kill(-group, 0);
  } catch (error) {
    // With EPERM, its members have changed to another user.
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return void nodeGroups.delete(group);
  }
  setTimeout(forgetWhenEmpty, groupPollMs, group).unref();
}

export interface UserProcess {
  readonly id: number;
  /** True if it stems from a command of `spawnMarked`. */
  readonly isOfNode: boolean;
}

/** The living processes that can create a socket as this user. There are none without /proc. */
export function processesOfUser(uid: number): readonly UserProcess[] {
  const all = livingProcesses();
  const ofNodes = withDescendants(
    all,
    ({ id, group }) => nodeGroups.has(group) || readOfProcess(id, "environ").includes(nodeSecret),
  );
  // The real, effective, saved and file system uid.
  const uidsOf = (id: number): readonly string[] =>
    /^Uid:\t(.*)$/m.exec(readOfProcess(id, "status"))?.[1]!.split("\t") ?? [];
  return all
    .filter(({ id }) => uidsOf(id).includes(String(uid)))
    .map(({ id }) => ({ id, isOfNode: ofNodes.has(id) }));
}

/** Starts a script whose input ends when this process dies, for any reason. Returns that input. */
export function startWatchdog(script: string, ...words: readonly string[]): NodeJS.WritableStream {
  const watchdog = spawn("sh", ["-c", script, "sh", ...words], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  watchdog.on("error", () => {});
  return watchdog.stdin.on("error", () => {});
}

/**
 * All processes that a command has started. Without /proc, as on macOS, these are only those of its group.
 * They are killed if zabcheck dies.
 */
export class ProcessTree {
  readonly #group: number;
  readonly #mark: string;
  readonly #watchdog: NodeJS.WritableStream;
  #frozen: readonly number[] = [];
  #killed: Promise<void> | undefined;

  /** `group` leads a process group, and has `mark`. */
  constructor(group: number, mark: string) {
    this.#group = group;
    this.#mark = mark;
    // The last line of its input has the frozen processes.
    this.#watchdog = startWatchdog(`while read line; do frozen=$line; done; [ "$frozen" = none ] ||
      kill -9 -${group} $frozen $(grep -ls ${mark} /proc/[0-9]*/environ /proc/[0-9]*/limits | cut -d/ -f3)`);
  }

  /**
   * Stops the command and its descendants. A daemon keeps running, as it does when its starter pauses, unless
   * only daemons are left.
   */
  freeze(): void {
    const family = this.#members(() => false);
    this.#frozen = family.length > 0 ? family : this.#withDaemons();
    this.#watchdog.write(`${this.#frozen.join(" ")}\n`);
    this.#signal("SIGSTOP", this.#frozen);
  }

  thaw(): void {
    this.#signal("SIGCONT", this.#frozen);
    if (this.#frozen.length > 0) this.#watchdog.write("\n");
    this.#frozen = [];
  }

  /** The memory that the command and its descendants hold. */
  async residentBytes(): Promise<number> {
    const all = await sizedProcesses();
    const members = new Set(this.#members(() => false, all));
    return sumBy(all, ({ id, bytes }) => (members.has(id) ? bytes() : 0));
  }

  /** Asks the group to end. Its members know best how to end the others. */
  terminate(): void {
    this.#signal("SIGTERM");
  }

  /** Resolves when all are gone, daemons included. */
  kill(): Promise<void> {
    return (this.#killed ??= this.#killAll());
  }

  async #killAll(): Promise<void> {
    for (let round = 0; round < killRoundsMax; round++) {
      const left = this.#withDaemons();
      this.#signal("SIGKILL", left);
      if (left.length === 0) break;
      await delay(killPauseMs);
    }
    this.#frozen = [];
    this.#watchdog.end("none\n");
  }

  #withDaemons(): readonly number[] {
    return this.#members((id) =>
      (readOfProcess(id, "environ") + readOfProcess(id, "limits")).includes(this.#mark),
    );
  }

  /** The living processes of the group, those that `isMarked` accepts, and the descendants of both. */
  #members(isMarked: (id: number) => boolean, all = livingProcesses()): readonly number[] {
    return [...withDescendants(all, ({ id, group }) => group === this.#group || isMarked(id))];
  }

  #signal(name: NodeJS.Signals, others: readonly number[] = []): void {
    for (const id of [-this.#group, ...others]) {
      try {
        process.kill(id, name);
      } catch {
        // It has ended.
      }
    }
  }
}

interface LivingProcess {
  readonly id: number;
  readonly parent: number;
  readonly group: number;
}

/** The ids of the processes that `isRoot` accepts, and of their descendants. */
function withDescendants(
  all: readonly LivingProcess[],
  isRoot: (each: LivingProcess) => boolean,
): Set<number> {
  const members = new Set(all.filter(isRoot).map(({ id }) => id));
  // The loop also visits the ids that it adds.
  for (const member of members) for (const { id, parent } of all) if (parent === member) members.add(id);
  return members;
}

type SizedProcess = LivingProcess & { readonly bytes: () => number };

let pendingList: Promise<readonly SizedProcess[]> | undefined;

/** Trees that are measured at the same moment share one list. */
function sizedProcesses(): Promise<readonly SizedProcess[]> {
  return (pendingList ??= listWithSizes().finally(() => (pendingList = undefined)));
}

async function listWithSizes(): Promise<readonly SizedProcess[]> {
  // Pages of files are left out: copies share them, and Linux counts them as available.
  const anonymousBytes = (id: number): number =>
    1024 * Number(/^RssAnon:\s+(\d+) kB/m.exec(readOfProcess(id, "status"))?.[1] ?? 0);
  if (existsSync("/proc"))
    return livingProcesses().map((each) => ({ ...each, bytes: () => anonymousBytes(each.id) }));

  const { stdout } = await promisify(execFile)("ps", ["-A", "-o", "pid,ppid,pgid,rss"]);
  return Array.from(stdout.matchAll(/(\d+) +(\d+) +(\d+) +(\d+)/g), ([, id, parent, group, kibibytes]) => ({
    id: Number(id),
    parent: Number(parent),
    group: Number(group),
    bytes: () => 1024 * Number(kibibytes),
  }));
}

function livingProcesses(): readonly LivingProcess[] {
  const ids = existsSync("/proc") ? readdirSync("/proc").map(Number).filter(Number.isInteger) : [];
  return ids.flatMap((id) => {
    // The name comes before these fields. It is in parentheses, and may contain some itself (proc(5)).
    const stat = readOfProcess(id, "stat");
    const [state, parent, group] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return stat === "" || state === "Z" ? [] : { id, parent: Number(parent), group: Number(group) };
  });
}

/** Empty if the process has ended, or belongs to somebody else. */
function readOfProcess(id: number, file: "stat" | "status" | "environ" | "limits"): string {
  try {
    return readFileSync(`/proc/${id}/${file}`, "latin1");
  } catch {
    return "";
  }
}
