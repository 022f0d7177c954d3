import { livenessOf, ownerSchema } from "../../../clusters/index.ts";
import type { Json } from "../../../model/index.ts";
import {
  readPageFiles,
  servePage,
  StoreReader,
  writeSite,
  type PageServer,
} from "../../../results/site/index.ts";
import { print } from "../../terminal/command-line.ts";
import { withInterruption } from "../../terminal/interruption.ts";
import { unusablePort } from "../../terminal/ports.ts";
import { version } from "../../terminal/version.ts";
import type { ServeFlags } from "./flags.ts";

/** Serves the results until the user stops it, or writes them as files. */
export async function serveCommand(flags: ServeFlags): Promise<void> {
  const reader = new StoreReader(flags.results, version(), isAlive);
  const page = readPageFiles();
  if (flags.static !== undefined) {
    writeSite(reader, flags.static, page);
    print(`${flags.static}/index.html`);
    return;
  }
  let server: PageServer;
  try {
    server = await servePage(reader, { port: flags.port, page });
  } catch (error) {
    throw unusablePort(flags.port, "--port", error);
  }
  print(server.url);
  await withInterruption(
    (interruption) =>
      new Promise<void>((resolve) => interruption.addEventListener("abort", () => resolve(), { once: true })),
    () => {},
  );
  await server.close();
}

function isAlive(writer: Json): boolean | undefined {
  const owner = ownerSchema.safeParse(writer);
  const liveness = owner.success ? livenessOf(owner.data) : "unknown";
  return liveness === "unknown" ? undefined : liveness === "alive";
}
