import {
  mkdtempSync,
  readFileSync,
  renameSync,
  rmdirSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Owner, livenessOf, ownerSchema, thisOwner } from "../process-owner.ts";

/*
 * A lock between processes is a folder with its owner's name in it. The owner touches it regularly, because
 * a process on another host or in another container cannot be asked whether it lives.
 */

const heartbeatMs = 1000;
const silenceMsMax = 10_000;
const pollMs = 100;

export const ownerFile = "owner.json";

export function readOwner(folder: string): Owner | undefined {
  try {
    return ownerSchema.parse(JSON.parse(readFileSync(join(folder, ownerFile), "utf8")));
  } catch {
    return undefined;
  }
}

export type LockAttempt = { readonly release: () => void } | { readonly holder: Owner };

/** Takes the lock at this path, unless a living process holds it. Throws if the path cannot be written. */
export async function tryLock(path: string): Promise<LockAttempt> {
  for (;;) {
    if (moveIntoPlace(path)) return hold(path);
    const holder = readOwner(path);
    if (holder === undefined) {
      // It is being released, or a power cut has emptied the name.
      await sleep(pollMs);
      if (readOwner(path) === undefined) rmSync(join(path, ownerFile), { force: true });
      continue;
    }
    if (await isAlive(holder, path)) return { holder };
    try {
      // Several processes may see the same dead holder. They all move the lock to the same name, and the moved
      // folder stays. So a slow one fails, instead of moving the next holder's lock.
      renameSync(path, `${path}-of-${holder.pid}-${holder.start}`);
    } catch {
      await sleep(pollMs);
    }
  }
}

/** This is atomic, because renaming onto a folder that is not empty fails. */
function moveIntoPlace(path: string): boolean {
  const draft = mkdtempSync(`${path}-taking-`);
  try {
    writeFileSync(join(draft, ownerFile), JSON.stringify(thisOwner()));
    renameSync(draft, path);
    return true;
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    if (["ENOTEMPTY", "EEXIST"].includes((error as NodeJS.ErrnoException).code!)) return false;
    throw error;
  }
}

function hold(path: string): LockAttempt {
  const heartbeat = setInterval(() => {
    try {
      utimesSync(path, new Date(), new Date());
    } catch {
      // The user has deleted the folder.
    }
  }, heartbeatMs).unref();
  return {
    release() {
      clearInterval(heartbeat);
      rmSync(join(path, ownerFile), { force: true });
      // Another process may already have renamed its lock onto the empty folder.
      try {
        rmdirSync(path);
      } catch {
        // Then it is no longer ours.
      }
    },
  };
}

async function isAlive(holder: Owner, path: string): Promise<boolean> {
  const liveness = livenessOf(holder);
  return liveness === "unknown" ? isTouched(path) : liveness === "alive";
}

/** Waits for a heartbeat. The holder's clock may differ from ours, so only a change of the time counts. */
async function isTouched(path: string): Promise<boolean> {
  const touchedMs = (): number | undefined => statSync(path, { throwIfNoEntry: false })?.mtimeMs;
  const before = touchedMs();
  for (let waitedMs = 0; before !== undefined && waitedMs < silenceMsMax; waitedMs += pollMs) {
    await sleep(pollMs);
    if (touchedMs() !== before) return true;
  }
  return false;
}
