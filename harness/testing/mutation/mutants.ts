import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Instrumenter } from "@stryker-mutator/instrumenter";
import { minifySync, transformSync } from "rolldown/utils";

/** One small change of a source file. */
export interface SourceMutant {
  readonly id: number;
  readonly file: string;
  readonly line: number;
  readonly before: string;
  readonly after: string;
}

/** All mutants of some files. */
export interface Instrumented {
  readonly mutants: readonly SourceMutant[];
  /** Replaces the built files by versions that can switch to each mutant of the sample. */
  readonly build: (sample: readonly SourceMutant[]) => void;
}

/** Has StrykerJS find the mutants, and leaves out those that change only the wording of a sentence. */
export async function instrument(paths: readonly string[]): Promise<Instrumented> {
  const sources = new Map(paths.map((path) => [path, readFileSync(path, "utf8")]));
  const silent = new Proxy({}, { get: () => () => false }) as ConstructorParameters<typeof Instrumenter>[0];
  const { files, mutants } = await new Instrumenter(silent).instrument(
    [...sources].map(([name, content]) => ({ name, content, mutate: true })),
    { plugins: null, excludedMutations: [], ignorers: [], noHeader: true, legacyDecorators: false },
  );
  const lineStarts = new Map(
    [...sources].map(([path, text]) => [path, [...text.matchAll(/^/gm)].map(({ index }) => index)]),
  );
  const all = mutants.map(({ id, fileName: file, location: { start, end }, replacement, mutatorName }) => {
    const from = lineStarts.get(file)![start.line]! + start.column;
    const to = lineStarts.get(file)![end.line]! + end.column;
    const before = sources.get(file)!.slice(from, to);
    return { id: Number(id), file, line: start.line + 1, before, after: replacement, from, to, mutatorName };
  });
  const sentences = all.filter(
    ({ mutatorName, before }) => mutatorName === "StringLiteral" && isWording(before),
  );
  return {
    mutants: all.filter(
      ({ file, from, to }) =>
        !sentences.some((each) => each.from <= from && to <= each.to && each.file === file),
    ),
    build: (sample) => {
      const ids = new Set(sample.map(({ id }) => id));
      for (const { name, content } of files)
        writeFileSync(join("dist-mutants", name.replace(/ts$/, "js")), withSwitches(name, content, ids));
    },
  };
}

/**
 * True for a string literal with a space and other text. Names have no space, and keys like `${a} ${b}` no
 * other text.
 */
function isWording(literal: string): boolean {
  const text = literal.slice(1, -1).replaceAll(/\$\{[^}]*\}/g, "");
  return text.includes(" ") && text.trim() !== "";
}

/** JavaScript in which our switch replaces Stryker's, and only the given mutants remain. */
function withSwitches(name: string, instrumented: string, ids: ReadonlySet<number>): string {
  const switched = instrumented
    .replaceAll(/stryMutAct_\w+\("(\d+)"\)/g, (_, id) =>
      ids.has(Number(id)) ? `isActiveMutant(${id})` : "false",
    )
    .replaceAll(/stryCov_\w+\([^)]*\)/g, "0");
  const { code, errors } = transformSync(name, switched, {
    typescript: { rewriteImportExtensions: "rewrite" },
  });
  if (errors.length > 0) throw new AggregateError(errors, `${name} cannot be instrumented`);
  const withoutDeadCode = minifySync(`${name}.mjs`, code, { mangle: false }).code;
  return `import { isActiveMutant } from "${new URL("switch.js", import.meta.url).href}";\n${withoutDeadCode}`;
}
