/*
 * A run that this user has made needs no consent to be repeated. Its manifest proves that with an HMAC, whose key
 * never leaves the user's state folder.
 */
import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { linkSync, lstatSync, mkdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, isAbsolute, join } from "node:path";
import type { Json } from "../../model/index.ts";
import { canonicalJson } from "../../model/key-order.ts";
import type { RunManifest } from "../../results/index.ts";

const keyBytes = 32;

/** Not in the cache, which CI systems share between jobs. */
function keyPath(): string {
  const given = process.env["XDG_STATE_HOME"] ?? "";
  return join(isAbsolute(given) ? given : join(homedir(), ".local", "state"), "zabcheck", "key");
}

/** Undefined if there is none, or if another user could know it. */
function readKey(): Buffer | undefined {
  try {
    const found = lstatSync(keyPath());
    const isPrivate = found.uid === process.getuid?.() && (found.mode & 0o077) === 0;
    return found.isFile() && isPrivate && found.size === keyBytes ? readFileSync(keyPath()) : undefined;
  } catch {
    return undefined;
  }
}

function createKey(): Buffer | undefined {
  try {
    const draft = `${keyPath()}.${randomBytes(8).toString("hex")}`;
    mkdirSync(dirname(draft), { recursive: true, mode: 0o700 });
    try {
      writeFileSync(draft, randomBytes(keyBytes), { mode: 0o600, flag: "wx", flush: true });
      // Unlike a rename, this fails if another process was faster, and has signed with its key.
      linkSync(draft, keyPath());
    } finally {
      rmSync(draft, { force: true });
    }
  } catch {
    // With a read-only home, runs have no signature.
  }
  return readKey();
}

/**
 * Covers all that decides what a repetition does. It covers the run's directory, because anybody can copy the
 * signature of a published run. The manifest is redacted, so no secret can be guessed from the result.
 */
function hmacOf(key: Buffer, manifest: RunManifest, directory: string, workingDirectory: string): Buffer {
  const { spec, schedule, origin = null, episodes: record } = manifest;
  const episodes = record === undefined ? [] : [record, ...record.failures].map(({ episode }) => episode);
  const signed = { directory: realpathSync(directory), workingDirectory, spec, schedule, origin, episodes };
  return createHmac("sha256", key)
    .update(canonicalJson(signed as unknown as Json))
    .digest();
}

/** For `RunDirectory`, and only for a run that this process performs. Undefined if the user can have no key. */
export function signRun(manifest: RunManifest, directory: string): RunManifest["signature"] {
  const key = readKey() ?? createKey();
  const workingDirectory = process.cwd();
  return (
    key && { workingDirectory, hmac: hmacOf(key, manifest, directory, workingDirectory).toString("hex") }
  );
}

/** Why a stored run cannot be trusted like the user's own command line. Undefined if it can. */
export function reasonToDistrust(manifest: RunManifest, directory: string): string | undefined {
  const key = readKey();
  if (key === undefined) return `zabcheck knows your own runs only with a private key file, ${keyPath()}`;
  if (manifest.signature === undefined) return "it is not signed as a run of yours";
  const { workingDirectory, hmac } = manifest.signature;
  const [stored, expected] = [Buffer.from(hmac, "hex"), hmacOf(key, manifest, directory, workingDirectory)];
  if (stored.length !== expected.length || !timingSafeEqual(stored, expected))
    return "it is not a run of yours, or was moved or edited";
  // Any word of a command may be a relative path, which would name another file here.
  if (workingDirectory !== process.cwd())
    return `you made it in ${workingDirectory}, and paths may differ here`;
  return undefined;
}
