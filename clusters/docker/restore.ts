import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { type LoadedState, type PlannedRestore, redact } from "../../model/index.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { logHeader, restoreFiles } from "../protocol/index.ts";
import { filesOf } from "../host-tools/archive.ts";
import {
  type Settings,
  configurationOf,
  ensembleSettings,
  jvmFlagsWith,
} from "./configuration/configuration.ts";
import type { FilesByPath } from "./engine/container-files.ts";
import { agentFlag, executionDataFile } from "./coverage/index.ts";
import { logOf } from "./engine/container-log.ts";
import { toolText } from "./data-files.ts";
import { type Engine, connectEngine } from "./engine/engine.ts";
import type { CopiedState } from "../failpoints.ts";
import { bytemanFlag, bytemanRulesFile } from "./faults/index.ts";
import { imageOfRelease } from "./images/server-image.ts";
import { bytemanFiles } from "./images/byteman.ts";
import { temporaryLabels } from "./engine/owner.ts";
import { tryOut } from "./engine/try-out.ts";

/** The server whose classes restore snapshots. */
export interface RestoringBuild {
  readonly image: string;
  readonly settings: Settings;
  readonly jvmFlags?: readonly string[] | undefined;
  /** The Byteman rules of patches and seeded defects. */
  readonly rules?: string | undefined;
  /** JaCoCo's agent, if the restores count for the coverage. */
  readonly jacocoFiles?: FilesByPath | undefined;
}

/** Where restore.btm writes its results in the container. */
const resultsFolder = "/opt/zabcheck/restored";

const startMsMax = 60_000;
const restoreMsMax = 1000;

/**
 * Restores copies of snapshots in one JVM (tools/restore.btm), and stores the results in `folder`
 * (`restoreFiles`). The image starts as it does for a server, so nothing has to know its class path. If that
 * fails, the folder has only the JVM's output. It also loads the copies, and returns their states with their
 * results.
 */
export async function restoreSnapshots<State extends LoadedState>(
  engine: Engine,
  build: RestoringBuild,
  plans: readonly PlannedRestore[],
  folder: string,
  copies: readonly CopiedState<State>[] = [],
): Promise<readonly State[]> {
  const count = plans.length + copies.length;
  const { image, settings, jvmFlags = [], rules = "", jacocoFiles } = build;
  const agent = jvmFlags.includes(bytemanFlag) ? [] : [bytemanFlag];
  const executionData = `${resultsFolder}/${executionDataFile}`;
  const jacoco = jacocoFiles === undefined ? [] : [agentFlag(`destfile=${executionData}`)];
  const flags = jvmFlagsWith([...jacoco, ...agent, ...jvmFlags, `-Dzabcheck.restores=${count}`]);
  mkdirSync(folder, { recursive: true });
  // A seeded defect prints "MUTANT NAME fired" when it first takes effect. `tryOut` returns only the end of
  // the output, so those lines are collected from the whole log.
  let mutantLines: readonly string[] = [];
  let results: Record<string, Buffer> = {};
  const { output } = await tryOut(engine, temporaryLabels("restore"), {
    image,
    env: [`JVMFLAGS=${flags.join(" ")}`, "JMXDISABLE=true"],
    files: {
      ...(await bytemanFiles()),
      ...jacocoFiles,
      [bytemanRulesFile]: `${rules}\n${toolText("restore.btm")}`,
      "conf/zoo.cfg": configurationOf([], { ...settings, standaloneEnabled: true }),
      [`${resultsFolder.slice(1)}/`]: "",
      ...dataDirectories(plans, copies),
    },
    timeoutMs: startMsMax + count * restoreMsMax,
    afterwards: async (container) => {
      mutantLines = (await logOf(container)).match(/^MUTANT .*\n/gm) ?? [];
      const archive = await container.getArchive({ path: resultsFolder });
      results = await filesOf(archive, () => true, resultsFolder);
    },
  });
  writeFileSync(join(folder, "output.txt"), redact(mutantLines.join("") + output), { flag: "a" });
  const executed = results[executionData.slice(1)];
  if (executed !== undefined) writeFileSync(join(folder, executionDataFile), executed, { flag: "a" });
  return storeResults(results, plans, copies, folder);
}

/** `results` has the files of `resultsFolder`. Returns the copies' states with what was loaded from them. */
function storeResults<State extends LoadedState>(
  results: Readonly<Record<string, Buffer>>,
  plans: readonly PlannedRestore[],
  copies: readonly CopiedState<State>[],
  folder: string,
): readonly State[] {
  // restore.btm names each result by the number of its directory, from 1.
  const resultOf = (index: number, ending: string): Buffer | undefined => {
    const bytes = results[`${resultsFolder.slice(1)}/${index + 1}.${ending}`];
    return bytes?.length === 0 ? undefined : bytes;
  };
  for (const [index, plan] of plans.entries()) {
    const tree = resultOf(index, "tree");
    const error = resultOf(index, "error");
    if (tree !== undefined) writeFileSync(restoreFiles(folder, plan).tree, gzipSync(tree, { level: 1 }));
    if (error !== undefined) writeFileSync(restoreFiles(folder, plan).error, redact(String(error)));
  }
  return copies.map(({ state }, index) => {
    const started = resultOf(plans.length + index, "started");
    const refusal = resultOf(plans.length + index, "refusal");
    // That says more about our container than about the copy.
    if (String(refusal).startsWith("java.lang.OutOfMemoryError")) return state;
    if (started === undefined) return { ...state, loaded: refusal && redact(String(refusal)) };
    const [loaded, znodes, bytes] = String(started).split(" ").map(Number);
    return { ...state, loaded, tree: { znodes, bytes } };
  });
}

/** Restores with a stock release. Throws OperationError without an Engine, or without the release's image. */
export async function restoreWithRelease(
  release: string,
  plans: readonly PlannedRestore[],
  folder: string,
  progress: ProgressListener,
): Promise<void> {
  const engine = await connectEngine();
  const build = {
    image: await imageOfRelease(engine, release, progress),
    settings: ensembleSettings(undefined).inForce,
    // The limits of the servers that wrote the files are unknown.
    jvmFlags: ["-Xmx4g", `-Djute.maxbuffer=${2 ** 26}`],
  };
  await restoreSnapshots(engine, build, plans, folder);
}

/**
 * A data directory for each plan, named by the plan's number from 1. It has the snapshot, and logs with the
 * original bytes of only the records to replay. The copies follow. The keys are paths in the container,
 * as for `archiveOf`.
 */
function dataDirectories(
  plans: readonly PlannedRestore[],
  copies: readonly CopiedState<LoadedState>[],
): Record<string, string | Buffer> {
  const files: Record<string, string | Buffer> = {};
  for (const [index, { snapshot, logs }] of plans.entries()) {
    const folder = `opt/zabcheck/restore/${index + 1}/version-2/`;
    files[folder] = "";
    files[folder + basename(snapshot.path)] = readFileSync(snapshot.path);
    for (const { path, start, end } of logs) {
      const bytes = path.endsWith(".gz") ? gunzipSync(readFileSync(path)) : readFileSync(path);
      files[folder + basename(path, ".gz")] = Buffer.concat([logHeader(), bytes.subarray(start, end)]);
    }
  }
  for (const [index, copy] of copies.entries()) {
    const folder = `opt/zabcheck/restore/${plans.length + index + 1}/`;
    files[`${folder}myid`] = files[`${folder}version-2/`] = "";
    if (copy.isPurged === true) files[`${folder}purge`] = "";
    const properties = Object.entries(copy.properties ?? {}).map(([name, value]) => `${name}=${value}\n`);
    files[`${folder}properties`] = properties.join("");
    for (const [name, bytes] of Object.entries(copy.files)) files[`${folder}version-2/${name}`] = bytes;
  }
  return files;
}
