import type { ServerName } from "../../../model/server-names.ts";
import { DiskWatch } from "../server/disk-watch.ts";
import { Disks } from "../server/disks.ts";
import type { DockerPart, EnsembleCore, ServerAdditions } from "./part.ts";

/** Disks that can fill up or lose power, if a fault needs them; and the record of what the servers write. */
export class DisksPart implements DockerPart {
  readonly #ensemble: EnsembleCore;
  #devices: Disks | undefined;
  #recordPath: string | undefined;

  constructor(ensemble: EnsembleCore) {
    this.#ensemble = ensemble;
  }

  get devices(): Disks | undefined {
    return this.#devices;
  }

  record(path: string): void {
    this.#recordPath = path;
  }

  async create(): Promise<void> {
    const { engine, run, labels, images, servers, spares, preparations } = this.#ensemble;
    if (preparations.has("disks"))
      this.#devices = await Disks.make(engine, run, labels, images.tools, [...servers, ...spares]);
  }

  additionsTo(server: ServerName): ServerAdditions {
    return { disk: this.#devices?.deviceOf(server) };
  }

  async start(): Promise<void> {
    if (this.#recordPath === undefined) return;
    const { engine, members, entrance } = this.#ensemble;
    const { clocksAhead } = entrance.requireTunnel();
    for (const member of members)
      member.diskWatch = new DiskWatch(engine, member.plan, this.#recordPath, clocksAhead);
  }

  /**
   * ZooKeeper does not sync its first snapshot (ZOOKEEPER-2310), so an early power cut would lose it. The
   * operating system would write it only after half a minute.
   */
  async settle(): Promise<void> {
    for (const server of this.#ensemble.servers) await this.#devices?.flush(server);
  }

  async remove(): Promise<void> {
    await this.#devices?.remove();
  }
}
