export { extractFiles, extractTarball, unpackingBudget } from "./engine/archive.ts";
export { packagePath } from "../host-tools/package-path.ts";
export { createDockerCluster, type DockerCluster } from "./docker-cluster.ts";
export { connectEngine, type Engine, type EngineResources, engineResources } from "./engine/engine.ts";
export { probePartitions } from "./faults/packets.ts";
export { jaasFlag } from "./access/credentials.ts";
export type { Deployment } from "./configuration/deployment.ts";
export type { RandomSetup, PatchRules } from "./options.ts";
export { buildHasZooCfg, librariesMissingInBuild, releasesOf } from "./images/of-ensemble.ts";
export { javaVersions } from "./images/java.ts";
export { findImage } from "./images/local-images.ts";
export { imageOfRelease, makeServerImage } from "./images/server-image.ts";
export { imageOfSystem } from "./images/system-image.ts";
export { copyJars } from "./images/maven.ts";
export { lastErrors, type ProgressListener, runTool } from "../host-tools/tool.ts";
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

export { ownStores, parseSettings } from "./configuration/configuration.ts";
export { complaintAboutRules } from "./patches/patch-rules.ts";
export { restoreWithRelease } from "./restore.ts";
export { copiesFolder, readCopies } from "./failpoints/crash-states.ts";
export { classesOfJars, digestOfJars, jarsOfImage } from "./classes.ts";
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
export { releaseOfJars } from "./images/class-path.ts";
export { prepareImages, releaseToUpgradeFrom } from "./builds/prepare-images.ts";
export { tryLock } from "../host-tools/lock.ts";
