import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { readStored } from "../../../model/formats/index.ts";
import { type Json, isRecord } from "../../../model/index.ts";
import { readJsonFile } from "../../io/files/json-file.ts";
import { printNote } from "../../io/terminal/command-line.ts";
import { splitModuleName } from "../../io/terminal/names.ts";
import { isModule } from "../../../model/command-words.ts";
import { parsePlan, planHint } from "./parse-plan.ts";
import type { WrittenPlan } from "./plan.ts";

/** Reads a plan from a file. Throws InputError with the file, the position, and what was expected there. */
export async function readPlan(
  path: string,
): Promise<{ readonly name: string; readonly written: WrittenPlan }> {
  const note = (sentence: string): void => printNote(`${path}: ${sentence}`);
  const stored = readStored("plan", readJsonFile(path, planHint), { where: path, note });
  const written = withPathsFrom(dirname(path), stored);
  const plan = await parsePlan(written, path);
  // `parsePlan` has validated it, so the cast is safe.
  return { name: plan.name ?? nameFromPath(path), written: written as WrittenPlan };
}

/** "my-plan" for "plans/_my plan.json". */
function nameFromPath(path: string): string {
  const stem = basename(path).replace(/\.json$/, "");
  return stem.replaceAll(/[^\w.-]+/g, "-").replace(/^[^a-z0-9]+/i, "") || "plan";
}

/** Keys whose values are paths, and keys whose values are either paths or built-in names. */
const pathKeys = ["distribution", "config", "schedule", "credentials", "mutant", "ownPatch"];
const moduleKeys = ["workload", "workloads", "model", "variant"];
/** Below these keys, users choose the names, so a name does not say that its value is a path. */
const freeFormKeys = ["options", "set"];

/**
 * Resolves the paths in a plan against its `folder`. A path that does not exist there stays as it is, and is
 * later looked up in the working directory. `key` is the name of the field that holds `written`. The items of
 * a list inherit it.
 */
function withPathsFrom(folder: string, written: unknown, key: string = ""): unknown {
  if (Array.isArray(written)) return written.map((item) => withPathsFrom(folder, item, key));
  // An exploration has its variant among its options.
  if (isRecord(written) && key === "options" && "variant" in written)
    return { ...written, variant: withPathsFrom(folder, written["variant"], "variant") };
  if (isRecord(written) && !freeFormKeys.includes(key))
    return Object.fromEntries(
      Object.entries(written).map(([name, value]) => [name, withPathsFrom(folder, value, name)]),
    );
  if (typeof written !== "string") return written;

  const isPath = pathKeys.includes(key) || (moduleKeys.includes(key) && isModule(written));
  if (!isPath) return written;
  return existsSync(resolve(folder, splitModuleName(written).file)) ? resolve(folder, written) : written;
}

/** A plan as the text of a file, with each run and exploration on its own line. */
export function formatPlan(writtenPlan: WrittenPlan): string {
  const fields = Object.entries(writtenPlan).map(
    ([name, value]) => `  ${JSON.stringify(name)}: ${formatField(value)}`,
  );
  return `{\n${fields.join(",\n")}\n}`;
}

function formatField(value: Json): string {
  if (!Array.isArray(value) || value.length === 0) return oneLine(value);
  const items = value.map((item) => `    ${oneLine(item)}`);
  return `[\n${items.join(",\n")}\n  ]`;
}

function oneLine(value: Json): string {
  if (Array.isArray(value)) return `[${value.map(oneLine).join(", ")}]`;
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value as { readonly [name: string]: Json });
  return `{ ${fields.map(([name, item]) => `${JSON.stringify(name)}: ${oneLine(item)}`).join(", ")} }`;
}
