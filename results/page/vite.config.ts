import { fileURLToPath } from "node:url";
import { defineConfig, type Plugin, type UserConfig } from "vite";

/**
 * Browser stand-ins for the Node modules that `model/` and `checkers/` use. `node/buffer.ts` and
 * `node/zlib.ts` do the same as their namesakes. Every other Node module just throws when called: code that
 * needs it is not meant for the browser.
 */
const standIns: Plugin = {
  name: "stand-ins for Node's modules",
  enforce: "pre",
  resolveId(id) {
    if (!id.startsWith("node:")) return null;
    const name = id.slice("node:".length);
    return ["buffer", "zlib"].includes(name)
      ? fileURLToPath(new URL(`./node/${name}.ts`, import.meta.url))
      : { id: `\0${id}`, moduleSideEffects: false };
  },
  // Modules that ask for their own location get a dummy one. In a worker, Vite would give them an invalid
  // one.
  transform: (code) =>
    code.includes("import.meta.url") ? code.replaceAll("import.meta.url", '"file:///zabcheck/"') : null,
  async load(id) {
    if (!id.startsWith("\0node:")) return null;
    const name = id.slice(1);
    const values = Object.entries((await import(name)) as { readonly [name: string]: unknown });
    const lines = values
      .filter(([each]) => /^[a-z]\w*$/i.test(each) && each !== "default")
      .map(([each, value]) => `export const ${each} = ${standInFor(each, value)};`);
    return `const missing = (name) => function () { throw new Error(name + " of ${name} does not exist in a browser"); };
export default {};
${lines.join("\n")}`;
  },
};

/** The text of a value that a module of Node exports. */
function standInFor(name: string, value: unknown): string {
  // A thread that got no settings from another one.
  if (name === "getEnvironmentData") return "() => undefined";
  const isPlain = value === null || ["boolean", "number", "string"].includes(typeof value);
  return isPlain ? JSON.stringify(value) : `/*@__PURE__*/ missing("${name}")`;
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
    target: "es2023",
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
