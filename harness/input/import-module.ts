import { existsSync, readFileSync } from "node:fs";
import { enter, leave, placeOfError, shownPath } from "../../checkers/exploration/index.ts";
import { InputError, messageOf } from "../../model/index.ts";

/** A user's module, after it has run. */
export interface ImportedModule {
  readonly exported: { readonly [name: string]: unknown };
  /** The URL from which other threads can import it. */
  readonly code: string;
  /** The text of the module and of the files that were bundled with it. */
  readonly sourceText: string;
}

/**
 * Runs a user's JavaScript or TypeScript file that should export `what`: "a model". Throws InputError with
 * file and line.
 */
export async function importModule(file: string, what: string): Promise<ImportedModule> {
  if (!existsSync(file))
    throw new InputError(`${shownPath(file)}: no such file`, `give a module that exports ${what}`);
  const { bundleModule } = await import("./bundle.ts");
  const bundle = await bundleModule(file, what);
  return { ...bundle, exported: await run(bundle.code, file) };
}

/** Runs a module that was bundled. */
async function run(code: string, file: string): Promise<ImportedModule["exported"]> {
  const path = shownPath(file);
  enter("the module");
  try {
    return (await import(code)) as ImportedModule["exported"];
  } catch (error) {
    const reason = messageOf(error).replaceAll(code, path);
    const [, entry, name] =
      /'[^']*\/(\w+)\/public\.js' does not provide an export named '(.*)'/.exec(reason) ?? [];
    if (name !== undefined) {
      const line = readFileSync(file, "utf8")
        .split("\n")
        .findIndex((text) =>
          text
            .split(/[{}]/)[1]
            ?.split(/[\s,]+/)
            .includes(name),
        );
      throw new InputError(
        `${path}${line < 0 ? "" : `:${line + 1}`}: zabcheck/${entry} has no export '${name}'`,
        name === "project" ? "it was removed: call the function on the value yourself" : "correct the name",
        error,
      );
    }
    throw new InputError(`${placeOfError(error) ?? path}: ${reason}`, "correct the module", error);
  } finally {
    leave();
  }
}
