import { extractFiles } from "../host-tools/archive.ts";
import { connectEngine } from "../docker/engine/engine.ts";
import { temporaryLabels } from "../docker/engine/owner.ts";
import { makeServerImage } from "../docker/images/server-image.ts";

/** Like `resolveClassPath`, but from the release's image, which the gate has made. Maven takes half a minute. */
export async function copyJarsOfImage(release: string, directory: string): Promise<void> {
  const engine = await connectEngine();
  const { tag } = await makeServerImage(engine, { release, reuse: true });
  const labels = temporaryLabels(`jars-${process.pid}`);
  const container = await engine.createContainer({ Image: tag, Labels: labels });
  try {
    await extractFiles(await container.getArchive({ path: "/opt/zookeeper/lib" }), directory);
  } finally {
    await container.remove({ v: true });
  }
}
