import { dirname, join } from "node:path";
import { InputError, type Json, fieldsOf } from "../../../model/index.ts";
import { witnessFileOf } from "../../schedules/mutant-files.ts";
import { readJsonFile } from "../../io/files/json-file.ts";
import { parseRunSpec } from "../../run/parse-spec.ts";
import type { RunSpec } from "../../run/spec.ts";

const hint = "a witness has a workload, a seed, a schedule and further options of a run";

/**
 * Reads the *witness* beside a mutant's file: a run in which the mutant harms a client, and stock servers do
 * not. Its workload may be a file beside it. The run that it returns has no mutant. Throws InputError.
 */
export function readWitness(rules: string): RunSpec {
  const path = witnessFileOf(rules);
  const { workload, ...options } = fieldsOf(readJsonFile(path, hint) as Json);
  if (typeof workload !== "string") throw new InputError(`${path}: names no workload`, hint);
  if (options["seed"] === undefined || !Array.isArray(options["schedule"]))
    throw new InputError(`${path}: needs a seed, and a schedule as a list`, hint);
  if (options["mutant"] !== undefined)
    throw new InputError(`${path}: names a mutant`, "leave it out; a witness also runs without its rule");
  const source = workload.startsWith("./") ? join(dirname(path), workload) : workload;
  // As in a nightly run, the servers' known defects are patched.
  return parseRunSpec(source, { cluster: "docker", patches: "all", ...options }, (name) => name);
}
