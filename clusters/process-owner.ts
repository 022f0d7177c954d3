import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";
import { z } from "zod";

/**
 * Identifies the process that owns a resource on a machine, so that it is not confused with a later process
 * with the same id.
 */
export interface Owner {
  readonly pid: number;
  /** When the process started, in the kernel's ticks since boot; "" if unknown. */
  readonly start: string;
  readonly host: string;
  /** The boot id of that host; "" if unknown. */
  readonly boot: string;
  /** The process-id namespace. Inside a container, the same id means another process. */
  readonly namespace: string;
}

/** Owners as they are recorded in files. */
export const ownerSchema: z.ZodType<Owner> = z.object({
  pid: z.int(),
  start: z.string(),
  host: z.string(),
  boot: z.string(),
  namespace: z.string(),
});

export type Liveness = "alive" | "dead" | "unknown";

/** This process, or another one on this machine. */
export function thisOwner(pid: number = process.pid): Owner {
  return {
    pid,
    start: startOf(pid) ?? "",
    host: hostname(),
    boot: bootOf(),
    namespace: namespaceOf(),
  };
}

/**
 * Whether that process is still running; "unknown" for processes on another machine, or in another container
 * on this one.
 */
export function livenessOf(owner: Owner, here: Owner = thisOwner()): Liveness {
  if (owner.host !== here.host) return "unknown";
  if (owner.boot !== here.boot) return "dead";
  if (owner.namespace !== here.namespace) return "unknown";
  if (!exists(owner.pid)) return "dead";
  const start = startOf(owner.pid);
  return start === undefined || owner.start === "" || start === owner.start ? "alive" : "dead";
}

function exists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return stateOf(pid) !== "Z";
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}

/** The fields of /proc/PID/stat after the command's name, which may itself contain spaces and parentheses. */
function statFields(pid: number): readonly string[] | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, "utf8");
    return text.slice(text.lastIndexOf(")") + 2).split(" ");
  } catch {
    return undefined;
  }
}

function stateOf(pid: number): string | undefined {
  return statFields(pid)?.[0];
}

/** `starttime` is field 22 in proc(5), and `statFields` begins at field 3. */
function startOf(pid: number): string | undefined {
  return statFields(pid)?.[19];
}

function bootOf(): string {
  try {
    return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  } catch {
    return "";
  }
}

function namespaceOf(): string {
  try {
    return readlinkSync("/proc/self/ns/pid");
  } catch {
    return "";
  }
}
