import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { packagePath } from "../../host-tools/package-path.ts";
import type { Engine } from "../engine/engine.ts";
import { debianImage } from "./bootstrap.ts";
import { buildImage, ensureImage } from "./build-image.ts";
import { newestJava } from "./java.ts";
import { filesInImage } from "./local-images.ts";

/**
 * The image of a stage of the Dockerfile in this folder. The Engine builds it if necessary. Its tag follows
 * from the file's text and the JRE, so a change of either gives a new image. Throws OperationError.
 */
export function dockerfileStageImage(
  engine: Engine,
  target: "java" | "tools",
  progress: ProgressListener,
  java: number = newestJava,
): Promise<string> {
  const dockerfile = readFileSync(packagePath("clusters/docker/images/Dockerfile"), "utf8");
  const hash = createHash("sha256").update(`${dockerfile}${java}`).digest("hex");
  const tag = `zabcheck/${target}:${hash.slice(0, 12)}`;
  return ensureImage(engine, { tag, progress }, async () => {
    const args = { BASE: await debianImage(engine, progress), JAVA: String(java) };
    progress(`the Engine needs zabcheck's ${target} image; that takes a minute or two, once`);
    const hint =
      "can the Engine's containers reach Debian's packages? Behind a proxy, set http_proxy to an address that they reach, not localhost";
    await buildImage({ dockerfile, target, args, tag, hint }, progress);
  });
}

/** libfaketime, which must be in a server's own process, by its path in that container. */
export function faketimeFiles(engine: Engine, toolsImage: string): Promise<Record<string, Buffer>> {
  return filesInImage(engine, toolsImage, "/opt/zabcheck");
}
