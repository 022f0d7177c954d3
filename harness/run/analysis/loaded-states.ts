/* Reads what the build has loaded from copies of its servers' data. Undefined if the run has no such file. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { type Evidence, Missing } from "../../../checkers/index.ts";
import { runFiles } from "../../../results/index.ts";
import { firstIssue, readJsonFile } from "../../io/files/json-file.ts";

const loadedState = z.object({
  server: z.string(),
  loaded: z.union([z.number(), z.string()]).optional(),
  tree: z.object({ znodes: z.number(), bytes: z.number() }).optional(),
});
const crashState = loadedState.extend({ timeMs: z.number(), place: z.string(), acknowledged: z.number() });
const diskState = loadedState.extend({
  name: z.string(),
  logged: z.number(),
  unpurged: z.string().optional(),
  withoutBroken: z.string().optional(),
});

export function readCrashStates(directory: string): Evidence["crashStates"] {
  return readStates(directory, runFiles.crashStates, crashState);
}

export function readDiskStates(directory: string): Evidence["diskStates"] {
  return readStates(directory, runFiles.diskStates, diskState);
}

function readStates<State>(
  directory: string,
  file: string,
  state: z.ZodType<State>,
): readonly State[] | Missing | undefined {
  const path = join(directory, file);
  if (!existsSync(path)) return undefined;
  const parsed = z.array(state).safeParse(readJsonFile(path, "only a run writes this file"));
  return parsed.success ? parsed.data : new Missing(`${file}: ${firstIssue(parsed.error)}`);
}
