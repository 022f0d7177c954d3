import { join } from "node:path";
import { omitUndefined } from "../../checkers/support/collections.ts";
import { InputError, type JsonObject, fieldsOf, locatingErrors, redactData } from "../../model/index.ts";
import { type RunManifest, runFiles } from "../../results/index.ts";
import { missingVariant, refuseVariantFile, requireConsent } from "../io/terminal/consent.ts";
import { isModule } from "../../model/command-words.ts";
import { flagOfOption, parseRunSpec, refuseRedacted, runOptions } from "./parse-spec.ts";
import { reasonToDistrust } from "./signature.ts";
import type { RunOptionName, RunOptions, RunSpec } from "./spec.ts";

/** The options that can hold a secret. `replay` and `shrink` take them again from the command line. */
export const secretOptions: readonly RunOptionName[] = runOptions
  .filter(([, option]) => option.mayHoldSecret)
  .map(([name]) => name);

/** Each of these names the servers' build, and replaces the others in a stored run. */
export const buildOptions: readonly RunOptionName[] = ["release", "image", "distribution"];

/**
 * The only entrance for the options of a stored run, which a stranger may have written. A module, and each
 * option that the table does not call harmless, needs consent, unless the run is the user's own. `given` is from
 * the command line, and replaces stored values. Throws InputError without consent, and for an invalid or redacted
 * option.
 */
export async function specOfRun(
  manifest: RunManifest,
  directory: string,
  given: RunOptions = {},
): Promise<RunSpec> {
  // The question for consent is redacted like all output. So the options are redacted first: the user must
  // not agree to a part that the question has hidden.
  // A stored `yes` is dropped, because a stranger cannot consent for the user.
  const { workload, yes: _, ...all } = redactData(manifest.spec);
  const hasOtherBuild = buildOptions.some((name) => given[name] !== undefined);
  const isReplaced = (name: string): boolean => hasOtherBuild && buildOptions.some((each) => each === name);
  const stored = Object.fromEntries(Object.entries(all).filter(([name]) => !isReplaced(name)));
  if (stored["faults"] === undefined)
    throw new InputError(
      `${directory}: its manifest does not contain the options of the run`,
      "start a new run",
    );
  const options = mergeOptions(stored, given);
  refuseRedacted(options);

  const where = join(directory, runFiles.manifest);
  const items = optionsNeedingConsent(stored, options);
  if (isModule(workload)) items.unshift(`the module ${workload}`);
  const { variant } = stored;
  const hasVariantFile = typeof variant === "string" && isModule(variant);
  if (hasVariantFile && given.variant === undefined) throw missingVariant(where, variant);
  if (!hasVariantFile) refuseVariantFile(directory, given.variant);
  const distrust = items.length > 0 ? reasonToDistrust(manifest, directory) : undefined;
  if (distrust !== undefined)
    await requireConsent(
      `${where} contains commands, files or addresses that zabcheck would use; ${distrust}`,
      items,
      given.yes,
    );

  // In a run's options, `yes` allows the use of the ensemble that `connect` names. A user who was asked has
  // just consented to it. Otherwise the run asks again before it writes to other machines.
  options["yes"] = "connect" in stored && (distrust !== undefined || given.yes === true);
  // `String` makes errors name an option by its key in the manifest, and not by its flag.
  return locatingErrors(`${where}: spec`, () => parseRunSpec(workload, options, String));
}

/** Options that `parseRunSpec` has not validated yet. */
type UnparsedOptions = { [name: string]: unknown };

/** A given option replaces the stored one. Maps are merged key by key. */
function mergeOptions(stored: JsonObject, given: RunOptions): UnparsedOptions {
  const options: UnparsedOptions = { ...stored, ...omitUndefined(given) };
  for (const name of ["set", "options", "nodes"] as const)
    if (given[name] !== undefined) options[name] = { ...fieldsOf(stored[name]), ...given[name] };
  return options;
}

/** Each stored option that is not harmless, with the value that the run would use: "--connect zk1:2181". */
function optionsNeedingConsent(stored: JsonObject, merged: UnparsedOptions): string[] {
  const shown = redactData(merged);
  const textOf = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));
  return runOptions
    .filter(([name, { isHarmless }]) => name in stored && isHarmless !== true && !isHarmless?.(stored[name]))
    .map(([name]) => `${flagOfOption(name)} ${textOf(shown[name])}`);
}
