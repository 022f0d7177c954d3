import { refuseDiskFault, refuseSharedDisk } from "../../disk-rules.ts";
import type { Fault } from "../../../model/fault.ts";
import { toolText } from "../data-files.ts";
import { diskFunctions, diskHost } from "../server/disks.ts";
import { tryOut } from "../engine/try-out.ts";
import { diskSpace } from "./disk-space.ts";
import type { DockerEnsemble, FaultEntry, ProbeEnvironment } from "./effect.ts";
import { oneLine } from "../../host-tools/tool.ts";
import { lifeMechanisms } from "./lifecycle.ts";
import { logWrites, probeTrace } from "./log-writes.ts";
import { repairAfterFault, restartAndRepair } from "./repair.ts";

/*
 * The faults of a server's disk. In each entry, `mechanisms` put the fault into effect, `probe` tests whether
 * this machine can do that, and `revert` brings the server back afterwards.
 */

export const powerCut: FaultEntry = {
  how: "the server's ext4 file system is shut down without a flush",
  mechanisms: lifeMechanisms,
  needs: "disks",
  probe: probeDisks,
  revert: repairAfterFault,
};

export const diskFull: FaultEntry = {
  how: "the server's ext4 file system is filled",
  mechanisms: [diskSpace],
  needs: "disks",
  probe: probeDisks,
  refuse,
  revert: restartAndRepair,
};

export const diskError: FaultEntry = {
  how: "strace fails system calls of the thread that logs",
  mechanisms: [logWrites],
  probe: probeTrace,
  refuse,
  revert: restartAndRepair,
};

export const slowDisk: FaultEntry = {
  how: "strace delays system calls of the thread that logs",
  mechanisms: [logWrites],
  probe: probeTrace,
};

function refuse(fault: Fault, { voters, unfinished }: DockerEnsemble): Promise<string | undefined> {
  return Promise.resolve(
    refuseDiskFault(fault, voters, unfinished()) ?? refuseSharedDisk(fault, unfinished()),
  );
}

/** Tries a power cut in a temporary container. Returns the reason if this machine cannot do it. */
async function probeDisks({ engine, labels, toolsImage }: ProbeEnvironment): Promise<string | undefined> {
  const script = [
    "set -e",
    diskFunctions,

    // Make a disk. The last line that `make_disk` prints is its device.
    "mkdir -p /disks",
    "make_disk /disks/trial.img >/tmp/made",
    "loop=$(tail -n 1 /tmp/made)",
    // The Perl program that cuts the power arrives in an environment variable.
    `printf '%s' "$CUT_POWER" >/tmp/cut-power.pl`,

    // Write one file with a sync and one without, and then cut the power.
    "mount $loop /mnt/disk",
    "echo kept >/mnt/disk/kept",
    "sync -f /mnt/disk",
    "echo lost >/mnt/disk/lost",
    "perl /tmp/cut-power.pl /mnt/disk",
    "umount /mnt/disk",

    // Only the synced file may still have its content.
    "mount $loop /mnt/disk",
    "[ -s /mnt/disk/kept ]",
    "[ ! -s /mnt/disk/lost ]",
    "umount /mnt/disk",
  ].join("\n");
  const env = [`CUT_POWER=${toolText("cut-power.pl")}`];
  const { code, output } = await tryOut(engine, labels, { image: toolsImage, script, host: diskHost, env });
  return code === 0
    ? undefined
    : `the Docker host gives containers no file system on a loop device: ${oneLine(output)}`;
}
