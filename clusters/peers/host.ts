import type { Settings } from "../docker/index.ts";
import type { PeersBuild } from "./build.ts";
import { Jvm, Reports } from "./jvm.ts";
import type { FileMap, Machine } from "./machine.ts";
import { Network } from "./network.ts";
import { drivingRules, tokenRule } from "./rules.ts";

export interface HostOptions {
  /** Byteman rules of patches and mutants. */
  readonly rules: string;
  readonly settings: Settings;
  readonly jvmFlags: readonly string[];
}

/** Stopped servers leave threads and memory behind. */
const startsMax = 1500;

/** Starts and stops one build, each time in a folder of its own, because a stopped server may still write. */
export class Host {
  readonly network: Network;
  readonly machine: Machine;
  readonly settings: Settings;
  /** The commands that the next start needs, and those that a new JVM needs, by variable. */
  readonly #variables = new Map<string, string>();
  #changes: string[] = [];
  #jvm: Jvm | undefined;
  #folder: string | undefined;
  #starts = 0;
  #startsAtLaunch = 0;
  readonly #launch: () => Promise<Jvm>;

  static async open(build: PeersBuild, options: HostOptions): Promise<Host> {
    const network = await Network.open();
    try {
      return new Host(network, await build.open(network.peerPorts), build.release, options);
    } catch (error) {
      network.close();
      throw error;
    }
  }

  private constructor(
    network: Network,
    machine: Machine,
    release: string,
    { rules, settings, jvmFlags }: HostOptions,
  ) {
    this.network = network;
    this.machine = machine;
    this.settings = settings;
    const allRules = [drivingRules(release), tokenRule(network.token, network.peerPorts), rules].join("\n");
    this.#launch = () => Jvm.launch(machine, allRules, jvmFlags);
  }

  get jvm(): Jvm {
    return this.#jvm!;
  }

  get folder(): string | undefined {
    return this.#folder;
  }

  /** For the rules of the following starts. */
  setVariable(name: string, value: string | number | undefined): void {
    const command = value === undefined ? `unset ${name}` : `set ${name} ${value}`;
    if (this.#variables.get(name) !== command) this.#changes.push(command);
    this.#variables.set(name, command);
  }

  /** Otherwise, the following starts log only their errors. */
  logEverything(): void {
    this.setVariable("log", "on");
  }

  /** The same, only for the starts of this action. */
  async withWholeLog<T>(action: () => Promise<T>): Promise<T> {
    const wasOn = this.#variables.get("log") === "set log on";
    this.logEverything();
    try {
      return await action();
    } finally {
      if (!wasOn) this.setVariable("log", undefined);
    }
  }

  /** Launches a JVM, unless one is running. */
  async prepare(): Promise<void> {
    if (
      this.#jvm?.end === undefined &&
      this.#jvm !== undefined &&
      this.#starts < this.#startsAtLaunch + startsMax
    )
      return;
    const log = this.#jvm?.log ?? [];
    await this.#jvm?.close();
    this.#jvm = Object.assign(await this.#launch(), { log });
    this.#startsAtLaunch = this.#starts;
    this.#changes = [...this.#variables.values()];
  }

  /** `filesFor` gets the new folder, and `synced` says what a power cut would leave of them. */
  async start(filesFor: (folder: string) => FileMap, synced: ReadonlyMap<string, number>): Promise<void> {
    await this.stop();
    await this.prepare();
    const { jvm } = this;
    const folder = (this.#folder = `${this.machine.folder}/${++this.#starts}`);
    await this.machine.write(folder, filesFor(folder));
    Object.assign(jvm, { reports: new Reports(), synced: new Map(synced), survivesFault: false });
    this.network.reset(jvm, String(this.#starts));
    await jvm.tell(...this.#changes.splice(0), `start ${folder}`);
  }

  /** A server that does not stop goes with its JVM. */
  async stop(): Promise<void> {
    const folder = this.#folder;
    if (folder === undefined) return;
    this.#folder = undefined;
    try {
      await this.jvm.tell("set stopping on", "unset fault", "release");
      // An observer stops only when its connection ends.
      this.network.reset();
      await this.jvm.tell("stop");
    } catch {
      await this.jvm.close();
    }
    this.network.reset();
    await this.machine.remove(folder).catch(() => {});
  }

  async close(): Promise<void> {
    this.network.close();
    await this.#jvm?.close();
    await this.machine.close();
  }
}
