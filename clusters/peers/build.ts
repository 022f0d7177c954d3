import type { LoadedPatches } from "../../model/index.ts";
import type { PatchRules } from "../docker/options.ts";
import type { OpenMachine } from "./machine.ts";

/** A server that is ready to be started among peers. */
export interface PeersBuild {
  /** The version in the name of its jar. */
  readonly version: string;
  /** The release that zabcheck knows under that name, or else the closest one. */
  readonly release: string;
  /** True for a release that zabcheck has fetched itself. */
  readonly isStock: boolean;
  /** The patches that it needs and that fit. */
  readonly patches: readonly PatchRules[];
  readonly unfit: LoadedPatches["unfit"];
  /** Byteman's complaint, with the rule's name, if one of `drivingRules` does not fit. */
  readonly misfit: string | undefined;
  readonly open: OpenMachine;
}
