import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Container } from "dockerode";
import { parseZooCfg } from "../../../model/zoo-cfg.ts";
import { OperationError, type ProcessFact } from "../../../model/index.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { inParallel } from "../all.ts";
import { filesOf } from "../../host-tools/archive.ts";
import { ContainerFiles, type FilesByPath } from "../engine/container-files.ts";
import { logOf, saveLog } from "../engine/container-log.ts";
import {
  containerNames,
  folders,
  type MemberPlan,
  mountOf,
  serverOptions,
  sideOptions,
  volumeOf,
  volumeOptions,
} from "../engine/containers.ts";
import { membersFile } from "../configuration/configuration.ts";
import { type Engine, engineFailure, isConflict } from "../engine/engine.ts";
import type { PacketFilter } from "../network/packet-filter.ts";
import { MachineProbes } from "./machine-probes.ts";
import type { DiskWatch } from "./disk-watch.ts";
import { ProcessWatch } from "./process-watch.ts";
import { removeContainer, removeVolume } from "../engine/removal.ts";
import { ServerFilter } from "../network/server-filter.ts";
import { Shell } from "../engine/shell.ts";
import { Tracers } from "./tracers.ts";
import { tryOut } from "../engine/try-out.ts";

export interface ContainerState {
  readonly running: boolean;
  readonly paused: boolean;
  /** Identifies one start of the process. */
  readonly startedAt: string;
  readonly exitCode: number;
  readonly outOfMemory: boolean;
  /** True if it may use only a share of a processor. */
  readonly isLimited: boolean;
}

const stopGraceMs = 5000;

/**
 * One server. It has a side container, which owns the network namespace, and the server's container inside
 * it. So the address, the packet filter and the volumes survive when the server is killed, and the server's
 * image needs no tools.
 *
 * The order of calls is `create`, `openSide`, `startServer`, then any faults, and at last `collect` and
 * `remove`. A *tracer* is an strace that a fault attaches to a thread of the server (tracers.ts).
 */
export class DockerServer {
  readonly plan: MemberPlan;
  readonly files: ContainerFiles;
  readonly machine: MachineProbes = new MachineProbes(() => this.side);
  readonly #engine: Engine;
  /** Every image that the server has used, the current one last. */
  readonly images: string[];
  /** The server's current container. It exists from `create` on. */
  #server: Container | undefined;
  /** Earlier containers of the server, with other images. Their logs belong to the server, too. */
  readonly #formerContainers: Container[] = [];
  /** The side container's shell. It is open from `openSide` until `remove`. */
  #shell: Shell | undefined;
  readonly #filter: ServerFilter;
  readonly #tracers: Tracers;
  /** The files with which it was created, except its data. */
  #initialFiles: FilesByPath = {};
  /** True if a reconfig can change its members. */
  #hasMembersFile = false;
  /**
   * True if the server is down on purpose: zabcheck has killed or stopped it, or has not started it yet.
   * False while it runs, and after it has exited by itself.
   */
  isKilled = true;
  /** True if it was ever started. */
  wasStarted = false;
  /**
   * The cluster sets it before `startServer` if disks are recorded. It uses strace too, and a thread can have
   * only one strace. So it pauses while the server has tracers.
   */
  diskWatch: DiskWatch | undefined;
  #processWatch: ProcessWatch | undefined;

  constructor(engine: Engine, plan: MemberPlan) {
    this.#engine = engine;
    this.plan = plan;
    this.files = new ContainerFiles(engine, plan, () => this.#existingServer());
    this.images = [plan.image];
    this.#tracers = new Tracers(engine, plan);
    this.#filter = new ServerFilter(plan, () => this.side);
  }

  get name(): ServerName {
    return this.plan.name;
  }

  /** The folder of the transaction logs. */
  get logFolder(): string {
    return this.plan.disk === undefined ? "/datalog" : "/data";
  }

  get image(): string {
    return this.images.at(-1)!;
  }

  get serverContainer(): string {
    return containerNames(this.plan).server;
  }

  get sideContainer(): string {
    return containerNames(this.plan).side;
  }

  /** A shell in the side container, which has the server's network and its folder /logs. */
  get side(): Shell {
    if (this.#shell !== undefined) return this.#shell;
    throw new OperationError("not-started", `${this.name} was not started yet`, "start the cluster first");
  }

  /**
   * Creates both containers: the server's with these files (by path without a leading slash), and the side
   * container with an archive of tools. Starts only the side container.
   */
  async create(files: FilesByPath, tools: Buffer): Promise<void> {
    const { plan } = this;
    this.#hasMembersFile = membersFile in files;
    this.#initialFiles = Object.fromEntries(
      Object.entries(files).filter(([path]) => !path.startsWith("data/")),
    );
    try {
      await inParallel(folders, (folder) => this.#engine.createVolume(volumeOptions(plan, folder)));
      const side = await this.#engine.createContainer(sideOptions(plan));
      await side.putArchive(tools, { path: "/" });
      await side.start();
      this.#server = await this.#engine.createContainer(serverOptions(plan, this.image));
      await this.files.write(files);
    } catch (error) {
      throw engineFailure(`make ${plan.name} from ${this.image}`, error);
    }
  }

  async startServer(): Promise<void> {
    await this.#changeState("start", (server) => server.start());
    this.isKilled = false;
    this.wasStarted = true;
    this.#processWatch?.begin();
    await this.#watchDisk();
  }

  /** Watches the running process, and all later ones. `answers` asks the server for its status. */
  watchProcess(answers: () => Promise<boolean>, report: (fact: ProcessFact) => void): ProcessWatch {
    const watched = {
      name: this.name,
      openShell: () => Shell.open(this.#engine, this.serverContainer),
      answers,
      isRunning: async () => (await this.state()).running,
    };
    this.#processWatch = new ProcessWatch(watched, report);
    this.#processWatch.begin();
    return this.#processWatch;
  }

  /** Begins the disk watch again, unless a tracer is attached. */
  async #watchDisk(): Promise<void> {
    if (this.diskWatch === undefined || this.#tracers.size > 0) return;
    await this.diskWatch.begin().catch(async (error: unknown) => {
      // A server that has already exited cannot be traced, and that is no error of the watch.
      if ((await this.state()).running) throw error;
    });
  }

  /** Also stops any tracers. A system call that a trace is delaying is never made. */
  async killServer(): Promise<void> {
    await this.#processWatch?.end();
    // The server is frozen first, or a released thread could make its call before the signal arrives.
    if (this.#tracers.size > 0) await this.pauseServer();
    await this.#endProcess();
  }

  /** A thread whose system call is being delayed dies only when its trace ends, so both are done together. */
  async #endProcess(): Promise<void> {
    await Promise.all([
      this.#changeState("kill", (server) => server.kill({ signal: "SIGKILL" }).then(() => server.wait())),
      this.#tracers.endAll(),
    ]);
    this.isKilled = true;
  }

  /**
   * Stops the server like an operator: with SIGTERM, and with SIGKILL if it does not end in time. The
   * Engine's own `stop` would thaw a frozen server, and would not end the traces.
   */
  async stopServer(): Promise<void> {
    await this.#processWatch?.end();
    const { running, paused } = await this.state();
    if (running && !paused) {
      await this.#changeState("stop", async (server) => {
        await server.kill({ signal: "SIGTERM" });
        await Promise.race([server.wait(), sleep(stopGraceMs, undefined, { ref: false })]);
      });
    }
    await this.#endProcess();
  }

  async pauseServer(): Promise<void> {
    await this.#processWatch?.settle();
    await this.#changeState("pause", (server) => server.pause());
  }

  async unpauseServer(): Promise<void> {
    await this.#changeState("unpause", (server) => server.unpause());
  }

  /**
   * Gives a dead server a different image, with the same data and configuration. It runs that image from its
   * next start.
   */
  async replaceServer(image: string): Promise<void> {
    const former = this.#existingServer();
    try {
      const files = await filesOf(await former.getArchive({ path: "/conf" }), isConfiguration, "/conf");
      await former.rename({ name: `${this.serverContainer}-before-${this.#formerContainers.length + 1}` });
      this.#formerContainers.push(former);
      this.images.push(image);
      this.#server = await this.#engine.createContainer(serverOptions(this.plan, image));
      // The files in /data are on a volume, which outlives the container. Others, such as key stores, must be
      // written again. The old container's zoo.cfg comes last and wins, because a reconfig may have changed
      // it.
      await this.files.write({ ...this.#initialFiles, ...files });
    } catch (error) {
      throw engineFailure(`make ${this.name} from ${image}`, error);
    }
  }

  /** Limits the server to a share of one processor; undefined removes the limit. */
  async limitProcessor(share: number | undefined): Promise<void> {
    await this.#changeState("limit the processor of", (server) => server.update(processorLimit(share)));
  }

  /** Succeeds if the server is already in the requested state. */
  async #changeState(what: string, action: (server: Container) => Promise<unknown>): Promise<void> {
    try {
      await action(this.#existingServer());
    } catch (error) {
      if (isConflict(error) || /is not paused|already paused/.test(String(error))) return;
      throw engineFailure(`${what} ${this.name}`, error);
    }
  }

  async state(): Promise<ContainerState> {
    try {
      const { State, HostConfig } = await this.#existingServer().inspect();
      return {
        running: State.Running,
        paused: State.Paused,
        startedAt: State.StartedAt,
        exitCode: State.ExitCode,
        outOfMemory: State.OOMKilled,
        isLimited: (HostConfig.CpuQuota ?? 0) > 0,
      };
    } catch (error) {
      throw engineFailure(`look at ${this.name}`, error);
    }
  }

  /** Opens the side container's shell and determines which packet filter works there. */
  async openSide(): Promise<void> {
    this.#shell = await Shell.open(this.#engine, this.sideContainer);
    await this.#filter.findProgram();
  }

  /** See `ServerFilter` for this method and the next two. */
  redirectMessages(): Promise<void> {
    return this.#filter.redirectMessages();
  }

  setFilter(filter: PacketFilter): Promise<void> {
    return this.#filter.set(filter);
  }

  isFiltered(): Promise<boolean> {
    return this.#filter.isFiltering();
  }

  /** See `Tracers.start`. */
  async trace(name: string, words: readonly string[]): Promise<void> {
    // The reservation comes first, so that `#watchDisk` does not begin again while this call waits.
    this.#tracers.reserve(name);
    await this.diskWatch?.end();
    await this.#tracers.start(name, words);
  }

  /** Whether the trace with this name has found its thread. */
  hasTraced(name: string): Promise<boolean> {
    return this.#tracers.hasFoundThread(name);
  }

  isTraced(): Promise<boolean> {
    return this.#tracers.isAnyRunning();
  }

  async endTrace(name: string): Promise<void> {
    await this.#tracers.end(name);
    await this.#watchDisk();
  }

  /** Deletes everything that the server has logged. Its identity stays. It must be dead. */
  async emptyData(): Promise<void> {
    const { toolsImage, labels } = this.plan;
    const { code, output } = await tryOut(this.#engine, labels, {
      image: toolsImage,
      // A later power cut must not bring a part of the files back.
      script: "rm -rf /data/version-2 /datalog/version-2 && sync /data /datalog",
      host: { Mounts: folders.map((folder) => mountOf(this.plan, folder)) },
    });
    if (code === 0) return;
    throw new OperationError("disk", `the data of ${this.name} could not be wiped: ${output.trim()}`, "");
  }

  /**
   * True if the member list in the server's own files includes the server. A server that was removed from its
   * ensemble lists only the others, and therefore exits as soon as it starts.
   */
  async namesItself(): Promise<boolean> {
    // Without that file, the ensemble's members never change.
    if (!this.#hasMembersFile) return true;
    const files = await this.files.read("/conf", isConfiguration);
    // After a reconfig, zoo.cfg may name another file with the members than the initial one.
    const path =
      parseZooCfg(String(files["conf/zoo.cfg"])).get("dynamicConfigFile")?.replace(/^\//, "") ?? membersFile;
    const members = files[path] ?? (await this.files.read(`/${path}`, (name) => name === path))[path];
    return new RegExp(`^server\\.${this.plan.id}=`, "m").test(String(members));
  }

  /** Restores the configuration with which the server was created. */
  async resetConfiguration(): Promise<void> {
    await this.files.write(this.#initialFiles);
  }

  /** Everything that the server wrote to its standard output and error since it was created. */
  async log(tail?: number): Promise<string> {
    try {
      const containers = [...this.#formerContainers, this.#existingServer()];
      const logs = await Promise.all(containers.map((container) => logOf(container, tail)));
      return logs.join("");
    } catch (error) {
      throw engineFailure(`read the log of ${this.name}`, error);
    }
  }

  /** Copies the log and the volumes into `folder`. Works for running, paused and dead servers. */
  async collect(folder: string): Promise<void> {
    mkdirSync(folder, { recursive: true });
    const log = join(folder, "server.log");
    writeFileSync(log, "");
    try {
      for (const container of [...this.#formerContainers, this.#existingServer()])
        await saveLog(container, log);
    } catch (error) {
      rmSync(log);
      throw engineFailure(`read the log of ${this.name}`, error);
    }
    await this.files.copyVolumesTo(folder);
  }

  /** Removes containers and volumes. Skips those that no longer exist. */
  async remove(): Promise<void> {
    this.#shell?.close();
    this.#shell = undefined;
    await this.diskWatch?.end();
    await this.#tracers.remove();
    await removeContainer(this.#engine, this.serverContainer);
    for (const former of this.#formerContainers) await removeContainer(this.#engine, former.id);
    await removeContainer(this.#engine, this.sideContainer);
    await Promise.all(folders.map((folder) => removeVolume(this.#engine, volumeOf(this.plan, folder))));
  }

  #existingServer(): Container {
    if (this.#server === undefined) {
      throw new OperationError("not-started", `${this.name} was not made yet`, "start the cluster first");
    }
    return this.#server;
  }
}

const processorPeriodUs = 100_000;

/** For the Engine's `update` call. A quota of -1 means no limit. */
export function processorLimit(share: number | undefined): { CpuPeriod: number; CpuQuota: number } {
  const quota = share === undefined ? -1 : Math.max(1_000, Math.round(share * processorPeriodUs));
  return { CpuPeriod: processorPeriodUs, CpuQuota: quota };
}

/** zoo.cfg and the files that it refers to. The configuration of loggers belongs to the release. */
function isConfiguration(name: string): boolean {
  return /(^|\/)zoo\.cfg/.test(name);
}
