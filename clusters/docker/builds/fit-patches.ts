import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type LoadedPatches, defaultRelease, serverDefects } from "../../../model/index.ts";
import type { JavaClass } from "../../builds/bytecode/index.ts";
import { type PatchGuard, guardByComparison, guardOf } from "../../builds/patch-guard.ts";
import {
  type PatchRules,
  distinctRules,
  isInAny,
  neededPatches,
  sortOutPatches,
} from "../../builds/patches.ts";
import { type ComplaintAbout, type RunJava, checkRules } from "../../builds/rule-check.ts";
import { makeScratch, removeScratch } from "../../host-tools/scratch.ts";
import type { ProgressListener } from "../../host-tools/tool.ts";
import { classesOfJars, jarsOfImage, placesOfClasses, versionInImage } from "../classes.ts";
import { type Engine, connectEngine } from "../engine/engine.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { tryOut } from "../engine/try-out.ts";
import { bytemanFiles } from "../images/byteman.ts";
import type { Images } from "../images/of-ensemble.ts";
import { imageOfRelease } from "../images/server-image.ts";

export interface FittedPatches extends LoadedPatches {
  readonly rules: string;
  /**
   * False if the servers lack a fix or a patch without which their crash states would fail for a known
   * reason.
   */
  readonly survivesCrashes: boolean;
}

const curableRefusals = serverDefects.filter(
  ({ impact, patch, fixedIn }) => impact === "cannot restart" && (patch !== undefined || fixedIn.length > 0),
);

/**
 * Chooses the patches that an image needs, that can hide no change of any image, and whose rules fit all
 * images. In a server, Byteman would skip a rule that does not fit without a word, and apply the other half
 * of the patch. Throws OperationError.
 */
export async function fitPatches(
  engine: Engine,
  { servers, upgrade }: Images,
  patches: readonly PatchRules[],
  progress: ProgressListener,
): Promise<FittedPatches> {
  const files = distinctRules(patches);
  const checks: ComplaintAbout[] = [];
  const releases: string[] = [];
  const guards: PatchGuard[] = [];
  for (const image of new Set(servers.concat(upgrade ?? []))) {
    const release = (await versionInImage(engine, image)) ?? defaultRelease;
    checks.push(await checkRulesInImage(engine, image, files));
    releases.push(release);
    guards.push(await guardOfImage(engine, image, release, progress));
  }
  const { fitting, unfit } = sortOutPatches(neededPatches(patches, releases), guards, (rules) =>
    checks.map((complaintAbout) => complaintAbout(rules)).find(Boolean),
  );
  return {
    loaded: fitting.map(({ name }) => name),
    unfit,
    rules: distinctRules(fitting).join("\n"),
    survivesCrashes: curableRefusals
      .filter((defect) => isInAny(releases, defect))
      .every(({ id }) => fitting.some(({ defect }) => defect?.id === id)),
  };
}

/** Byteman's first complaint about rules that fit none of the images. Throws OperationError. */
export async function complaintAboutRules(
  rules: string,
  images: readonly string[],
): Promise<string | undefined> {
  const engine = await connectEngine();
  let complaint: string | undefined;
  for (const image of images) {
    complaint = (await checkRulesInImage(engine, image, [rules]))(rules);
    if (complaint === undefined) return undefined;
  }
  return complaint;
}

function guardOfImage(
  engine: Engine,
  image: string,
  release: string,
  progress: ProgressListener,
): Promise<PatchGuard> {
  return guardByComparison(release, async (known) => {
    const stock = await imageOfRelease(engine, known, progress);
    const idOf = async (name: string): Promise<string> => (await engine.getImage(name).inspect()).Id;
    if ((await idOf(stock)) === (await idOf(image))) return () => undefined;
    const classesOf = async (name: string): Promise<readonly JavaClass[]> =>
      classesOfJars(engine, await jarsOfImage(engine, name));
    const build = { classes: await classesOf(image), places: await placesOfClasses(engine, image) };
    return guardOf(build, await classesOf(stock), known);
  });
}

/** Nothing says where an image keeps its class path, so all of it is searched. The output can be long. */
const javaWithAllJars = String.raw`mkdir /out; cd /
  jars=$(find / -xdev -name '*.jar' -not -path '*/jvm/*' -not -name '*-sources.jar' -not -name '*-javadoc.jar')
  java -cp "$(echo "$jars" | tr '\n' :)" $WORDS >/out/report.txt 2>&1; true`;

async function checkRulesInImage(
  engine: Engine,
  image: string,
  texts: readonly string[],
): Promise<ComplaintAbout> {
  const { Id } = await engine.getImage(image).inspect();
  const java: RunJava = async (words, rules) => {
    const into = makeScratch("rules");
    try {
      const { code, output } = await tryOut(engine, temporaryLabels("reading-an-image"), {
        image,
        script: javaWithAllJars,
        env: [`WORDS=${words.join(" ")}`],
        files: { ...(await bytemanFiles()), ...Object.fromEntries(rules) },
        copy: { from: "/out", into },
      });
      return code === 0 ? readFileSync(join(into, "out", "report.txt"), "utf8") : output;
    } finally {
      removeScratch(into);
    }
  };
  return checkRules({ name: image, id: Id, java }, texts);
}
