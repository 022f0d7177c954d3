import { serversOf } from "../../../model/fault.ts";
import { traceContainerOf } from "../engine/containers.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { type FaultEntry, heldDead, hits, type Mechanism } from "./effect.ts";
import { probeTrace } from "./log-writes.ts";

/** The threads that active faults hold, or held until their server was killed. */
const heldThreads = new WeakMap<DockerServer, ReadonlySet<string>>();

/** Longer than any run, in µs. The thread continues when strace ends. */
const endlessUs = 86_400_000_000;

/**
 * Holds threads of a server. strace delays whatever system call they make next. Holding a busy thread can
 * stall the whole server: under constant writes, this happened about once in six times. With an idle thread
 * it did not happen. A follower whose SyncThread is held sends no ACK, so its leader drops it after
 * `syncLimit`.
 */
export const threads: Mechanism = {
  undo: (member, fault) =>
    fault.kind === "hold-thread" ? [{ step: "remove", container: containerOf(member, fault.thread) }] : [],
  async reconcile(member, inForce) {
    const before = heldThreads.get(member) ?? new Set();
    const wanted = new Set(hits(member.name, inForce, "hold-thread").map(({ thread }) => thread));
    heldThreads.set(member, wanted);
    for (const thread of before) if (!wanted.has(thread)) await member.endTrace(containerOf(member, thread));
    if (heldDead(member.name, inForce)) return;
    for (const thread of wanted) {
      if (before.has(thread)) continue;
      // The arguments of trace-thread.sh: the thread, the system calls to watch, and what to do to them.
      const traceArguments = [thread, "all", `inject=all:delay_enter=${endlessUs}`];
      await member.trace(containerOf(member, thread), traceArguments);
    }
  },
};

export const holdThread: FaultEntry = {
  how: "strace delays the thread's next system call",
  mechanisms: [threads],
  probe: probeTrace,
  refuse(fault, ensemble) {
    const dead = serversOf(fault).find((server) => heldDead(server, ensemble.inForce()));
    return Promise.resolve(dead === undefined ? undefined : `${dead} is dead, and has no threads`);
  },
};

/** Whether the active fault that holds this thread has found it. */
export function hasHeld(member: DockerServer, thread: string): Promise<boolean> {
  return member.hasTraced(containerOf(member, thread));
}

function containerOf({ plan }: DockerServer, thread: string): string {
  return traceContainerOf(plan, `held-${thread}`);
}
