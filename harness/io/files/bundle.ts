import { existsSync, readFileSync } from "node:fs";
import { builtinModules } from "node:module";
import { dirname, extname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { rolldown, type Plugin } from "rolldown";
import { shownPath } from "../../../checkers/models/index.ts";
import { moduleFile } from "../../../model/module-file.ts";
import { InputError } from "../../../model/index.ts";

const extensions: readonly string[] = [".js", ".mjs", ".cjs", ".ts", ".mts", ".cts", ".jsx", ".tsx"];

/**
 * Bundles a user's module, and everything it imports, into one `data:` URL that workers can also import. The
 * file can be anywhere, be JavaScript or TypeScript, and be written for `import` or for `require`, whatever
 * the nearest package.json says. In the bundle, `zabcheck/model` resolves to the running zabcheck, which
 * would not recognise values from another copy.
 *
 * Throws InputError with file and line if the file cannot be read or translated.
 */
export async function bundleModule(
  file: string,
  expectedExport: string,
): Promise<{ readonly code: string; readonly sourceText: string; readonly files: readonly string[] }> {
  if (!extensions.includes(extname(file)))
    throw new InputError(
      `${shownPath(file)}: is neither JavaScript nor TypeScript`,
      `expected a module that exports ${expectedExport}, with one of the extensions ${extensions.join(" ")}`,
    );
  try {
    const build = await rolldown({
      input: file,
      platform: "node",
      treeshake: false,
      logLevel: "silent",
      plugins: [ownPackage, originalLocations],
    });
    const { output } = await build.generate({
      format: "esm",
      codeSplitting: false,
      minify: false,
      sourcemap: "inline",
      sourcemapPathTransform: (path, map) => resolve(dirname(map), path),
    });
    // `originalLocations` has replaced `import.meta.url` in the user's code. What remains was added by the
    // bundler, which needs it to find built-in modules. That would not work with a data: URL.
    const code = output[0].code.replaceAll("import.meta.url", JSON.stringify(pathToFileURL(file).href));
    // Virtual modules have ids, but no files.
    const files = output[0].moduleIds.filter((id) => existsSync(id));
    return {
      code: `data:text/javascript;base64,${Buffer.from(code).toString("base64")}`,
      sourceText: files.map((id) => readFileSync(id, "utf8")).join("\0"),
      files,
    };
  } catch (error) {
    throw asInputError(error, file);
  }
}

/** The entries of this package, as package.json names them. */
const entries: readonly string[] = [
  "model",
  "model/zab",
  "model/recipes",
  "checkers",
  "clusters",
  "results",
  "harness",
];
/** The prefix of a virtual module that re-exports an entry, so that `require` of it becomes an import. */
const requiredPrefix = "\0required:";

/** Resolves a module's imports. This package's own exports stay outside the bundle. */
const ownPackage: Plugin = {
  name: "zabcheck",
  async resolveId(name, from, { kind }) {
    if (name.startsWith("file:")) return { id: name, external: true };
    const entry = name.startsWith("zabcheck/") ? name.slice("zabcheck/".length) : "";
    if (entries.includes(entry)) {
      return kind === "require-call" ? requiredPrefix + entry : { id: entryUrl(entry), external: true };
    }
    // Null leaves the user's main file and Node's own modules to the bundler.
    if (from === undefined || name.startsWith("node:") || builtinModules.includes(name)) return null;
    const found = await this.resolve(name, from, { kind, skipSelf: true });
    if (found !== null && !found.external) return found;
    // The bundler would leave an unknown package external, and a data: URL cannot import one. So fail now,
    // with the fields from which `asInputError` makes a hint.
    throw Object.assign(new Error(`cannot find '${name}'`), { missing: name, from });
  },
  load: (id) =>
    id.startsWith(requiredPrefix)
      ? `export * from ${JSON.stringify(entryUrl(id.slice(requiredPrefix.length)))};`
      : null,
};

function entryUrl(entry: string): string {
  return moduleFile(`../../../${entry}/public`, import.meta.url).href;
}

/**
 * Lets each module see the location of its own file instead of the bundle's. The names are replaced while the
 * file is loaded. A later replacement would need its own source map, without which no position in the model
 * could be found.
 */
const originalLocations: Plugin = {
  name: "place",
  load(id) {
    if (!extensions.includes(extname(id)) || !existsSync(id)) return null;
    const code = readFileSync(id, "utf8");
    const places: { readonly [name: string]: string } = {
      "import.meta.url": pathToFileURL(id).href,
      "import.meta.dirname": dirname(id),
      "import.meta.filename": id,
      __dirname: dirname(id),
      __filename: id,
    };
    // The keys of `places` as whole names: not "my__dirname" or "paths.__dirname".
    const name = /(?<![\w$.])(?:import\.meta\.(?:url|dirname|filename)|__dirname|__filename)\b/g;
    if (code.search(name) < 0) return null;
    // An ES module often defines `__dirname` itself, from `import.meta.url`. That variable must stay.
    const declarations = code.matchAll(/\b(?:const|let|var)\s+(__dirname|__filename)\b/g);
    const declared = new Set(Array.from(declarations, ([, variable]) => variable));
    return code.replaceAll(name, (found) => (declared.has(found) ? found : JSON.stringify(places[found])));
  },
};

/** The bundler's description of an error. */
interface BundlerError {
  readonly code?: string;
  readonly message: string;
  readonly loc?: { readonly file?: string; readonly line: number; readonly column: number };
  /** Set by `ownPackage`: the import that was not found, and the file that has it. */
  readonly missing?: string;
  readonly from?: string;
}

function hintForMissing(name: string, folder: string): string {
  if (name.startsWith("zabcheck"))
    return `there are: ${entries.map((entry) => `zabcheck/${entry}`).join(", ")}`;
  if (/\.\.\/(?:specification|sequential)\/index\./.test(name))
    return 'a copy of a built-in model cannot run; import from "zabcheck/model/zab" or "zabcheck/model/recipes", and use --variant (docs/variants.md)';
  return /^[./]/.test(name) ? "correct the path, or make that file" : `run npm install ${name} in ${folder}`;
}

function asInputError(error: unknown, file: string): InputError {
  const { errors } = error as { readonly errors?: readonly BundlerError[] };
  const first = errors?.[0] ?? (error as BundlerError);
  const { loc, missing, from } = first;
  if (missing !== undefined) {
    const hint = hintForMissing(missing, shownPath(dirname(from ?? file)));
    return new InputError(
      `${shownPath(from ?? file)}: imports '${missing}', which cannot be found`,
      hint,
      error,
    );
  }
  const place =
    loc === undefined ? shownPath(file) : `${shownPath(loc.file ?? file)}:${loc.line}:${loc.column + 1}`;
  const [text = ""] = stripVTControlCharacters(first.message).split("\n");
  // The message begins with a code such as "[PARSE_ERROR] ".
  return new InputError(`${place}: ${text.replace(/^\[\w+\] /, "")}`, "correct the module", error);
}
