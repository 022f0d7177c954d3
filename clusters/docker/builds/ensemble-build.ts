import { withAllSettings } from "./build.ts";
import { type Jacoco, attachJacoco } from "../coverage/index.ts";
import { type Engine, connectEngine } from "../engine/engine.ts";
import { type Images, imagesOf } from "../images/of-ensemble.ts";
import { type DockerClusterOptions, validate } from "../options.ts";
import { type FittedPatches, fitPatches } from "./fit-patches.ts";
import { sweep } from "../undo-killed-runs.ts";

/** What the servers of an ensemble are made of. */
export interface EnsembleBuild {
  readonly engine: Engine;
  /** With the settings and the flags that follow from them. */
  readonly options: DockerClusterOptions;
  readonly images: Images;
  /** The Byteman rules of patches and mutants, without those of faults. */
  readonly rules: string;
  readonly patches: FittedPatches | undefined;
  /** Undefined unless the options ask for coverage. */
  readonly jacoco: Jacoco | undefined;
}

/** Makes the images, and finds out which patches and agents fit them. Throws as `createDockerCluster` does. */
export async function prepareBuild(given: DockerClusterOptions): Promise<EnsembleBuild> {
  validate(given);
  const engine = await connectEngine();
  const { progress = () => {}, patches: wanted = [] } = given;
  await sweep(engine);
  const images = await imagesOf(engine, given, progress);
  const patches = wanted.length === 0 ? undefined : await fitPatches(engine, images, wanted, progress);
  for (const { name, reason } of patches?.unfit ?? [])
    progress(`the patch of ${name} does not fit: ${reason}`);
  const rules = [patches?.rules, given.bytemanRules].filter(Boolean).join("\n");
  const tested = given.upgradeFrom === undefined ? images.servers[0]! : images.upgrade!;
  const options = await withAllSettings(engine, { ...given, bytemanRules: rules }, tested);
  const jacoco = given.coverage === true ? await attachJacoco(engine, tested, images, options) : undefined;
  return { engine, options, images, rules, patches, jacoco };
}
