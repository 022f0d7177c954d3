import type { Container, HostConfig } from "dockerode";
import { OperationError } from "../../../model/index.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { archiveOf } from "../../host-tools/archive.ts";
import { idle } from "../engine/containers.ts";
import { toolText } from "../data-files.ts";
import { type Engine, engineFailure } from "../engine/engine.ts";
import { removeContainer, removeVolume } from "../engine/removal.ts";
import { Shell } from "../engine/shell.ts";

/**
 * What a container needs to create and mount file systems: the loop devices of the Engine's host. It does not
 * use `Privileged`, because an Engine that lacks a single capability refuses that.
 */
export const diskHost: HostConfig = {
  NetworkMode: "none",
  CapAdd: ["SYS_ADMIN"],
  SecurityOpt: ["apparmor=unconfined"],
  // /dev/loop* and /dev/loop-control.
  DeviceCgroupRules: ["b 7:* rwm", "c 10:237 rwm"],
  Binds: ["/dev:/dev"],
};

/** The files are sparse: they only take the space that is written. */
const diskSize = "4G";

/**
 * The body of `attach_disk FILE`, which creates a loop device for a file, and leaves its name in `$loop`.
 * The kernel frees the device with its last user, so nothing needs to be undone if zabcheck is killed.
 */
const attachSteps = [
  'loop=$(losetup --find --show "$1")',
  // A background process, the *holder*, keeps the device open. FILE.holder gets its process id.
  '{ sleep infinity 3<>"$loop" >/dev/null 2>&1 & }',
  'echo $! >"$1.holder"',
  // Wait until the device is among the holder's open files.
  'while [ -z "$(ls -l /proc/$!/fd 2>/dev/null | grep " $loop$")" ]; do sleep 0.005; done',
  // Detaching an open device only marks it AUTOCLEAR: to be freed with its last user. Check that it did.
  'losetup --detach "$loop"',
  'losetup --list --noheadings --output AUTOCLEAR "$loop" | grep -q 1',
  'echo "$loop"',
];

/** The body of `make_disk FILE`, which creates an empty ext4 file system in a new file, and attaches it. */
const makeSteps = [
  `truncate -s ${diskSize} "$1"`,
  // No blocks are reserved for root, the journal has 4 MB, and the server's user owns the top folder.
  'mkfs.ext4 -q -F -m 0 -J size=4 -E lazy_itable_init=1,lazy_journal_init=1,nodiscard,root_owner=1000:1000 "$1"',
  'attach_disk "$1"',
  "mkdir -p /mnt/disk",
  'mount "$loop" /mnt/disk',
  "rmdir /mnt/disk/lost+found",
  "umount /mnt/disk",
  'echo "$loop"',
];

/** Defines the shell functions `attach_disk` and `make_disk`. Both print the device's name last. */
export const diskFunctions: string = `attach_disk() { ${attachSteps.join(" && ")}; }
make_disk() { ${makeSteps.join(" && ")}; }`;

/** A script that mounts a device, runs the command, unmounts the device, and fails if the command did. */
function whileMounted(device: string, command: string): string {
  return `mount ${device} /mnt/disk && { ${command}; code=$?; umount /mnt/disk; [ $code = 0 ]; }`;
}

/**
 * A script that keeps `$loop` mounted. The Engine unmounts the volume of a dead server, and the last unmount
 * syncs the disk. So without this, a kill would save all that the server has not synced from a power cut.
 */
function keepMounted(server: ServerName): string {
  return `mkdir -p /mnt/${server} && mount $loop /mnt/${server}`;
}

/** The name of the file that fills a disk. */
const ballast = "/mnt/disk/.zabcheck-ballast";

/** The time limit for copying a disk. */
const copyMsMax = 60_000;

/**
 * Disks for the servers, one for each, that can be full or lose power. They are file systems on loop devices.
 * One container, the *keeper*, has their files, and is removed last. The Engine mounts them as ext4 volumes.
 *
 * The Engine and the keeper both reach a server's device through a symbolic link in the keeper's volume,
 * because the device changes with each power cut. A file system whose power was cut continues to exist while
 * any process has it mounted, and every new mount of its device returns that dead file system again. Any
 * process on the host can have such a mount without knowing it, because a new mount namespace copies all
 * mounts. So the server gets a copy of its disk.
 */
export class Disks {
  readonly #engine: Engine;
  readonly #shell: Shell;
  readonly #name: string;
  /**
   * The folder with the file systems and the links to their devices: the path in the keeper, and the path on
   * the Engine's host.
   */
  readonly #folder: string;
  readonly #engineFolder: string;
  #replacementCount = 0;

  private constructor(engine: Engine, name: string, shell: Shell, folder: string, engineFolder: string) {
    this.#engine = engine;
    this.#name = name;
    this.#shell = shell;
    this.#folder = folder;
    this.#engineFolder = engineFolder;
  }

  /** Throws OperationError if the Engine's host provides no loop devices. */
  static async make(
    engine: Engine,
    run: string,
    labels: Record<string, string>,
    image: string,
    servers: readonly ServerName[],
  ): Promise<Disks> {
    const name = `zabcheck-${run}-disks`;
    // The kernel reports the path of a loop device's file, so the path shows which run it belongs to.
    const folder = `/zabcheck-${run}`;
    try {
      await startKeeper(engine, { name, folder, labels, image });
      const shell = await Shell.open(engine, name);
      const { Mountpoint } = await engine.getVolume(name).inspect();
      await runOrThrow(shell, diskFunctions, "prepare the servers' disks");
      for (const server of servers) {
        const disk = `${folder}/${server}`;
        await runOrThrow(
          shell,
          `make_disk ${disk}.img && ln -s $loop ${disk}.device && ${keepMounted(server)}`,
          `make a disk for ${server}`,
        );
      }
      return new Disks(engine, name, shell, folder, Mountpoint);
    } catch (error) {
      await removeKeeper(engine, name);
      throw error;
    }
  }

  /** For the options of a volume with the driver "local". */
  deviceOf(server: ServerName): string {
    return `${this.#engineFolder}/${server}.device`;
  }

  /** Takes every free block. The rest of a file's last block can still be written. */
  async fill(server: ServerName): Promise<void> {
    const fill = [
      // Allocate all free blocks (%a, of %S bytes each) but 256. The file system needs a few for the file.
      "free=$(( $(stat -f -c '(%a - 256) * %S' /mnt/disk) ))",
      `[ $free -le 0 ] || fallocate -l $free ${ballast}`,
      // Write a second file until that fails, and check that no block is left.
      `dd if=/dev/zero of=${ballast}-rest bs=4k count=4096 2>/dev/null`,
      '[ "$(stat -f -c %a /mnt/disk)" = 0 ]',
    ].join("\n");
    await this.#runOnDisk(server, fill, "fill");
  }

  async empty(server: ServerName): Promise<void> {
    await this.#runOnDisk(server, `rm -f ${ballast} ${ballast}-rest`, "empty");
  }

  /** Flushes the cache to the disk. */
  async flush(server: ServerName): Promise<void> {
    await this.#runOnDisk(server, "sync -f /mnt/disk", "flush");
  }

  /** From now on, nothing reaches the disk until it is replaced. */
  async cutPower(server: ServerName): Promise<void> {
    await this.#runOnDisk(server, "perl /zabcheck/cut-power.pl /mnt/disk", "cut the power of");
  }

  /**
   * Replaces a dead server's disk, after a power cut, with a copy on another device. Returns the name of an
   * empty file at the top of the new disk, which no earlier disk had. Throws OperationError if the new disk
   * does not work.
   */
  async replace(server: ServerName): Promise<string> {
    const disk = `${this.#folder}/${server}`;
    const mark = `.zabcheck-disk-${++this.#replacementCount}`;
    const replace = [
      `cp ${disk}.img ${disk}.next`,
      // Let go of the old device. If this is a second attempt, its holder is gone already.
      `{ umount /mnt/${server}; kill $(cat ${disk}.img.holder); true; } 2>/dev/null`,
      `mv ${disk}.next ${disk}.img`,
      `attach_disk ${disk}.img`,
      `ln -sfn $loop ${disk}.device`,
      keepMounted(server),
    ].join(" && ");
    await runOrThrow(this.#shell, replace, `copy the disk of ${server} after its power cut`, copyMsMax);

    const writeMark = `rm -f /mnt/disk/.zabcheck-disk-* && touch /mnt/disk/${mark} && sync -f /mnt/disk`;
    await this.#runOnDisk(server, writeMark, "write to");
    return mark;
  }

  /** Writes to a server's disk. Returns the reason if that fails. */
  async tryDisk(server: ServerName): Promise<string | undefined> {
    const file = "/mnt/disk/.zabcheck-trial";
    try {
      await this.#runOnDisk(server, `echo written >${file} && sync ${file} && rm ${file}`, "write to");
      return undefined;
    } catch (error) {
      if (error instanceof OperationError && error.code === "disk") return error.message;
      throw error;
    }
  }

  async #runOnDisk(server: ServerName, command: string, what: string): Promise<string> {
    const device = `${this.#folder}/${server}.device`;
    return await runOrThrow(this.#shell, whileMounted(device, command), `${what} the disk of ${server}`);
  }

  /** The servers' containers and volumes must be removed first. */
  async remove(): Promise<void> {
    this.#shell.close();
    await removeKeeper(this.#engine, this.#name);
  }
}

async function removeKeeper(engine: Engine, name: string): Promise<void> {
  await removeContainer(engine, name);
  await removeVolume(engine, name);
}

interface Keeper {
  readonly name: string;
  /** The folder with the file systems. */
  readonly folder: string;
  readonly labels: Record<string, string>;
  readonly image: string;
}

async function startKeeper(engine: Engine, { name, folder, labels, image }: Keeper): Promise<void> {
  try {
    await engine.createVolume({ Name: name, Labels: labels });
    const container: Container = await engine.createContainer({
      name,
      Image: image,
      ...idle,
      Labels: { ...labels, "zabcheck.role": "disks" },
      HostConfig: {
        ...diskHost,
        Mounts: [{ Type: "volume", Source: name, Target: folder }],
      },
    });
    await container.putArchive(await archiveOf({ "zabcheck/cut-power.pl": toolText("cut-power.pl") }), {
      path: "/",
    });
    await container.start();
  } catch (error) {
    throw engineFailure("make the servers' disks", error);
  }
}

async function runOrThrow(shell: Shell, command: string, what: string, timeoutMs?: number): Promise<string> {
  const { code, output } = await shell.run(command, "", timeoutMs);
  if (code === 0) return output;
  throw new OperationError(
    "disk",
    `could not ${what}: ${output.replaceAll(/\s+/g, " ").trim()}`,
    "is the Docker host's disk full, or are its loop devices in use (`losetup --list`)?",
  );
}
