export { extractFiles } from "./archive.ts";
export { packagePath } from "./data-files.ts";
export { createDockerCluster, type DockerCluster } from "./docker-cluster.ts";
export { connectEngine, type Engine } from "./engine.ts";
export { officialImageTag, ownImageTag, requireRelease } from "./images/names.ts";
export {
  hasImageOfRelease,
  imageOfRelease,
  type ImageOptions,
  type MadeImage,
  makeServerImage,
} from "./images/server-image.ts";
export type { DockerClusterOptions } from "./options.ts";
export { livenessOf, type Owner, ownerSchema, thisOwner } from "./owner.ts";
export { copyJars } from "../host-tools/maven.ts";
export { lastErrors, type ProgressListener, runTool } from "../host-tools/tool.ts";
export { type ProgramContainer, startProgramContainer } from "./program-container.ts";
export { sweep, type SweepOptions, type Swept } from "./undo-killed-runs.ts";
