import type { ServerName } from "../../../model/server-names.ts";
import type { Failpoints } from "../../failpoints.ts";
import { toolText } from "../data-files.ts";
import {
  type DockerFailpoints,
  copyScriptFile,
  crashStateRules,
  openFailpoints,
  sitesOfImage,
} from "../failpoints/index.ts";
import type { DockerPart, EnsembleCore, ServerAdditions } from "./part.ts";

/** The calls at which the servers' threads stop and ask us what to do, if the options ask for them. */
export class FailpointsPart implements DockerPart {
  readonly #ensemble: EnsembleCore;
  #opened: DockerFailpoints | undefined;

  constructor(ensemble: EnsembleCore) {
    this.#ensemble = ensemble;
  }

  get failpoints(): Failpoints | undefined {
    return this.#opened;
  }

  async create(): Promise<void> {
    const { engine, images, options, servers, faultView } = this.#ensemble;
    if (options.failpoints === undefined) return;
    const sites = await sitesOfImage(engine, images.ids[0]!);
    this.#opened = await openFailpoints(sites, options.failpoints, servers, faultView);
  }

  offeredPorts(): readonly number[] {
    return this.#opened === undefined ? [] : [this.#opened.port];
  }

  additionsTo(server: ServerName): ServerAdditions {
    if (this.#opened === undefined) return {};
    const { patches, addresses } = this.#ensemble;
    const copyRules = patches?.survivesCrashes ? crashStateRules(this.#opened.sites) : "";
    return {
      bytemanRules: copyRules + this.#opened.rulesOf(server, addresses.entrance),
      files: { [copyScriptFile]: toolText("copy-data.sh") },
    };
  }

  close(): void {
    this.#opened?.close();
  }
}
