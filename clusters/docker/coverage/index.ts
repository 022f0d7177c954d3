export { ExecutionData } from "./execution-data.ts";
export {
  type Jacoco,
  agentFlag,
  attachJacoco,
  executionDataFile,
  jacocoImage,
  recordedAgentFlag,
  recorderFile,
  startRecorder,
} from "./jacoco.ts";
export { type ProbedMethod, probesOfJars } from "./probes.ts";
export { type ClassCoverage, type Counter, type MethodCoverage, parseReport, runReports } from "./report.ts";
