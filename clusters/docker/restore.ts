import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, extname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { type PlannedRestore, redact } from "../../model/index.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { logHeader, restoreFiles } from "../protocol/index.ts";
import { filesOf } from "./archive.ts";
import { type Settings, configurationOf, ensembleSettings, jvmFlagsWith } from "./configuration.ts";
import { logOf } from "./container-log.ts";
import { toolText } from "./data-files.ts";
import { type Engine, connectEngine } from "./engine.ts";
import { bytemanFlag, bytemanRulesFile } from "./faults/index.ts";
import { imageOfRelease } from "./images/server-image.ts";
import { serverTools, stageImage } from "./images/tools-image.ts";
import { temporaryLabels } from "./owner.ts";
import { tryOut } from "./try-out.ts";

/** The server whose classes restore snapshots. */
export interface RestoringBuild {
  readonly image: string;
  readonly toolsImage: string;
  readonly settings: Settings;
  readonly jvmFlags?: readonly string[] | undefined;
  /** The Byteman rules of repairs and seeded defects. */
  readonly rules?: string | undefined;
}

/** Where restore.btm writes its results in the container. */
const resultsFolder = "/opt/zabcheck/restored";

const startMsMax = 60_000;
const restoreMsMax = 1000;

/**
 * Restores copies of snapshots in one JVM (tools/restore.btm), and stores the results in `folder`
 * (`restoreFiles`). The image starts as it does for a server, so nothing has to know its class path. If that
 * fails, the folder has only the JVM's output.
 */
export async function restoreSnapshots(
  engine: Engine,
  build: RestoringBuild,
  plans: readonly PlannedRestore[],
  folder: string,
): Promise<void> {
  const { image, toolsImage, settings, jvmFlags = [], rules = "" } = build;
  const agent = jvmFlags.includes(bytemanFlag) ? [] : [bytemanFlag];
  const flags = jvmFlagsWith([...agent, ...jvmFlags, `-Dzabcheck.restores=${plans.length}`]);
  mkdirSync(folder, { recursive: true });
  // A seeded defect prints "MUTANT NAME fired" when it first takes effect. `tryOut` returns only the end of
  // the output, so those lines are collected from the whole log.
  let mutantLines: readonly string[] = [];
  const { output } = await tryOut(engine, temporaryLabels("restore"), {
    image,
    env: [`JVMFLAGS=${flags.join(" ")}`, "JMXDISABLE=true"],
    files: {
      ...(await serverTools(engine, toolsImage)),
      [bytemanRulesFile]: `${rules}\n${toolText("restore.btm")}`,
      "conf/zoo.cfg": configurationOf([], { ...settings, standaloneEnabled: true }),
      [`${resultsFolder.slice(1)}/`]: "",
      ...dataDirectories(plans),
    },
    timeoutMs: startMsMax + plans.length * restoreMsMax,
    afterwards: async (container) => {
      mutantLines = (await logOf(container)).match(/^MUTANT .*\n/gm) ?? [];
      const archive = await container.getArchive({ path: resultsFolder });
      const results = await filesOf(archive, () => true, resultsFolder);
      storeResults(results, plans, folder);
    },
  });
  writeFileSync(join(folder, "output.txt"), redact(mutantLines.join("") + output), { flag: "a" });
}

/** restore.btm names each result by the number of its plan, from 1. A restored tree is "1.tree". */
function storeResults(
  results: Record<string, Buffer>,
  plans: readonly PlannedRestore[],
  folder: string,
): void {
  for (const [name, bytes] of Object.entries(results)) {
    const plan = plans[Number.parseInt(basename(name)) - 1];
    if (plan === undefined || bytes.length === 0) continue;
    const { tree, error } = restoreFiles(folder, plan);
    if (extname(name) === ".tree") writeFileSync(tree, gzipSync(bytes, { level: 1 }));
    else writeFileSync(error, redact(bytes.toString()));
  }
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
    toolsImage: await stageImage(engine, "tools", progress),
    settings: ensembleSettings(undefined).inForce,
    // The limits of the servers that wrote the files are unknown.
    jvmFlags: ["-Xmx4g", `-Djute.maxbuffer=${2 ** 26}`],
  };
  await restoreSnapshots(engine, build, plans, folder);
}

/**
 * A data directory for each plan, named by the plan's number from 1. It has the snapshot, and logs with the
 * original bytes of only the records to replay. The keys are paths in the container, as for `archiveOf`.
 */
function dataDirectories(plans: readonly PlannedRestore[]): Record<string, string | Buffer> {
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
  return files;
}
