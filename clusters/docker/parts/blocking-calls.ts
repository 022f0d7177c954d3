import { blockingCallRules } from "../blocking-calls/index.ts";
import type { DockerPart, EnsembleCore, ServerAdditions } from "./part.ts";

/** Each server records its blocking calls, if the options ask for that. The file is collected with its logs. */
export class BlockingCallsPart implements DockerPart {
  readonly #ensemble: EnsembleCore;

  constructor(ensemble: EnsembleCore) {
    this.#ensemble = ensemble;
  }

  additionsTo(): ServerAdditions {
    return this.#ensemble.options.blockingCalls === true ? { bytemanRules: blockingCallRules() } : {};
  }
}
