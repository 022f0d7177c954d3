import { spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Json, type JsonObject, fieldsOf } from "../../../model/index.ts";
import type { Invocation } from "./inputs.ts";

export interface CommandResult {
  /** The exit code and the verdict. */
  readonly outcome: string;
  readonly details: Json;
}

/** The fields that differ between two executions: times, memory, and the audit's counts. */
const unstableField = /^(seconds|readSeconds|\w+PerSecond|memory|audited)$/;

const unstableTexts: readonly (readonly [RegExp, string])[] = [
  [/audited [\d,]+/g, "audited N"],
  // The directory of a run or an exploration.
  [/\d{8}T\d{6}Z/g, "TIME"],
  // Captures are hashed with a random key.
  [/#[\w-]{16}/g, "#HASH"],
];

/** Executes a command with the build at `root`. A check of several files has a result for each file too. */
export function execute({ command, cwd }: Invocation, root: string): ReadonlyMap<string, CommandResult> {
  const script = `zabcheck() { "$NODE" "$ROOT/dist/harness/cli.js" "$@"; }; ${command}`;
  const { status, stdout, stderr, error } = spawnSync("sh", ["-c", script], {
    cwd,
    env: { ...process.env, NODE: process.execPath, ROOT: root },
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (error !== undefined) throw error;
  const history = historyHash(stdout);
  rmSync(join(cwd, "zabcheck-results"), { recursive: true, force: true });

  // Beside a result, the standard error has only the progress.
  const output = parseStable((stdout || stderr).replaceAll(root, ".").replaceAll(process.cwd(), "."));
  const files = command.includes("zabcheck check") ? ((output["files"] ?? []) as readonly JsonObject[]) : [];
  const outcome = `exit ${status} ${String(output["verdict"] ?? "")}`.trim();
  if (files.length <= 1) return new Map([[command, { outcome, details: { output, history } }]]);

  const results = new Map<string, CommandResult>([
    [command, { outcome, details: { ...output, files: files.length } }],
  ]);
  for (const file of files)
    results.set(String(file["file"]), {
      outcome: "error" in file ? "refused" : String(file["verdict"]),
      details: file,
    });
  return results;
}

/** Null unless the output is that of a run. */
function historyHash(stdout: string): string | null {
  const path = /"history": ?"([^"]+)"/.exec(stdout)?.[1];
  return path !== undefined && existsSync(path) ? hash("sha256", readFileSync(path)) : null;
}

/** Parses an output without its unstable parts. Text that is not JSON becomes a list of lines. */
export function parseStable(output: string): JsonObject {
  const text = unstableTexts.reduce((rest, [pattern, mark]) => rest.replaceAll(pattern, mark), output);
  try {
    const parsed = JSON.parse(text) as JsonObject;
    // In a plan or a schedule, times and memory are settings.
    if (!("verdict" in parsed)) return parsed;
    return fieldsOf(
      JSON.parse(text, (key, value: Json) => (unstableField.test(key) ? undefined : value)) as Json,
    );
  } catch {
    return { lines: text.split("\n") };
  }
}

/** Describes the first place at which two values differ. Undefined if they are equal. */
export function firstDifference(base: unknown, other: unknown, place: string = ""): string | undefined {
  if (base === other) return undefined;
  if (!(base instanceof Object && other instanceof Object) || Array.isArray(base) !== Array.isArray(other))
    return `${place}: ${excerpt(base)} -> ${excerpt(other)}`;
  for (const key of new Set([...Object.keys(base), ...Object.keys(other)])) {
    const difference = firstDifference(Reflect.get(base, key), Reflect.get(other, key), `${place}.${key}`);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

function excerpt(value: unknown): string {
  return value === undefined ? "absent" : JSON.stringify(value).slice(0, 200);
}
