import { z } from "zod";
import { javaVersions } from "../../../clusters/index.ts";
import { defaultRelease, namesRelease, previousRelease, serverDefectNamed } from "../../../model/index.ts";
import { readConfiguration } from "../option-files.ts";
import {
  type Assignments,
  type RunOption,
  assignments,
  listOrFile,
  onOrOff,
  text,
  wholeNumber,
  wholeNumberOf,
  word,
  repeated,
  zookeeperInDocker,
} from "../option-kinds.ts";

const clusterNames = ["embedded", "docker", "peers"] as const;
const startedClusters = ["embedded", "docker", "system"] as const;
const oneRelease = z.string().regex(/^[\w.-]+$/, "expected one release");

/** The servers that a run starts. */
export class ServerOptions {
  readonly cluster: RunOption<(typeof clusterNames)[number] | undefined> = {
    ...word("cluster", clusterNames),
    group: "Servers",
    help: "embedded, docker, or peers: one real server among modelled ones",
    isHarmless: true,
    clusters: startedClusters,
    default: {
      described: "embedded",
      derive: ({ system }) => (system === undefined ? "embedded" : "docker"),
    },
  };
  readonly vary: RunOption<boolean> = {
    ...onOrOff,
    group: "Servers",
    help: "let the seed choose what you leave out: the workload, the faults and the dimensions",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: false,
  };
  readonly dimensions: RunOption<string | undefined> = {
    ...text("list"),
    group: "Servers",
    help: "such as netty,observer,upgrade, or none (docs/reference/dimensions.md)",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly servers: RunOption<number | undefined> = {
    ...wholeNumber(1, 9),
    group: "Servers",
    help: "number of voting servers",
    isHarmless: true,
    clusters: startedClusters,
    default: { described: "3", derive: () => 3 },
  };
  readonly observers: RunOption<number | undefined> = {
    ...wholeNumber(0, 9),
    group: "Servers",
    help: "number of observers",
    isHarmless: true,
    clusters: ["embedded", "docker"],
    default: { described: "0", derive: () => 0 },
  };
  readonly firstId: RunOption<number | undefined> = {
    // With TTL znodes, ZooKeeper allows ids up to 254. That leaves room for 9 voters and 9 observers.
    ...wholeNumber(1, 236),
    group: "Servers",
    help: "the myid of s1; the other servers get the following ids",
    setBy: "dimension",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly release: RunOption<string | undefined> = {
    ...text(
      "version",
      z
        .string()
        .regex(
          /^[\w.+-]+$/,
          `expected one release; for a mixed ensemble, write ${previousRelease}+${defaultRelease}`,
        ),
    ),
    group: "Servers",
    help: `the ZooKeeper release; with ${previousRelease}+${defaultRelease}, the ensemble mixes both`,
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: {
      described: defaultRelease,
      derive({ image, distribution, upgradeTo }) {
        if ((image ?? distribution) !== undefined) return undefined;
        // An upgrade to the default release needs an older one to start from.
        return upgradeTo === defaultRelease ? previousRelease : defaultRelease;
      },
    },
  };
  readonly upgradeFrom: RunOption<string | undefined> = {
    ...text("version", oneRelease),
    group: "Servers",
    help: "with the fault upgrade, the servers start on this release (default: the one before theirs)",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly upgradeTo: RunOption<string | undefined> = {
    ...text("version", oneRelease),
    group: "Servers",
    help: "with the fault upgrade, the servers start as they are, and move to this release",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly image: RunOption<string | undefined> = {
    ...text("name"),
    group: "Servers",
    help: "a Docker image compatible with the official one, instead of a release; its settings are kept",
    clusters: zookeeperInDocker,
  };
  readonly distribution: RunOption<string | undefined> = {
    ...text("path"),
    group: "Servers",
    help: "your own build, instead of a release: a checkout, a binary tarball, or a folder of jars or classes (docs/builds.md)",
    clusters: zookeeperInDocker,
  };
  readonly java: RunOption<number | undefined> = {
    ...wholeNumberOf(javaVersions, "version"),
    group: "Servers",
    help: `the servers' JRE: ${javaVersions.join(", ")} (default: the newest, or that of an existing image of the release)`,
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly baseline: RunOption<string | undefined> = {
    ...text("version"),
    group: "Servers",
    help: "the release that your build is compared with, or among peers a build or a Git revision (default: the commit before the change, or the release that its jars name)",
    isHarmless: (value) => namesRelease(String(value)),
    clusters: zookeeperInDocker,
  };
  readonly fixed: RunOption<string | undefined> = {
    ...text(
      "defects",
      z.string().refine(namesDefects, "expected defects that zabcheck defects lists, such as 4882,kept-ack"),
    ),
    group: "Servers",
    help: "comma-separated known defects that your build has fixed, so that their symptoms fail the run",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly patches: RunOption<string | undefined> = {
    ...text(
      "defects",
      z.string().refine(namesPatches, "expected all, none, or defects with a patch, such as 4882,kept-ack"),
    ),
    group: "Servers",
    help: "patch these known defects in the servers, or all that have a patch (docs/triage.md)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: {
      described: "none; all among peers",
      derive: () => undefined,
    },
  };
  readonly ownPatch: RunOption<readonly string[] | undefined> = {
    ...repeated("file"),
    group: "Servers",
    help: "a patch of yours, as a file of Byteman rules; may be repeated",
    clusters: zookeeperInDocker,
  };
  readonly config: RunOption<readonly string[] | undefined, readonly string[] | string> = {
    ...listOrFile(readConfiguration, (lines) => lines),
    group: "Servers",
    help: "your zoo.cfg, instead of the default settings with short timeouts",
    mayHoldSecret: true,
    clusters: zookeeperInDocker,
  };
  readonly set: RunOption<Assignments<string> | undefined, Assignments<string | number | boolean>> = {
    ...assignments,
    group: "Servers",
    help: "a setting of zoo.cfg; may be repeated",
    mayHoldSecret: true,
    clusters: zookeeperInDocker,
  };
  readonly jvm: RunOption<readonly string[] | undefined> = {
    ...repeated("flag"),
    group: "Servers",
    help: "a flag for the servers' JVM, such as --jvm=-Xmx512m; may be repeated",
    mayHoldSecret: true,
    clusters: zookeeperInDocker,
  };
  readonly mutant: RunOption<string | undefined> = {
    ...text("file"),
    group: "Servers",
    help: "seed a defect into the servers: a name such as m04, or a file of Byteman rules (docs/mutants.md)",
    clusters: zookeeperInDocker,
  };
  readonly system: RunOption<string | undefined> = {
    ...text("name"),
    group: "Servers",
    help: "test a system other than ZooKeeper: etcd, redis, consul or eureka (docs/systems.md)",
    isHarmless: true,
    clusters: ["system"],
  };
}

function namesDefects(list: string): boolean {
  return list.split(",").every((name) => serverDefectNamed(name) !== undefined);
}

function namesPatches(list: string): boolean {
  return (
    list === "all" ||
    list === "none" ||
    list.split(",").every((name) => serverDefectNamed(name)?.patch !== undefined)
  );
}
