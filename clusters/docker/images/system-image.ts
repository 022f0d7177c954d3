import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ProgressListener } from "../../host-tools/tool.ts";
import type { System } from "../../systems/index.ts";
import type { Engine } from "../engine/engine.ts";
import { buildImage, ensureImage } from "./build-image.ts";
import { download } from "./download.ts";
import { copyJars } from "./copy-jars.ts";
import { releaseLabel } from "./names.ts";
import { dockerfileStageImage } from "./tools-image.ts";

type Software = Pick<System, "name" | "version" | "installation">;

/** A later JRE brings the C library of Debian 13, with which some packages of Debian 12 cannot be installed. */
const javaOfDebian = 17;

/** The image of another system, or of a client. Builds it if there is none, and throws if the build fails. */
export async function imageOfSystem(
  engine: Engine,
  system: Software,
  progress: ProgressListener,
  java: number = javaOfDebian,
): Promise<string> {
  const { name, version, installation } = system;
  const { artifacts, script, files = {} } = installation;
  // The tag has a hash of the installation, so a change of it gives a new image.
  const hash = createHash("sha256").update(JSON.stringify(installation)).digest("hex").slice(0, 8);
  const tag = `zabcheck/${name}:${version}-${hash}`;
  return await ensureImage(engine, { tag, progress }, async (scratch) => {
    const folder = join(scratch, "files");
    const wanted = { name: `${name} ${version}`, otherwise: "use another Engine" };
    mkdirSync(folder);
    for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
    if (artifacts !== undefined) await copyJars({ ...wanted, artifacts }, folder, progress);
    if (script !== undefined) await download({ ...wanted, script }, folder, progress);
    const dockerfile = dockerfileOf(await dockerfileStageImage(engine, "java", progress, java), system);
    const hint = "can the Engine's containers reach Debian's packages?";
    await buildImage({ dockerfile, folders: { files: folder }, tag, hint }, progress);
  });
}

/**
 * A line stays empty if the installation does not need it:
 *
 *     FROM zabcheck/java:0123456789ab
 *     COPY files/ /opt/system/
 *     RUN <install the packages> && <the installation's commands>
 *     LABEL <releaseLabel>=3.4.23
 */
function dockerfileOf(base: string, { version, installation }: Software): string {
  const { packages = [], commands = [], artifacts, script, files } = installation;
  const hasFiles = artifacts !== undefined || script !== undefined || files !== undefined;
  const copy = hasFiles ? "COPY files/ /opt/system/" : "";
  const steps = [...installCommands(packages), ...commands];
  const run = steps.length === 0 ? "" : `RUN ${steps.join(" && ")}`;
  return `FROM ${base}
${copy}
${run}
LABEL ${releaseLabel}=${version}
`;
}

/** The shell commands that install these Debian packages. */
function installCommands(packages: readonly string[]): readonly string[] {
  if (packages.length === 0) return [];
  const quotedPackages = packages.map((each) => `'${each}'`).join(" ");
  return [
    // Packages must not start their servers. They ask policy-rc.d first, and its exit code 101 forbids it.
    String.raw`printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d`,
    "apt-get update -qq",
    `apt-get install -y -qq --no-install-recommends ${quotedPackages}`,
    "rm -rf /var/lib/apt/lists/*",
  ];
}
