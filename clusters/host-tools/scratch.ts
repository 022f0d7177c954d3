import { lstatSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { OperationError } from "../../model/index.ts";
import { ownerFile, readOwner, tryLock } from "./lock.ts";
import { livenessOf, type Liveness, thisOwner } from "../process-owner.ts";

/**
 * Folders that are needed only while a process runs: a run's journal, or an incomplete image. Each names its
 * owner, so that the next process can remove those of a killed one.
 */

/** A folder without an owner's name has just been created, or its creator was killed. */
const namelessMsMax = 60_000;

/** The parent of this user's scratch folders. Nobody else can read or write it. */
export function scratchRoot(): string {
  const root = join(tmpdir(), `zabcheck-${process.getuid?.() ?? "user"}`);
  mkdirSync(root, { recursive: true, mode: 0o700 });
  // Anybody could have created this path first. `lstatSync` does not follow links, so a link is refused, too.
  const found = lstatSync(root);
  if (!found.isDirectory() || (process.getuid !== undefined && found.uid !== process.getuid())) {
    throw new OperationError(
      "scratch",
      `${root} belongs to another user`,
      "remove it, or set TMPDIR to your own folder",
    );
  }
  return root;
}

/** Creates a scratch folder that belongs to this process. Its name begins with `kind`. */
export function makeScratch(kind: string): string {
  const folder = mkdtempSync(join(scratchRoot(), `${kind}-`));
  writeFileSync(join(folder, ownerFile), JSON.stringify(thisOwner()));
  return folder;
}

/** Deletes a scratch folder and its content, but nothing on other file systems that are mounted there. */
export function removeScratch(folder: string): void {
  try {
    const device = statSync(folder).dev;
    // Another device means that something is mounted here. The whole folder then stays.
    if (readdirSync(folder).some((name) => isFolderOnOtherDevice(join(folder, name), device))) return;
  } catch (error) {
    // Several processes may sweep at once.
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
  rmSync(folder, { recursive: true, force: true, maxRetries: 2 });
}

function isFolderOnOtherDevice(path: string, device: number): boolean {
  const found = lstatSync(path, { throwIfNoEntry: false });
  return found?.isDirectory() === true && found.dev !== device;
}

/**
 * Removes the folders of this user's dead processes, as far as that needs no Docker Engine. The journal of a run in
 * Docker stays for the sweep that undoes its faults, and a lock for the process that takes it over.
 */
export function removeDeadScratch(): void {
  for (const { folder, liveness } of listScratch())
    if (liveness === "dead" && !/^(run|lock)-/.test(basename(folder))) removeScratch(folder);
}

/** All scratch folders, and whether their owners are still running. */
export function listScratch(): readonly { readonly folder: string; readonly liveness: Liveness }[] {
  const root = scratchRoot();
  const here = thisOwner();
  return readdirSync(root, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => {
      const folder = join(root, entry.name);
      const owner = readOwner(folder);
      return { folder, liveness: owner === undefined ? livenessOfNameless(folder) : livenessOf(owner, here) };
    });
}

function livenessOfNameless(folder: string): Liveness {
  try {
    return Date.now() - statSync(folder).mtimeMs > namelessMsMax ? "dead" : "unknown";
  } catch {
    return "unknown";
  }
}

const lockPollMs = 250;

/**
 * Runs `work` while no other process of this user does anything under the same name. Takes over the lock of a
 * dead process. Calls `onWait` once if another process holds the lock. Throws OperationError "locked" after
 * `waitMsMax`.
 */
export async function whileLocked<T>(
  name: string,
  waitMsMax: number,
  onWait: () => void,
  work: () => Promise<T>,
): Promise<T> {
  const lock = join(scratchRoot(), `lock-${name.replaceAll(/[^\w.-]/g, "_")}`);
  const deadline = Date.now() + waitMsMax;
  let attempt = await tryLock(lock);
  for (let hasWaited = false; "holder" in attempt; hasWaited = true) {
    if (!hasWaited) onWait();
    if (Date.now() > deadline) {
      throw new OperationError(
        "locked",
        `another zabcheck has held '${name}' for too long`,
        `if there is none, remove ${lock}`,
      );
    }
    await sleep(lockPollMs);
    attempt = await tryLock(lock);
  }
  try {
    return await work();
  } finally {
    attempt.release();
  }
}
