export { createDockerCluster, type DockerCluster } from "./docker-cluster.ts";
export { connectEngine, type Engine, type EngineResources, engineResources } from "./engine/engine.ts";
export { probePartitions } from "./faults/packets.ts";
export { jaasFlag } from "./access/credentials.ts";
export type { Deployment } from "./configuration/deployment.ts";
export type { RandomSetup } from "./options.ts";
export { buildHasZooCfg, librariesMissingInBuild, releasesOf } from "./images/of-ensemble.ts";
export { javaVersions } from "./images/java.ts";
export { findImage } from "./images/local-images.ts";
export { imageOfRelease, makeServerImage } from "./images/server-image.ts";
export { dockerfileStageImage } from "./images/tools-image.ts";
export { imageOfSystem } from "./images/system-image.ts";
export { copyJars } from "./images/copy-jars.ts";
export {
  type ProgramContainer,
  type SideOptions,
  createProgramContainer,
  prepareProgramImages,
  startSide,
} from "./program-container.ts";
export { NodeNetwork } from "./nodes/node-network.ts";
export { type ComposeProject, type ComposeService, readComposeProject } from "./nodes/compose-project.ts";
export { ComposeCopy } from "./nodes/compose-copy.ts";
export { type SharedFolders, folderLabel, nodesPrefix, shareFolders } from "./shared-folders.ts";
export { sweep, type Swept } from "./undo-killed-runs.ts";

export { type Settings, ownStores, parseSettings } from "./configuration/configuration.ts";
export { complaintAboutRules } from "./builds/fit-patches.ts";
export { restoreWithRelease } from "./restore.ts";
export { copiesFolder, readCopies } from "./failpoints/crash-states.ts";
export { classesOfJars, jarsOfImage, jarsOfServerImage } from "./classes.ts";
export {
  type ClassCoverage,
  type Counter,
  ExecutionData,
  type MethodCoverage,
  type ProbedMethod,
  executionDataFile,
  parseReport,
  probesOfJars,
  runReports,
} from "./coverage/index.ts";
export {
  type BlockingCall,
  blockingCallKinds,
  blockingCallsFile,
  formatFrame,
  parseBlockingCalls,
} from "./blocking-calls/index.ts";
export { prepareImages, releaseToUpgradeFrom } from "./builds/prepare-images.ts";
