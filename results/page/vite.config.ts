import { fileURLToPath } from "node:url";
import { defineConfig, type Plugin, type UserConfig } from "vite";

/** By a convention of Rollup, the id of a module that no file contains begins with this character. */
const virtualPrefix = "\0";

/**
 * Browser stand-ins for the Node modules that `model/` and `checkers/` use. The files in `node/`
 * replace their namesakes. Every other Node module just throws when called: code that
 * needs it is not meant for the browser.
 */
const standIns: Plugin = {
  name: "stand-ins for Node's modules",
  enforce: "pre",
  resolveId(id) {
    const name = /^node:(buffer|zlib)$|\/support\/(watchdog)\.ts$/.exec(id)?.slice(1).join("");
    if (name !== undefined) return fileURLToPath(new URL(`./node/${name}.ts`, import.meta.url));
    return id.startsWith("node:") ? { id: virtualPrefix + id, moduleSideEffects: false } : null;
  },
  // Modules that ask for their own location get a dummy one. In a worker, Vite would give them an invalid
  // one.
  transform: (code) =>
    code.includes("import.meta.url") ? code.replaceAll("import.meta.url", '"file:///zabcheck/"') : null,
  load: (id) =>
    id.startsWith(`${virtualPrefix}node:`) ? standInModule(id.slice(virtualPrefix.length)) : null,
};

/** The source of a module that has the exports of one of Node's, such as "node:fs". */
async function standInModule(moduleName: string): Promise<string> {
  const original = (await import(moduleName)) as { readonly [name: string]: unknown };
  const publicNames = Object.keys(original).filter((name) => /^[a-z]\w*$/i.test(name) && name !== "default");
  return [
    "const missing = (message) => function () { throw new Error(message); };",
    "export default {};",
    ...publicNames.map((name) => `export const ${name} = ${standInFor(moduleName, name, original[name])};`),
  ].join("\n");
}

/** The source of one export: a plain value stays as it is, and all else becomes a function that throws. */
function standInFor(moduleName: string, name: string, value: unknown): string {
  // The page's thread behaves like one that got no settings from another thread.
  if (name === "getEnvironmentData") return "() => undefined";
  const isPlain = value === null || ["boolean", "number", "string"].includes(typeof value);
  if (isPlain) return JSON.stringify(value);
  // The annotation lets the bundler drop the exports that nothing uses.
  return `/*@__PURE__*/ missing("${name} of ${moduleName} does not exist in a browser")`;
}

const define = {
  // Pages that were opened from the disk have no shared memory, and one thread needs none.
  SharedArrayBuffer: "ArrayBuffer",
};

/** Builds `app.js` and `app.css`. `results/site` puts them into a page, as files or as text. */
export const pageConfig: UserConfig = {
  root: fileURLToPath(new URL(".", import.meta.url)),
  logLevel: "warn",
  publicDir: false,
  plugins: [standIns],
  worker: {
    format: "iife",
    plugins: () => [standIns],
    rolldownOptions: {
      transform: { define },
      // The page shows conditions using the source text of a model's functions, so names must not be changed.
      output: { minify: { compress: false, mangle: false, codegen: { removeWhitespace: true } } },
    },
  },
  define,
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  build: {
    outDir: fileURLToPath(new URL("../../dist/page", import.meta.url)),
    emptyOutDir: true,
    cssCodeSplit: false,
    target: "es2026",
    assetsInlineLimit: Number.MAX_SAFE_INTEGER,
    chunkSizeWarningLimit: 4000,
    reportCompressedSize: false,
    rolldownOptions: {
      input: fileURLToPath(new URL("app/main.tsx", import.meta.url)),
      output: { format: "iife", entryFileNames: "app.js", assetFileNames: "app[extname]" },
    },
  },
};

export default defineConfig(pageConfig);
