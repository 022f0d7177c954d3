import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import {
  type LoadedPatches,
  OperationError,
  type ServerDefect,
  defaultRelease,
  hasDefect,
  serverDefects,
} from "../../../model/index.ts";
import { cachedFolder } from "../../host-tools/cache.ts";
import { type ProgressListener, oneLine } from "../../host-tools/tool.ts";
import { type Engine, connectEngine } from "../engine/engine.ts";
import { releaseOfJars } from "../images/class-path.ts";
import type { Images } from "../images/of-ensemble.ts";
import { bytemanFiles, bytemanVersion } from "../images/byteman.ts";
import type { PatchRules } from "../options.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { type PatchGuard, patchGuardOf } from "./patch-guard.ts";
import { tryOut } from "../engine/try-out.ts";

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
  const reports: string[] = [];
  const releases: string[] = [];
  const guards: PatchGuard[] = [];
  for (const image of new Set(servers.concat(upgrade ?? []))) {
    const report = await checkRules(engine, image, files);
    const release = releaseOfJars(report.split("\n").map((line) => basename(line))) ?? defaultRelease;
    reports.push(report);
    releases.push(release);
    guards.push(await patchGuardOf(engine, image, release, progress));
  }
  const { fitting, unfit } = sortOutPatches(neededPatches(patches, releases), guards, (rules) =>
    complaintIn(reports.join("\n"), files.indexOf(rules)),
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

function isInAny(releases: readonly string[], defect: ServerDefect): boolean {
  return releases.some((release) => hasDefect(release, defect));
}

/** The user's own patches, and those of the defects that one of the releases has. */
export function neededPatches(
  patches: readonly PatchRules[],
  releases: readonly string[],
): readonly PatchRules[] {
  return patches.filter(({ defect }) => defect === undefined || isInAny(releases, defect));
}

/** Separates the patches to which neither a guard nor Byteman objects from the others. */
export function sortOutPatches(
  patches: readonly PatchRules[],
  guards: readonly PatchGuard[],
  complaintAbout: (rules: string) => string | undefined,
): { readonly fitting: readonly PatchRules[]; readonly unfit: LoadedPatches["unfit"] } {
  // The user's own rules are written for the user's own code.
  const reasons = patches.map(
    ({ rules, defect }) =>
      (defect && guards.map((guard) => guard(rules)).find(Boolean)) ?? complaintAbout(rules),
  );
  return {
    fitting: patches.filter((_, at) => reasons[at] === undefined),
    unfit: reasons.flatMap((reason, at) => (reason === undefined ? [] : { name: patches[at]!.name, reason })),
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
    complaint = complaintIn(await checkRules(engine, image, [rules]), 0);
    if (complaint === undefined) return undefined;
  }
  return complaint;
}

export function distinctRules(patches: readonly PatchRules[]): readonly string[] {
  return [...new Set(patches.map(({ rules }) => rules))];
}

/** Byteman's first line about the file with this number. */
export function complaintIn(report: string, file: number): string | undefined {
  const complaint = report.split("\n").find((line) => line.includes(`/rules/${file}.btm`));
  return complaint?.replaceAll(/^\w+ : | (loaded from )?\/rules\/\d+\.btm( : $)?/g, "");
}

/** Prints ZooKeeper's jars, Byteman's first complaint about each file, and its summary. */
const script = String.raw`
  jars=$(find / -xdev -name '*.jar' -not -path '*/jvm/*' -not -name '*-sources.jar' -not -name '*-javadoc.jar')
  echo "$jars" | grep '/zookeeper-[0-9][^/]*$'
  java -XX:TieredStopAtLevel=1 -cp "$(echo "$jars" | tr '\n' :)" org.jboss.byteman.check.TestScript /rules/* >/report 2>&1
  for file in /rules/*; do grep -m1 -E "^(ERROR|WARNING) .*$file" /report; done
  grep ^TestScript: /report || { tail -n3 /report; exit 1; }`;

/** Lets Byteman check the rules against an image's classes. The report stays in the user's cache. */
async function checkRules(engine: Engine, image: string, texts: readonly string[]): Promise<string> {
  const { Id } = await engine.getImage(image).inspect();
  const hash = createHash("sha256")
    .update(JSON.stringify([Id, bytemanVersion, script, texts]))
    .digest("hex");
  const check = async (into: string): Promise<void> => {
    const rules = Object.fromEntries(texts.map((text, at) => [`rules/${at}.btm`, text]));
    const files = { ...(await bytemanFiles()), ...rules };
    const { code, output } = await tryOut(engine, temporaryLabels("reading-an-image"), {
      image,
      script,
      files,
    });
    if (code !== 0)
      throw new OperationError(
        "patches",
        `the patches cannot be checked against ${image}: ${oneLine(output)}`,
        "run without patches",
      );
    writeFileSync(join(into, "report.txt"), output);
  };
  return readFileSync(
    join(await cachedFolder(`rules-${hash.slice(0, 16)}`, () => {}, check), "report.txt"),
    "utf8",
  );
}
