import { extname } from "node:path";
import { fileURLToPath } from "node:url";

/** Where the relay is in a side container. */
export const relayPath = "/zabcheck/relay.mjs";

let bundled: Promise<string> | undefined;

/** The relay and the decoders that it uses, as one file of JavaScript. It works in the sources and in the package. */
export function bundleRelay(): Promise<string> {
  bundled ??= bundle();
  return bundled;
}

async function bundle(): Promise<string> {
  const { rolldown } = await import("rolldown");
  const input = fileURLToPath(new URL(`relay-main${extname(import.meta.url)}`, import.meta.url));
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
