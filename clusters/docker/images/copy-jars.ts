import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type CopyJars, projectOf, scriptOf } from "../../builds/maven.ts";
import { download } from "./download.ts";

/** Maven runs in the Engine, with the user's settings. */
export const copyJars: CopyJars = (wanted, directory, progress) => {
  const settings = join(process.env["HOME"] ?? "/", ".m2/settings.xml");
  const files = {
    "out/pom.xml": projectOf(wanted),
    ...(existsSync(settings) ? { "root/.m2/settings.xml": readFileSync(settings) } : {}),
  };
  // Two at once could damage the cache.
  const maven = scriptOf(
    wanted,
    `flock /cache mvn -Dmaven.repo.local=${repository} -DoutputDirectory=/out/lib`,
  );
  // Single jars that the Engine has already need neither Maven's start nor a network.
  const { artifacts, alone = [] } = wanted;
  const copy = `cp ${alone.map(pathInRepository).join(" ")} /out/lib 2>/dev/null && exit`;
  const areSingleJars = artifacts.length === 0 && alone.every((each) => each.split(":").length === 3);
  const script = areSingleJars ? `${copy}\n${maven}` : maven;
  return download({ ...wanted, script, files }, directory, progress);
};

const repository = "/cache/maven";

function pathInRepository(artifact: string): string {
  const [group = "", name, version] = artifact.split(":");
  return `${repository}/${group.replaceAll(".", "/")}/${name}/${version}/${name}-${version}.jar`;
}
