import { mkdirSync } from "node:fs";
import { join } from "node:path";
import type { ProgressListener } from "../../host-tools/tool.ts";
import type { System } from "../../systems/index.ts";
import type { Engine } from "../engine.ts";
import { makeScratch, removeScratch, whileLocked } from "../scratch.ts";
import { ensureBaseImage, labelsOfImage } from "./base-image.ts";
import { madeByLabel, releaseLabel } from "./names.ts";
import { buildImage } from "./server-image.ts";

const waitMsMax = 15 * 60_000;

/** The image of a system other than ZooKeeper. Builds it if there is none, and throws if the build fails. */
export async function imageOfSystem(
  engine: Engine,
  system: System,
  progress: ProgressListener,
): Promise<string> {
  const { name, version, installation } = system;
  const tag = `zabcheck/${name}:${version}`;
  const isThere = async (): Promise<boolean> => (await labelsOfImage(engine, tag)) !== undefined;
  if (await isThere()) return tag;
  const base = await ensureBaseImage(engine, progress);
  const wait = (): void => progress(`another zabcheck is making ${tag}: waiting for it`);
  return await whileLocked(`image-${tag}`, waitMsMax, wait, async () => {
    if (await isThere()) return tag;
    const scratch = makeScratch("image");
    try {
      const files = join(scratch, "files");
      mkdirSync(files);
      await installation.gather?.(files, progress);
      progress(`building ${tag} on ${base}`);
      await buildImage({
        dockerfile: dockerfileOf(base, system),
        folders: { files },
        tag,
        hint: "can containers reach the mirror of Debian's packages?",
      });
      progress(`made ${tag}`);
      return tag;
    } finally {
      removeScratch(scratch);
    }
  });
}

function dockerfileOf(base: string, { version, installation }: System): string {
  const { packages = [], commands = [] } = installation;
  const wanted = packages.map((each) => `'${each}'`).join(" ");
  const install = [
    // Packages must not start their servers.
    String.raw`printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d && chmod +x /usr/sbin/policy-rc.d`,
    "apt-get update -qq",
    `apt-get install -y -qq --no-install-recommends ${wanted}`,
    "rm -rf /var/lib/apt/lists/*",
  ];
  const steps = [...(packages.length === 0 ? [] : install), ...commands];
  return `FROM ${base}
${installation.gather === undefined ? "" : "COPY files/ /"}
RUN ${steps.join(" && ")}
LABEL ${madeByLabel}=system ${releaseLabel}=${version}
`;
}
