import { refuseDiskFault, refuseSharedDisk } from "../../disk-rules.ts";
import type { Fault } from "../../../model/fault.ts";
import { toolText } from "../data-files.ts";
import { diskHost, makeDisk } from "../disks.ts";
import { tryOut } from "../try-out.ts";
import { diskSpace } from "./disk-space.ts";
import { type DockerEnsemble, type FaultEntry, oneLine, type ProbeEnvironment } from "./effect.ts";
import { lifeMechanisms } from "./lifecycle.ts";
import { logWrites, probeTrace } from "./log-writes.ts";
import { repair, restartAndRepair } from "./repair.ts";

export const powerCut: FaultEntry = {
  how: "the server's ext4 file system is shut down without a flush",
  mechanisms: lifeMechanisms,
  needs: "disks",
  probe: probeDisks,
  revert: repair,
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

/** Makes a small disk, cuts its power and mounts it again. */
async function probeDisks({ engine, labels, toolsImage }: ProbeEnvironment): Promise<string | undefined> {
  const script = `set -e
    ${makeDisk}
    mkdir -p /disks; make_disk /disks/trial.img >/tmp/made; loop=$(tail -n 1 /tmp/made)
    printf '%s' "$CUT_POWER" >/tmp/cut-power.pl
    mount $loop /mnt/disk; echo kept >/mnt/disk/kept; sync -f /mnt/disk
    echo lost >/mnt/disk/lost; perl /tmp/cut-power.pl /mnt/disk; umount /mnt/disk
    mount $loop /mnt/disk; [ -s /mnt/disk/kept ]; [ ! -s /mnt/disk/lost ]; umount /mnt/disk`;
  const env = [`CUT_POWER=${toolText("cut-power.pl")}`];
  const { code, output } = await tryOut(engine, labels, { image: toolsImage, script, host: diskHost, env });
  return code === 0
    ? undefined
    : `the Docker host gives containers no file system on a loop device: ${oneLine(output)}`;
}
