import { readFileSync } from "node:fs";
import { bytemanJar } from "../../builds/byteman.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { copyJars } from "./copy-jars.ts";

/** Where a server's container has the agent. */
export const bytemanInServer = "opt/zabcheck/byteman.jar";

/** The agent as a file of a server's container. Throws OperationError. */
export async function bytemanFiles(progress: ProgressListener = () => {}): Promise<Record<string, Buffer>> {
  return { [bytemanInServer]: readFileSync(await bytemanJar(copyJars, progress)) };
}
