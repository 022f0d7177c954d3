import { OperationError, serversOf, traitsOf } from "../../../model/index.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { tryOut } from "../engine/try-out.ts";
import {
  type DockerEnsemble,
  type FaultEntry,
  heldDead,
  isRemoved,
  type Mechanism,
  type ProbeEnvironment,
} from "./effect.ts";
import { oneLine } from "../../host-tools/tool.ts";
import { logWrites } from "./log-writes.ts";

/** Keeps a server running, dead or frozen. */
export const lifecycle: Mechanism = {
  undo: (member) => [
    { step: "unpause", container: member.serverContainer },
    { step: "start", container: member.serverContainer },
  ],
  async reconcile(member, inForce, ensemble) {
    const traits = inForce
      .filter((fault) => serversOf(fault).includes(member.name))
      .map(({ kind }) => traitsOf(kind));
    if (heldDead(member.name, inForce)) {
      if (member.isKilled) return;
      if (traits.some(({ disk }) => disk === "loses-unsynced")) await cutPower(member, ensemble);
      await (traits.some(({ process }) => process === "killed") ? member.killServer() : member.stopServer());
      // This does nothing unless the power was cut.
      await replaceDisk(member, ensemble);
      return;
    }
    // A server that exited by itself stays dead, because that is a finding and not a fault.
    if (member.isKilled) await start(member, ensemble);
    const state = await member.state();
    const shouldBePaused = traits.some(({ process }) => process === "frozen");
    if (!state.running || state.paused === shouldBePaused) return;
    await (shouldBePaused ? member.pauseServer() : member.unpauseServer());
  },
  async findLeftover(member) {
    if (member.isKilled) return "was stopped by a fault and could not be started again";
    const { running, paused, outOfMemory, exitCode } = await member.state();
    if (running) return paused ? "is still frozen" : undefined;
    if (outOfMemory) return "was killed because its container ran out of memory";
    // Java never exits with these codes by itself.
    if (exitCode === 137) return "was killed by somebody else (SIGKILL)";
    return exitCode === 143 ? "was stopped by somebody else (SIGTERM)" : undefined;
  },
};

/**
 * Starts a dead server. A server that was dead when it was added back to the ensemble does not know that it
 * is a member, and would exit. So it gets its original configuration. Throws OperationError "disk" if it has
 * no working disk after a power cut.
 */
export async function start(member: DockerServer, ensemble: DockerEnsemble): Promise<void> {
  await replaceDisk(member, ensemble);
  if (await hasForgottenItself(member, ensemble)) await member.resetConfiguration();
  await member.startServer();
}

/** True if a dead server does not know that it is a member of the ensemble. */
export async function hasForgottenItself(member: DockerServer, ensemble: DockerEnsemble): Promise<boolean> {
  return !isRemoved(member.name, ensemble.inForce()) && !(await member.namesItself());
}

/** Servers whose disk lost power and was not replaced yet. */
const unpoweredServers = new WeakSet<DockerServer>();

/**
 * The server is frozen first, so that it does not notice the loss of its disk. In a power cut, everything
 * ends at once.
 */
async function cutPower(member: DockerServer, { disks }: DockerEnsemble): Promise<void> {
  if (disks === undefined) throw new Error("no disks were prepared");
  const { running, paused } = await member.state();
  if (!running) return;
  if (!paused) await member.pauseServer();
  unpoweredServers.add(member);
  await disks.cutPower(member.name);
}

/** A server on a disk without power would see errors, and would be blamed for its reaction. */
async function replaceDisk(member: DockerServer, { disks }: DockerEnsemble): Promise<void> {
  if (disks === undefined || !unpoweredServers.has(member)) return;
  // The new disk has a file with this name. If the container does not see it, it still has the old disk.
  const mark = await disks.replace(member.name);
  if (!(await member.files.has(`/data/${mark}`))) {
    throw new OperationError(
      "disk",
      `${member.name} would start on the disk whose power was cut, because something else uses its volume`,
      "run `docker ps --filter volume=NAME` to see which container mounts it",
    );
  }
  unpoweredServers.delete(member);
}

/** A server that is started again also has to be traced again. */
export const lifeMechanisms: readonly Mechanism[] = [lifecycle, logWrites];

export const kill: FaultEntry = {
  how: "the Engine sends SIGKILL",
  mechanisms: lifeMechanisms,
};
export const stop: FaultEntry = {
  how: "the Engine sends SIGTERM, and SIGKILL if the server does not end",
  mechanisms: lifeMechanisms,
};
export const pause: FaultEntry = {
  how: "the Engine freezes the container",
  mechanisms: lifeMechanisms,
  probe: probePause,
};

/** A rootless Engine may have no freezer. */
async function probePause({ engine, labels, toolsImage }: ProbeEnvironment): Promise<string | undefined> {
  const { code, output } = await tryOut(engine, labels, {
    image: toolsImage,
    script: "sleep infinity",
    whileRunning: (container) => container.pause().then(() => container.unpause()),
  });
  return code === 0 ? undefined : `the Engine cannot freeze a container: ${oneLine(output)}`;
}
