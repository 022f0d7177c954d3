import { extname } from "node:path";
import { fileURLToPath } from "node:url";

const bundles = new Map<string, Promise<string>>();

/**
 * A program for containers with all that it imports, as one JavaScript module. `name` is its path in this
 * module, without the extension, which differs between the sources and the package.
 */
export function bundleProgram(name: string): Promise<string> {
  if (!bundles.has(name)) bundles.set(name, bundle(name));
  return bundles.get(name)!;
}

async function bundle(name: string): Promise<string> {
  const { rolldown } = await import("rolldown");
  const input = fileURLToPath(new URL(`${name}${extname(import.meta.url)}`, import.meta.url));
  const build = await rolldown({
    input,
    platform: "node",
    treeshake: { moduleSideEffects: false },
    logLevel: "silent",
  });
  try {
    return (await build.generate({ format: "esm" })).output[0].code;
  } finally {
    await build.close();
  }
}
