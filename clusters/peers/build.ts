import { basename } from "node:path";
import { text } from "node:stream/consumers";
import {
  InputError,
  type LoadedPatches,
  canRunAmongPeers,
  compareReleases,
  defaultRelease,
  knownRelease,
  releases,
} from "../../model/index.ts";
import { bytemanJar } from "../builds/byteman.ts";
import { releaseOfJars, requireRelease } from "../builds/class-path.ts";
import { type PatchRules, distinctRules, neededPatches, sortOutPatches } from "../builds/patches.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { guardOfJars } from "../builds/guard-of-jars.ts";
import { jarsOfDistribution } from "../builds/distribution.ts";
import { type Jars, jarsOfRelease } from "../builds/jars.ts";
import { jarsOfServerImage } from "../docker/index.ts";
import type { OpenMachine } from "./machine.ts";
import { type RunJava, checkRules } from "../builds/rule-check.ts";
import { drivingRules } from "./rules.ts";
import { findToolchain } from "./toolchain.ts";
import { removeDeadScratch } from "../host-tools/scratch.ts";

/** A server that is ready to be started among peers. */
export interface PeersBuild {
  /** The version in the name of its jar. */
  readonly version: string;
  /** The release that zabcheck knows under that name, or else the closest one. */
  readonly release: string;
  /** True for a release that zabcheck has fetched itself. */
  readonly isStock: boolean;
  /** The patches that it needs and that fit. */
  readonly patches: readonly PatchRules[];
  readonly unfit: LoadedPatches["unfit"];
  /** Byteman's complaint, with the rule's name, if one of `drivingRules` does not fit. */
  readonly misfit: string | undefined;
  readonly open: OpenMachine;
}

/** A distribution goes before an image, and that before a release. The default is the newest release. */
export interface BuildOptions {
  readonly release?: string | undefined;
  /** A checkout, a binary tarball, or a folder of jars or classes. */
  readonly distribution?: string | undefined;
  readonly image?: string | undefined;
  /** The build whose code a patch may rely on, in place of the stock release's. */
  readonly baseline?: { readonly name: string; readonly distribution: string } | undefined;
  /** A control's patches only name its defects, so they can hide nothing. */
  readonly isControl?: boolean;
  readonly patches: readonly PatchRules[];
  readonly progress: ProgressListener;
}

/** Gets a server's jars, and finds out which rules fit them. Throws InputError and OperationError. */
export async function prepareBuild(options: BuildOptions): Promise<PeersBuild> {
  const { progress, baseline, isControl = false } = options;
  removeDeadScratch();
  const own = await ownJars(options);
  const other = baseline && { ...baseline, jars: await jarsOfDistribution(baseline.distribution, progress) };
  const version =
    own === undefined
      ? requireRelease(options.release ?? defaultRelease)
      : releaseOfJars(own.map((jar) => basename(jar)))!;
  const release = closestRelease(version);
  const toolchain = await findToolchain(progress);
  const all = own ?? (await jarsOfRelease(version, toolchain.copyJars, progress));
  // With JLine, ZooKeeper's shell would expect a terminal.
  const jars = all.filter((jar) => !basename(jar).startsWith("jline"));
  const byteman = await bytemanJar(toolchain.copyJars, progress);
  const open = toolchain.machineWith(jars, byteman);

  const needed = neededPatches(options.patches, [version]);
  const driving = rulesInZooKeeper(drivingRules(release));
  const id = [toolchain.javaId, ...jars].join("\n");
  const needsGuard = own !== undefined && !isControl && needed.some(({ defect }) => defect !== undefined);
  const [complaintAbout, guard] = await Promise.all([
    checkRules({ name: "the build", id, java: javaOn(open) }, [driving, ...distinctRules(needed)]),
    needsGuard ? guardOfJars(toolchain, jars, version, progress, other) : () => undefined,
  ]);
  const { fitting, unfit } = sortOutPatches(needed, [guard], complaintAbout);
  const misfit = complaintAbout(driving);
  return { version, release, isStock: own === undefined, patches: fitting, unfit, misfit, open };
}

/** The same lines, with only the rules in ZooKeeper's classes. Which others fit depends on Java and the logger. */
function rulesInZooKeeper(rules: string): string {
  return rules.replaceAll(/^RULE .*\nCLASS (?!org\.apache\.zookeeper\.)[^]*?^ENDRULE/gm, (rule) =>
    rule.replaceAll(/.+/g, ""),
  );
}

function javaOn(open: OpenMachine): RunJava {
  return async (words, files) => {
    const machine = await open([]);
    try {
      await machine.write(machine.folder, files);
      const { outputs } = machine.java(["-cp", `${machine.bytemanJar}:${machine.classPath}`, ...words]);
      return (await Promise.all(outputs.map((each) => text(each)))).join("\n");
    } finally {
      await machine.close();
    }
  };
}

async function ownJars({ distribution, image, progress }: BuildOptions): Promise<Jars | undefined> {
  if (distribution !== undefined) return jarsOfDistribution(distribution, progress);
  return image === undefined ? undefined : jarsOfServerImage(image, progress);
}

function closestRelease(version: string): string {
  if (!canRunAmongPeers(version))
    throw new InputError(
      `ZooKeeper ${version} cannot run among modelled peers`,
      "expected 3.5 or later; --cluster docker runs older releases",
    );
  return (
    knownRelease(version) ?? releases.find((each) => compareReleases(each, version) >= 0) ?? defaultRelease
  );
}
