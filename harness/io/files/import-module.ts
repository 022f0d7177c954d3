import { existsSync, readFileSync } from "node:fs";
import { placeOfError, shownPath } from "../../../checkers/models/index.ts";
import { enterCall, leaveCall } from "../../../checkers/support/running-calls.ts";
import { InputError, messageOf } from "../../../model/index.ts";

/** A user's module, after it has run. */
export interface ImportedModule {
  readonly exported: { readonly [name: string]: unknown };
  /** The URL from which other threads can import it. */
  readonly code: string;
  /** The text of the module and of the files that were bundled with it. */
  readonly sourceText: string;
}

/**
 * Runs a user's JavaScript or TypeScript file that should export `expectedExport`: "a model". Throws
 * InputError with file and line.
 */
export async function importModule(file: string, expectedExport: string): Promise<ImportedModule> {
  if (!existsSync(file))
    throw new InputError(`${shownPath(file)}: no such file`, `give a module that exports ${expectedExport}`);
  const { bundleModule } = await import("./bundle.ts");
  const bundle = await bundleModule(file, expectedExport);
  return { ...bundle, exported: await run(bundle.code, file) };
}

/** Runs a module that was bundled. */
async function run(code: string, file: string): Promise<ImportedModule["exported"]> {
  const path = shownPath(file);
  enterCall("the module");
  try {
    return (await import(code)) as ImportedModule["exported"];
  } catch (error) {
    const reason = messageOf(error).replaceAll(code, path);
    // Node says: "The requested module 'file:///.../model/public.js' does not provide an export named 'x'".
    const [, entry, name] =
      /'[^']*?\/((?:model\/)?\w+)\/public\.js' does not provide an export named '(.*)'/.exec(reason) ?? [];
    if (name !== undefined) {
      throw new InputError(
        `${placeOfImport(file, name)}: zabcheck/${entry} has no export '${name}'`,
        name === "project" ? "it was removed: call the function on the value yourself" : "correct the name",
        error,
      );
    }
    throw new InputError(`${placeOfError(error) ?? path}: ${reason}`, "correct the module", error);
  } finally {
    leaveCall();
  }
}

/**
 * "model.ts:3" for the first line with the name in braces, as in `import { a, name }`; else only the path.
 */
function placeOfImport(file: string, name: string): string {
  const lines = readFileSync(file, "utf8").split("\n");
  const index = lines.findIndex((line) => {
    const [, inBraces] = line.split(/[{}]/);
    return inBraces?.split(/[\s,]+/).includes(name);
  });
  return index === -1 ? shownPath(file) : `${shownPath(file)}:${index + 1}`;
}
