import { OperationError } from "../../model/index.ts";
import {
  classesOfJars,
  type Engine,
  connectEngine,
  copyJars,
  dockerfileStageImage,
  sweep,
} from "../docker/index.ts";
import { classesOfJarsLocally } from "../builds/classes.ts";
import { type CopyJars, copyJarsLocally } from "../builds/maven.ts";
import { type ProgressListener, hasTool, runTool } from "../host-tools/tool.ts";
import { containerMachine } from "./container-machine.ts";
import { type Jars, digestOf } from "../builds/jars.ts";
import { localMachine } from "./local-machine.ts";
import type { OpenMachine } from "./machine.ts";
import type { BuildTools } from "../builds/guard-of-jars.ts";

/** Java and Maven: those of this machine, or those of the tools image. */
export interface Toolchain extends BuildTools {
  /** Differs between versions of Java. */
  readonly javaId: string;
  machineWith(jars: Jars, bytemanJar: string): OpenMachine;
}

/** Asks the Engine only for what this machine lacks. Throws OperationError. */
export async function findToolchain(progress: ProgressListener): Promise<Toolchain> {
  // macOS has a `java` that only says that there is none.
  const java = hasTool("java") ? await runTool("java", ["-version"]) : undefined;
  if (java?.code !== 0) return toolchainInEngine(progress);
  const javaId = digestOf(java.output);
  return {
    javaId,
    copyJars: hasTool("mvn") ? copyJarsLocally : copyJarsWithoutMaven,
    classesOf: (folder) => classesOfJarsLocally(javaId, folder),
    machineWith: (jars, bytemanJar) => async () => localMachine(jars, bytemanJar),
  };
}

async function toolchainInEngine(progress: ProgressListener): Promise<Toolchain> {
  const engine = await engineInPlaceOf("java", "a server among modelled peers needs Java or Docker");
  await sweep(engine);
  const image = await dockerfileStageImage(engine, "tools", progress);
  return {
    javaId: image,
    copyJars,
    classesOf: (folder) => classesOfJars(engine, folder),
    machineWith: (jars, bytemanJar) => (ports) => containerMachine(image, jars, bytemanJar, ports),
  };
}

const copyJarsWithoutMaven: CopyJars = async (wanted, directory, progress) => {
  await engineInPlaceOf("mvn", `getting ${wanted.name} needs Maven or Docker`);
  await copyJars(wanted, directory, progress);
};

function engineInPlaceOf(tool: string, need: string): Promise<Engine> {
  return connectEngine().catch((error: OperationError) => {
    const problem = `${need}: the PATH has no working ${tool}, and ${error.message}`;
    throw new OperationError("no-docker", problem, "install one of the two", error);
  });
}
