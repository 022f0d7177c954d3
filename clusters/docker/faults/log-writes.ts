import type { DiskOperation, Fault } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { traceContainerOf, traceHost } from "../engine/containers.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { tryOut } from "../engine/try-out.ts";
import { heldDead, hits, type Mechanism, type ProbeEnvironment } from "./effect.ts";
import { oneLine } from "../../host-tools/tool.ts";

/** The strace that is attached to a server. */
interface Trace {
  /** Identifies the server's process: the time at which its container was started. */
  readonly startedAt: string;
  /** The result of `traceArguments`, joined by spaces for comparison. */
  readonly words: string;
}

const traces = new WeakMap<DockerServer, Trace>();

/**
 * Makes the system calls with which a server writes its log fail or take longer. strace runs in a separate
 * container, which shares the server's process-id namespace and ends with the server.
 */
export const logWrites: Mechanism = {
  undo: (member) => [{ step: "remove", container: containerOf(member) }],
  async reconcile(member, inForce) {
    const words = traceArguments(member.name, inForce);
    const hasFault = words.length > 0;
    const current = traces.get(member);
    if (current === undefined && !hasFault) return;

    const { running, startedAt } = await member.state();
    const needsTrace = hasFault && running && !heldDead(member.name, inForce);
    const wanted: Trace = { startedAt, words: words.join(" ") };
    // A trace ends with its process. So after a restart, even the same arguments need a new trace.
    const isUpToDate = current?.startedAt === wanted.startedAt && current.words === wanted.words;
    if (needsTrace && isUpToDate) return;

    if (current !== undefined) {
      traces.delete(member);
      await member.endTrace(containerOf(member));
    }
    if (needsTrace) {
      traces.set(member, wanted);
      await member.trace(containerOf(member), [logThread, ...words]);
    }
  },
  async findLeftover(member) {
    return (await member.isTraced())
      ? "is still traced, so that one of its threads is late or fails"
      : undefined;
  },
};

/** How many system calls have failed or were delayed. trace-thread.sh lists each as soon as it begins. */
export async function diskFaultHits(member: DockerServer): Promise<number> {
  // strace writes a call like "fdatasync(42", so the lines with a parenthesis are counted.
  const { output } = await member.side.run(`cat /logs/.injected-calls 2>/dev/null | grep -c '('`);
  return Number(output);
}

/** The thread that writes the log. */
const logThread = "SyncThread";

function containerOf({ plan }: DockerServer): string {
  return traceContainerOf(plan, logThread);
}

/**
 * The arguments of trace-thread.sh after the thread: the calls to watch, then the effect on each. A failing
 * fsync gives ["fdatasync", "inject=fdatasync:error=EIO"]. Empty if no fault hits this server's disk.
 */
function traceArguments(server: ServerName, inForce: readonly Fault[]): readonly string[] {
  const fails = new Set<DiskOperation>();
  let delayMs = 0;
  for (const fault of hits(server, inForce, "disk-error", "slow-disk")) {
    if (fault.kind === "disk-error") fails.add(fault.operation);
    if (fault.kind === "slow-disk") delayMs += fault.delayMs;
  }
  // strace takes the delay in microseconds.
  const delay = delayMs > 0 ? [`delay_enter=${Math.round(delayMs * 1000)}`] : [];
  const errorIf = (operation: DiskOperation): string[] => (fails.has(operation) ? ["error=EIO"] : []);
  const injections = [
    // Java's FileChannel.force(false), which only the log uses.
    { call: "fdatasync", effects: [...errorIf("fsync"), ...delay] },
    // The thread uses this call only to allocate the space of a new log, before its first record.
    { call: "pwrite64", effects: delay },
    { call: "write", effects: errorIf("write") },
  ].filter(({ effects }) => effects.length > 0);
  if (injections.length === 0) return [];
  const calls = injections.map(({ call }) => call).join(",");
  return [calls, ...injections.map(({ call, effects }) => `inject=${call}:${effects.join(":")}`)];
}

/** Tries strace in a temporary container. Returns the reason if it cannot make a system call fail there. */
export async function probeTrace({
  engine,
  labels,
  toolsImage,
}: ProbeEnvironment): Promise<string | undefined> {
  const script = [
    // A background process opens a file every 10 ms (`select` sleeps), until that fails or 30 s are over.
    `perl -e 'for (1..3000) { open(F, ">", "/tmp/x") or exit; select(undef, undef, undef, 0.01) }' &`,
    // strace attaches to that process, makes its next open fail, and ends with it.
    "strace -qq -o /tmp/trace -e inject=openat:error=EIO -p $! 2>/tmp/error",
    // Unless the trace shows the injected error, print strace's complaint and fail.
    "grep -q INJECTED /tmp/trace || { cat /tmp/error; false; }",
  ].join("\n");
  const { code, output } = await tryOut(engine, labels, { image: toolsImage, script, host: traceHost });
  return code === 0 ? undefined : `strace does not work in containers on this machine: ${oneLine(output)}`;
}
