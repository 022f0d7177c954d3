import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { withJarsOfDistribution } from "../../builds/distribution.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";
import type { Engine } from "../engine/engine.ts";
import { newestJava } from "./java.ts";
import { makeServerImage } from "./server-image.ts";

/**
 * The image of a user's own build. Its name follows from the content of the jars, so it is built once, and
 * never replaces the image of a release. Throws InputError if the path does not hold a server, and the errors
 * of `makeServerImage`.
 */
export async function imageOfDistribution(
  engine: Engine,
  path: string,
  progress: ProgressListener,
  java: number = newestJava,
): Promise<string> {
  return withJarsOfDistribution(path, progress, async (paths, scratch) => {
    const jars = join(scratch, "jars");
    const hash = createHash("sha256");
    mkdirSync(jars);
    for (const jar of paths) {
      copyFileSync(jar, join(jars, basename(jar)));
      hash.update(basename(jar)).update(readFileSync(jar));
    }
    const tag = `zabcheck/build:${hash.digest("hex").slice(0, 16)}-jre-${java}`;
    return (await makeServerImage(engine, { jars, java, tag, reuse: true, progress })).tag;
  });
}
