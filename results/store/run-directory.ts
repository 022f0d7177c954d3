import { existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { InputError, redactData } from "../../model/index.ts";
import { makeNew, pointTo, removeLinkTo, stampOf, unwritable } from "./folders.ts";
import { manifestSchema } from "./manifest-schema.ts";
import type { Manifest, RunManifest } from "./manifest.ts";
import { writeAtomically } from "./write-file.ts";
import { readStoredFile } from "./stored-file.ts";

/** The files and folders in a run's directory. */
export const runFiles = {
  manifest: "manifest.json",
  history: "history.jsonl",
  messages: "messages.log",
  disks: "disks.log",
  servers: "servers",
  /** Exists unless the collection of `servers` has succeeded, if it has begun. */
  serversMissing: "servers-missing.txt",
  restores: "restores",
  jars: "jars",
  crashStates: "crash-states.json",
  diskStates: "disk-states.json",
  logs: "logs.json",
  trace: "trace.json",
  episode: "episode.log",
  report: "report.html",
} as const;

/** Gives the signature of a redacted manifest in this directory. */
type Sign<Kind> = (manifest: Kind, directory: string) => RunManifest["signature"];

/**
 * A run's directory while it is written. Every change survives a kill of the process once a method has
 * returned. All methods are synchronous.
 */
export class RunDirectory<Kind extends Manifest = RunManifest> {
  #path: string;
  #manifest: Kind;
  readonly #sign: Sign<Kind> | undefined;

  private constructor(path: string, manifest: Kind, sign: Sign<Kind> | undefined) {
    this.#path = path;
    this.#manifest = manifest;
    this.#sign = sign;
  }

  /** Opens a stored run. Without `sign`, it keeps its signature. Throws InputError if it does not exist. */
  static open(path: string, sign?: Sign<RunManifest>): RunDirectory {
    return new RunDirectory(resolve(path), readRunManifest(path), sign);
  }

  /**
   * Creates `<root>/<scenario>/<time>-<seed>/`, makes it the latest run, and writes the manifest. Throws
   * OperationError if the folder cannot be created or written.
   */
  static create<Kind extends Manifest>(root: string, manifest: Kind, sign?: Sign<Kind>): RunDirectory<Kind> {
    const folder = join(resolve(root), fileName(manifest.scenario));
    let run: RunDirectory<Kind>;
    try {
      mkdirSync(folder, { recursive: true });
      run = new RunDirectory(makeNew(folder, nameOf(manifest)), manifest, sign);
    } catch (error) {
      throw unwritable(folder, error);
    }
    // Whatever becomes of this run, `latest` must not pass an earlier one off as it.
    run.makeLatest();
    run.#write();
    return run;
  }

  get path(): string {
    return this.#path;
  }

  get manifest(): Kind {
    return this.#manifest;
  }

  file(name: keyof typeof runFiles): string {
    return join(this.path, runFiles[name]);
  }

  /** Replaces fields of the manifest atomically. */
  update(change: Partial<Kind>): void {
    this.#manifest = { ...this.#manifest, ...change };
    this.#write();
  }

  /** `<root>/<scenario>/latest` and `<root>/latest`, each with its target for this run. */
  get #links(): readonly (readonly [link: string, target: string])[] {
    const scenario = dirname(this.path);
    return [scenario, dirname(scenario)].map((folder) => [
      join(folder, "latest"),
      relative(folder, this.path),
    ]);
  }

  /** If a link cannot be created, the run is kept anyway. */
  makeLatest(): void {
    for (const [link, target] of this.#links) pointTo(link, target);
  }

  /**
   * Moves the run into another results folder on the same file system, as its latest. Throws OperationError if that fails.
   */
  moveTo(root: string): void {
    const folder = join(resolve(root), fileName(this.#manifest.scenario));
    try {
      mkdirSync(folder, { recursive: true });
      // `makeNew` reserves a free name with an empty folder, which the rename then replaces.
      const path = makeNew(folder, nameOf(this.#manifest));
      renameSync(this.#path, path);
      this.#path = path;
    } catch (error) {
      throw unwritable(folder, error);
    }
    this.makeLatest();
  }

  /** Deletes the directory of a run that never began, and the scenario's folder if it is empty. */
  discard(): void {
    for (const [link, target] of this.#links) removeLinkTo(link, target);
    rmSync(this.path, { recursive: true, force: true });
    try {
      // One call tests and deletes. With two, we could delete a run that another process began in between.
      rmdirSync(dirname(this.path));
    } catch {
      // The folder holds other runs, or another process has deleted it.
    }
  }

  #write(): void {
    const redacted = redactData(this.#manifest);
    const signature = this.#sign?.(redacted, this.path);
    const signed = signature && { signature };
    this.#manifest = { ...this.#manifest, ...signed };
    writeAtomically(this.file("manifest"), `${JSON.stringify({ ...redacted, ...signed }, null, 2)}\n`);
  }
}

/**
 * Throws InputError for a link, a pipe or a device at or below a path. A link may lead to any file, and
 * reading a pipe or a device may never end.
 */
export function refuseSpecialFiles(path: string): void {
  const found = lstatSync(path, { throwIfNoEntry: false });
  if (found === undefined || found.isFile()) return;
  if (!found.isDirectory())
    throw new InputError(`${path}: is not a regular file`, "zabcheck stores no such thing; remove it");
  for (const name of readdirSync(path)) refuseSpecialFiles(join(path, name));
}

/** Reads a run's manifest. Throws InputError if the directory has none or if it is not valid. */
export function readManifest(directory: string): Manifest {
  const path = join(directory, runFiles.manifest);
  const hint = "give the directory of a run, such as zabcheck-results/register/latest, or 'latest'";
  if (!existsSync(path))
    throw new InputError(`${directory}: this is not the directory of a run (${path} cannot be read)`, hint);
  refuseSpecialFiles(path);
  return readStoredFile("manifest", path, manifestSchema, hint);
}

/** Like `readManifest`. Also throws InputError if the directory holds an exploration or a reproduction. */
export function readRunManifest(directory: string): RunManifest {
  const manifest = readManifest(directory);
  for (const name of Object.values(runFiles)) refuseSpecialFiles(join(directory, name));
  if (manifest.kind === "run") return manifest;
  const hint =
    manifest.command === null
      ? "give the directory of a run"
      : `give the directory of a run, or repeat this with: ${manifest.command}`;
  throw new InputError(
    `${directory}: holds ${manifest.kind === "exploration" ? "an" : "a"} ${manifest.kind}, not a run`,
    hint,
  );
}

/** "20260101T120000Z-7": the beginning of the run, and its seed. */
function nameOf(manifest: Manifest): string {
  return `${stampOf(manifest.startedAt)}-${manifest.kind === "reproduction" ? fileName(manifest.defect) : manifest.seed}`;
}

/** Scenario names come from tables, but a name must never be a path. */
function fileName(scenario: string): string {
  return scenario.replaceAll(/[^\w.-]+/g, "-").replace(/^\.+/, "") || "run";
}
