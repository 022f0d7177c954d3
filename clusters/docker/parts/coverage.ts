import { bundleProgram } from "../../bundle-program.ts";
import { inParallel } from "../all.ts";
import { recordedAgentFlag, recorderFile, startRecorder } from "../coverage/index.ts";
import type { DockerPart, EnsembleCore, ServerAdditions } from "./part.ts";

/** JaCoCo's agent in each server, and the recorder beside it, if the agent has attached. */
export class CoveragePart implements DockerPart {
  readonly #ensemble: EnsembleCore;

  constructor(ensemble: EnsembleCore) {
    this.#ensemble = ensemble;
  }

  async additionsTo(): Promise<ServerAdditions> {
    const files = this.#ensemble.jacoco?.files;
    if (files === undefined) return {};
    const sideFiles = { [recorderFile]: await bundleProgram("docker/coverage/recorder-main") };
    return { jvmFlags: [recordedAgentFlag], files, sideFiles };
  }

  async start(): Promise<void> {
    const { jacoco, members } = this.#ensemble;
    if (jacoco?.files !== undefined) await inParallel(members, (member) => startRecorder(member.side));
  }
}
