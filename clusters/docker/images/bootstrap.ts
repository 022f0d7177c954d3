import { join } from "node:path";
import { OperationError } from "../../../model/index.ts";
import { hasTool, lastErrors, type ProgressListener, runTool } from "../../host-tools/tool.ts";
import { type Engine, engineFailure, streamingEngine } from "../engine/engine.ts";
import { ensureImage, followEvents } from "./build-image.ts";
import { firstLocal } from "./local-images.ts";
import { pullImage } from "./pull.ts";

const suite = "bookworm";
const official = `debian:${suite}-slim`;
const standIn = { repo: "zabcheck/debian", tag: suite };

/**
 * The image of Debian on which zabcheck's own images are built. If no registry answers, root can make a
 * stand-in with debootstrap. Throws OperationError "base-image".
 */
export async function debianImage(engine: Engine, progress: ProgressListener): Promise<string> {
  const tag = `${standIn.repo}:${standIn.tag}`;
  const found = await firstLocal(engine, [official, tag]);
  if (found !== undefined) return found;
  const failure = await pullImage(official, progress);
  if (failure === undefined) return official;
  if (process.getuid?.() !== 0 || !hasTool("debootstrap")) throw noBase(failure);
  progress(`${failure}; making a stand-in with debootstrap`);
  return ensureImage(engine, { tag, progress }, bootstrap);
}

/** Installs a minimal Debian in the folder `scratch` (the script's $1), and imports it as an image. */
async function bootstrap(scratch: string): Promise<void> {
  const script = `cd "$1" &&
    debootstrap --variant=minbase ${suite} root &&
    rm -f root/var/cache/apt/archives/*.deb &&
    tar -C root -cf root.tar .`;
  // What debootstrap mounts disappears with this mount namespace, however it ends.
  const { code, output } = await runTool("unshare", ["--mount", "sh", "-c", script, "sh", scratch]);
  if (code !== 0) throw noBase(`debootstrap failed: ${lastErrors(output)}`);
  const engine = await streamingEngine();
  try {
    const events = await engine.importImage(join(scratch, "root.tar"), { ...standIn });
    const failure = await followEvents(engine, events, () => {});
    if (failure !== undefined) throw noBase(failure);
  } catch (error) {
    throw engineFailure("import the base image", error);
  }
}

function noBase(reason: string): OperationError {
  return new OperationError(
    "base-image",
    `zabcheck's images need one of Debian: ${reason}`,
    `get ${official} with \`docker pull\` or \`docker load\`; without a registry, install debootstrap and run this once as root`,
  );
}
