import { createHash } from "node:crypto";
import { OperationError, messageOf } from "../../../model/index.ts";
import type { CoverageSupport } from "../../cluster-parts.ts";
import { cachedFolder } from "../../host-tools/cache.ts";
import { type ProgressListener, oneLine } from "../../host-tools/tool.ts";
import { jarsOfImage } from "../classes.ts";
import { jarFiles, ownPackages } from "../../builds/classes.ts";
import type { FilesByPath } from "../engine/container-files.ts";
import type { Engine } from "../engine/engine.ts";
import { filesInImage } from "../images/local-images.ts";
import type { Images } from "../images/of-ensemble.ts";
import { newestJava } from "../images/java.ts";
import { imageOfSystem } from "../images/system-image.ts";
import type { DockerClusterOptions } from "../options.ts";
import { temporaryLabels } from "../engine/owner.ts";
import type { Shell } from "../engine/shell.ts";
import { tryOut } from "../engine/try-out.ts";

/*
 * JaCoCo measures which code a JVM executes. Debian has only an old release without the command line, so it
 * comes from Maven's repository, in an image of its own. Runs without coverage do not need it.
 */

const version = "0.8.16";
const agentJar = `/opt/system/lib/org.jacoco.agent-${version}-runtime.jar`;

/** JaCoCo's command line, in its image. */
export const jacocoCommand: string = `java -jar /opt/system/lib/org.jacoco.cli-${version}-nodeps.jar`;

/** Builds the image if there is none. Throws OperationError. */
export function jacocoImage(engine: Engine, progress: ProgressListener): Promise<string> {
  const artifacts = [
    `org.jacoco:org.jacoco.agent:${version}:runtime`,
    `org.jacoco:org.jacoco.cli:${version}:nodeps`,
  ];
  return imageOfSystem(
    engine,
    { name: "jacoco", version, installation: { artifacts } },
    progress,
    newestJava,
  );
}

/** The name of the files with execution data: among a server's logs, and among the results of restores. */
export const executionDataFile = "jacoco.exec";

const agentInServer = "opt/zabcheck/jacoco-agent.jar";
const agentPort = 6300;

/** The JVM flag that loads the agent. `output` has the agent's options that say where its data goes. */
export function agentFlag(output: string): string {
  const includes = ownPackages.map((folder) => `${folder.replaceAll("/", ".")}.*`).join(":");
  return `-javaagent:/${agentInServer}=includes=${includes},${output}`;
}

/** The flag for a server, whose recorder asks the agent (recorder-main.ts). */
export const recordedAgentFlag: string = agentFlag(`output=tcpserver,address=127.0.0.1,port=${agentPort}`);

/** The recorder's program in a side container. */
export const recorderFile = "zabcheck/coverage-recorder.mjs";

/** It ends with its side container. */
export async function startRecorder(side: Shell): Promise<void> {
  await side.run(`node /${recorderFile} ${agentPort} /logs/${executionDataFile} >/dev/null 2>&1 &`);
}

export interface Jacoco {
  readonly support: CoverageSupport;
  /** What a server's container needs. Undefined if the agent cannot attach. */
  readonly files?: FilesByPath;
}

/** Gets the agent, and tries it with each image of an ensemble. Any failure becomes the reason. */
export async function attachJacoco(
  engine: Engine,
  tested: string,
  { servers, upgrade }: Images,
  { jvmFlags = [], progress = () => {} }: DockerClusterOptions,
): Promise<Jacoco> {
  // Two of its agents stop a JVM.
  if (jvmFlags.some((flag) => /^-javaagent:[^=]*jacoco/.test(flag)))
    return { support: { supported: false, reason: "the servers already have an agent of JaCoCo" } };
  try {
    const agent = await filesInImage(engine, await jacocoImage(engine, progress), agentJar);
    const files = { [agentInServer]: agent[agentJar.slice(1)]! };
    for (const image of new Set(servers.concat(upgrade ?? []))) await tryAgent(engine, image, files);
    return { support: { supported: true, jars: await jarsOfImage(engine, tested) }, files };
  } catch (error) {
    return { support: { supported: false, reason: `JaCoCo cannot attach: ${messageOf(error)}` } };
  }
}

/** The agent only complains about a class that it cannot read, for example one for a newer Java. */
const loadOneClass = `set -ef
  java ${agentFlag("output=none")} -version >/output 2>&1 || { head -n3 /output; exit 1; }
  ! java ${agentFlag("output=none")} -cp /jars/* org.apache.zookeeper.Version 2>&1 | grep -m1 JaCoCo`;

/** Throws OperationError "coverage". A success stays in the user's cache. */
async function tryAgent(engine: Engine, image: string, agent: FilesByPath): Promise<void> {
  const { Id } = await engine.getImage(image).inspect();
  const hash = createHash("sha256").update(`${Id} ${version}`).digest("hex");
  const attempt = async (): Promise<void> => {
    const files = { ...agent, ...jarFiles(await jarsOfImage(engine, image)) };
    const trial = { image, script: loadOneClass, files };
    const { code, output } = await tryOut(engine, temporaryLabels("reading-an-image"), trial);
    if (code !== 0) throw new OperationError("coverage", `the Java of ${image} says: ${oneLine(output)}`, "");
  };
  await cachedFolder(`jacoco-${hash.slice(0, 16)}`, () => {}, attempt);
}
