import { randomBytes } from "node:crypto";
import { z } from "zod";
import { javaVersions } from "../../clusters/index.ts";
import {
  type ClientFaultTraits,
  type FaultKind,
  clientFaults,
  defaultRelease,
  previousRelease,
  serverDefectNamed,
  traitsOfClientFault,
} from "../../model/index.ts";
import { drawTargetedPace } from "../schedules/targeted-schedule.ts";
import { chooseFaults } from "../schedules/choose-faults.ts";
import { failpointFamily } from "../schedules/faults/failpoints.ts";
import { kindsOf } from "../schedules/faults/fault-family.ts";
import { type Schedule, type WrittenSchedule, formatSchedule, kindsOfFaults } from "../schedules/schedule.ts";
import { type WrittenLogPattern, readLogPatterns } from "./analysis/log-patterns.ts";
import { durationMsMax, formatDuration } from "../io/terminal/command-line.ts";
import { clientsOf } from "../../results/index.ts";
import { plannedWorkloads } from "../workloads/programs/task.ts";
import { composeFile } from "./compose-option.ts";
import { readConfiguration, readSchedule } from "./option-files.ts";
import {
  type ComposeOption,
  type Assignments,
  type ClusterKind,
  type DecidingOptions,
  type RunOption,
  assignments,
  byNode,
  listOrFile,
  onOrOff,
  text,
  timeSpan,
  wholeNumber,
  wholeNumberOf,
  word,
  repeated,
  znodePath,
} from "./option-kinds.ts";

// The kinds of clusters to which an option applies.
const zookeeperInDocker = ["docker"] as const;
const startedClusters = ["embedded", "docker", "system"] as const;
const connectedClusters = ["connected"] as const;

const oneRelease = z.string().regex(/^[\w.-]+$/, "expected one release");

/**
 * Every option of a run, with its default. The flags of `zabcheck run`, the keys of a plan, the options of
 * the library's `run`, the manifest and the command that repeats a run all derive from this table. To add an
 * option, add its row.
 *
 * A row begins with the kind of its value, such as `text` or `wholeNumber`. `clusters` limits where it
 * applies. `isHarmless` lets a stored run set it without the user's consent. A default that depends on other
 * options has `derive`, which computes it, and `described`, which the help shows.
 *
 * The order of the rows matters, because `derive` sees only the defaults of the rows above it. For example,
 * `time` must come after `faults`. What `vary` and `dimensions` draw counts as given.
 *
 * It is a class only because that lets each row declare its own type.
 */
export class RunOptionTable {
  readonly faults: RunOption<string> = {
    ...text("list"),
    group: "Faults",
    amongPeers: true,
    help: "such as partition,kill,pause, or all; see zabcheck faults",
    isHarmless: true,
    default: {
      described: "none, except with nodes, --program or --fault-command",
      derive(spec, kind) {
        const { faultCommand, program, schedule, workload, clients } = spec;
        if (schedule !== undefined) return "none";
        if (faultCommand !== undefined && kind === "connected") return "command";
        if (clientsOf(spec).has("names")) return usualFaultsOfNodes(spec);
        if (program === undefined || kind === "system") return "none";
        // A program gets the systematic search if it can. That needs a workload with scenarios, an ensemble
        // that we start ourselves, and at least two clients.
        const hasScenarios = plannedWorkloads.some((name) => name === workload);
        const canSearch = kind !== "connected" && clients !== 1;
        return hasScenarios && canSearch ? "systematic" : "lose-reply";
      },
    },
  };
  readonly schedule: RunOption<Schedule | undefined, WrittenSchedule | string> = {
    ...listOrFile(readSchedule, formatSchedule),
    group: "Faults",
    help: "take the faults and steps of this schedule, or of this run, instead (docs/schedules.md)",
    isHarmless: true,
  };
  readonly path: RunOption<string | undefined> = {
    ...text("name"),
    group: "Faults",
    help: "take this built-in path of the model zookeeper instead, and compare the servers with it (docs/traces.md)",
    setBy: "plan",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly time: RunOption<number, string> = {
    ...timeSpan,
    group: "Faults",
    amongPeers: true,
    help: "duration of the workload, such as 30s or 5m",
    isHarmless: true,
    default: {
      described: "60s; 90s among peers; at most 30m with systematic faults; until Ctrl-C with --listen",
      derive({ faults, schedule, listen, app }, kind) {
        if (kind === "peers") return "90s";
        if (faults === "systematic") return "30m";
        // Faults are drawn beforehand, so they need an end.
        const onlyListens =
          listen !== undefined && app === undefined && faults === "none" && schedule === undefined;
        return onlyListens ? formatDuration(durationMsMax) : "60s";
      },
    },
  };
  readonly faultLength: RunOption<number | undefined, string> = {
    ...timeSpan,
    group: "Faults",
    help: "how long each fault lasts, also that of --fault-command (default: drawn)",
    isHarmless: true,
  };
  readonly pairs: RunOption<"recovery" | "all" | undefined> = {
    ...word("pairs", ["recovery", "all"]),
    group: "Faults",
    help: "systematic faults: a second fault in each kind of recovery (the default), or all pairs",
    isHarmless: true,
  };
  readonly continue: RunOption<boolean> = {
    ...onOrOff,
    group: "Faults",
    amongPeers: true,
    help: "systematic faults, or peers: continue after a failure, and report one of each kind",
    isHarmless: true,
    default: false,
  };
  readonly seed: RunOption<number> = {
    ...wholeNumber(0, 2 ** 32 - 1),
    group: "Faults",
    amongPeers: true,
    help: "seed of all random choices",
    isHarmless: true,
    default: { described: "a random one, printed", derive: () => randomBytes(4).readUInt32BE() },
  };
  readonly variant: RunOption<string | undefined> = {
    ...text("name"),
    group: "Faults",
    help: "seed this bug into the workload's clients or into the embedded servers, or change a recipe with ./my-variant.ts",
    // `specOfRun` refuses a stored file.
    isHarmless: true,
  };

  readonly clients: RunOption<number> = {
    ...wholeNumber(1, 1000),
    group: "Clients",
    help: "number of clients",
    isHarmless: true,
    // Each copy of a program needs memory.
    default: {
      described: "10; 3 programs; one for each node",
      derive(spec) {
        const clients = clientsOf(spec);
        if (clients.has("relay")) return Math.max(1, clients.nodes.length);
        return clients.has("contract") ? 3 : 10;
      },
    },
  };
  readonly rate: RunOption<number> = {
    ...wholeNumber(0, 1_000_000),
    group: "Clients",
    help: "operations per second of all clients together; 0 for as many as possible",
    isHarmless: true,
    // In virtual time, each operation costs real time. Real servers should be kept busy, unless others use
    // them too.
    default: {
      described:
        "1000 embedded, 2000 in Docker, 100 with --connect, 50 to nodes; less with --faults targeted",
      derive(spec, kind) {
        if (clientsOf(spec).has("names")) return 50;
        if (spec.faults === "targeted") return drawTargetedPace(spec.seed).rate;
        return { embedded: 1000, docker: 2000, system: 2000, connected: 100, peers: 0 }[kind];
      },
    },
  };
  readonly sessionTimeout: RunOption<number, string> = {
    ...timeSpan,
    group: "Clients",
    help: "session timeout that clients request",
    isHarmless: true,
    default: "2s",
  };
  readonly options: RunOption<Assignments<string>, Assignments<string | number | boolean>> = {
    ...assignments,
    group: "Clients",
    help: "an option of the workload; may be repeated",
    mayHoldSecret: true,
    isHarmless: true,
    default: {},
  };
  readonly program: RunOption<string | undefined> = {
    ...text("command"),
    group: "Clients",
    help: "clients are copies of this program, such as 'python my_election.py' (docs/programs.md)",
    mayHoldSecret: true,
  };
  readonly app: RunOption<string | undefined> = {
    ...text("command"),
    group: "Clients",
    help: "instead of a workload: any application that connects to $ZABCHECK_SERVERS (docs/nodes.md)",
    mayHoldSecret: true,
    clusters: ["embedded", "docker", "connected"],
  };
  readonly compose: RunOption<ComposeOption | undefined, ComposeOption | string> = {
    ...composeFile,
    group: "Your system",
    help: "the services of this compose file are your nodes (docs/guides/system.md)",
    clusters: ["embedded", "docker", "connected"],
  };
  readonly nodes: RunOption<Assignments<string> | undefined> = {
    ...byNode("command"),
    group: "Your system",
    help: "nodes of your system, and their command: n1,n2=./start.sh (docs/nodes.md)",
    mayHoldSecret: true,
    clusters: ["embedded", "docker", "connected"],
  };
  readonly nodeImages: RunOption<Assignments<string> | undefined> = {
    ...byNode("image"),
    group: "Your system",
    help: "run these nodes in containers of this image; without --node, with its own command",
    clusters: ["embedded", "docker", "connected"],
  };
  readonly probe: RunOption<string | undefined> = {
    ...text("command"),
    group: "Your system",
    help: "exits with 0 if the node $ZABCHECK_NODE leads, or prints 'holds ROLE'; it runs all the time, for each node",
    mayHoldSecret: true,
  };
  readonly verify: RunOption<string | undefined> = {
    ...text("command"),
    group: "Your system",
    help: "runs once after the faults, and exits with 0 if all is well, or with 2 if it cannot tell",
    mayHoldSecret: true,
  };
  readonly election: RunOption<string | undefined> = {
    ...text("path", znodePath),
    group: "Clients",
    help: "with --node, --app or --listen: check the election or lock at this znode",
    isHarmless: true,
  };
  readonly guards: RunOption<readonly string[] | undefined> = {
    ...repeated("path", znodePath),
    group: "Clients",
    help: "only the owner of --election may write this znode and those below it; may be repeated",
    isHarmless: true,
  };
  readonly programImage: RunOption<string | undefined> = {
    ...text("name"),
    group: "Clients",
    help: "run the copies, or the application, in containers of this image, not as processes",
  };

  readonly cluster: RunOption<"embedded" | "docker" | "peers" | undefined> = {
    ...word("cluster", ["embedded", "docker", "peers"]),
    group: "Servers",
    amongPeers: true,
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
    amongPeers: true,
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
    amongPeers: true,
    help: "a Docker image compatible with the official one, instead of a release; its settings are kept",
    clusters: zookeeperInDocker,
  };
  readonly distribution: RunOption<string | undefined> = {
    ...text("path"),
    group: "Servers",
    amongPeers: true,
    help: "your own build, instead of a release: a binary tarball, its folder, or its jars (docs/builds.md)",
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
    ...text("version", oneRelease),
    group: "Servers",
    amongPeers: true,
    help: "among peers, compare your build with this release (default: the one that its jars name)",
    isHarmless: true,
    clusters: [],
  };
  readonly fixed: RunOption<string | undefined> = {
    ...text(
      "defects",
      z.string().refine(namesDefects, "expected defects that zabcheck defects lists, such as 4882,kept-ack"),
    ),
    group: "Servers",
    amongPeers: true,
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
    amongPeers: true,
    help: "patch these known defects in the servers, or all that have a patch (docs/triage.md)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: {
      described: "none; all among peers",
      derive: (_, kind) => (kind === "peers" ? "all" : undefined),
    },
  };
  readonly ownPatch: RunOption<readonly string[] | undefined> = {
    ...repeated("file"),
    group: "Servers",
    amongPeers: true,
    help: "a patch of yours, as a file of Byteman rules; may be repeated",
    clusters: zookeeperInDocker,
  };
  readonly config: RunOption<readonly string[] | undefined, readonly string[] | string> = {
    ...listOrFile(readConfiguration, (lines) => lines),
    group: "Servers",
    amongPeers: true,
    help: "your zoo.cfg, instead of the default settings with short timeouts",
    mayHoldSecret: true,
    clusters: zookeeperInDocker,
  };
  readonly set: RunOption<Assignments<string> | undefined, Assignments<string | number | boolean>> = {
    ...assignments,
    group: "Servers",
    amongPeers: true,
    help: "a setting of zoo.cfg; may be repeated",
    mayHoldSecret: true,
    clusters: zookeeperInDocker,
  };
  readonly jvm: RunOption<readonly string[] | undefined> = {
    ...repeated("flag"),
    group: "Servers",
    amongPeers: true,
    help: "a flag for the servers' JVM, such as --jvm=-Xmx512m; may be repeated",
    mayHoldSecret: true,
    clusters: zookeeperInDocker,
  };
  readonly mutant: RunOption<string | undefined> = {
    ...text("file"),
    group: "Servers",
    amongPeers: true,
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

  readonly connect: RunOption<string | undefined> = {
    ...text("servers"),
    group: "Your own ensemble",
    help: "use an ensemble that is already running, such as zk1:2181,zk2:2181 (docs/connect.md)",
  };
  readonly credentials: RunOption<string | undefined> = {
    ...text("file"),
    group: "Your own ensemble",
    help: "a password and TLS keys, as JSON",
    clusters: connectedClusters,
  };
  readonly listen: RunOption<string | undefined> = {
    ...text("ports"),
    group: "Your own ensemble",
    help: "record an application that you start: a PORT of the loopback, or HOST:PORT, for each server",
    clusters: connectedClusters,
  };
  readonly faultCommand: RunOption<string | undefined> = {
    ...text("command"),
    group: "Your own ensemble",
    help: "a command of yours that breaks something there, or around one of your nodes, and undoes that",
    mayHoldSecret: true,
    clusters: ["embedded", "docker", "connected"],
  };
  readonly yes: RunOption<boolean> = {
    ...onOrOff,
    group: "Your own ensemble",
    amongPeers: true,
    help: "do not ask before using an ensemble on other machines",
    default: false,
  };

  readonly logPatterns: RunOption<
    readonly WrittenLogPattern[] | undefined,
    readonly WrittenLogPattern[] | string
  > = {
    ...listOrFile(readLogPatterns, (patterns) => patterns),
    group: "Evidence",
    help: "additional patterns for the servers' logs, as JSON (see zabcheck diagnose --help)",
    isHarmless: true,
    clusters: zookeeperInDocker,
  };
  readonly messages: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    // The default is true, so this describes the flag --no-messages.
    help: "do not record and check the messages between real servers",
    isHarmless: true,
    default: true,
  };
  readonly diskEvents: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    help: "record each transaction, sync and epoch that a server writes (slower)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: false,
  };
  readonly blockingCalls: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    help: "record each blocking call of the servers, with its thread and monitors (slower; docs/coverage.md)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: false,
  };
  readonly coverage: RunOption<boolean> = {
    ...onOrOff,
    group: "Evidence",
    help: "record which code the servers execute, with JaCoCo; a nightly run reports it (docs/coverage.md)",
    isHarmless: true,
    clusters: zookeeperInDocker,
    default: false,
  };
}

export type RunOptionName = keyof RunOptionTable;

/**
 * A run with every option decided. Times are in ms. `workload` is a built-in workload's name, or the path of
 * a module.
 */
export type RunSpec = { readonly workload: string } & {
  readonly [name in RunOptionName]: RunOptionTable[name] extends RunOption<infer Value, infer _>
    ? Value
    : never;
};

/**
 * The options of a run as people write them, in a plan or in a program: `{ faults: "kill", time: "30s" }`.
 */
export type RunOptions = {
  readonly [name in RunOptionName]?:
    | (RunOptionTable[name] extends RunOption<infer _, infer Written> ? Written : never)
    | undefined;
};

/** The kind of cluster that these options mean. */
export function clusterKindOf({
  cluster,
  system,
  connect,
}: Pick<RunOptions, "cluster" | "system" | "connect">): ClusterKind {
  if (connect !== undefined) return "connected";
  return system === undefined ? (cluster ?? "embedded") : "system";
}

/** The workload among modelled peers. */
export const episodesWorkload = "episodes";

/** In the folder of results of such a run. */
export const keptEpisodesFile = "episodes.json";

function usualFaultsOfNodes(spec: DecidingOptions): string {
  const isUsual = (traits: ClientFaultTraits): boolean =>
    traits.isUsual === true && clientsOf(spec).has(traits.needs);
  return clientFaults.filter((fault) => isUsual(traitsOfClientFault(fault))).join(",");
}

/** How many clients send requests to ZooKeeper. Beside nodes, `clients` counts the copies of a program. */
export function workersOf(spec: RunSpec): number {
  return clientsOf(spec).nodes.length || spec.clients;
}

/** True if only the user ends the run. The longest `time` stands for that. */
export function runsUntilStopped({ listen, time }: RunSpec): boolean {
  return listen !== undefined && time === durationMsMax;
}

/** The kinds of faults that a run may have. */
export function kindsOfRun({ faults, schedule }: Pick<RunSpec, "faults" | "schedule">): readonly FaultKind[] {
  return schedule === undefined ? chooseFaults(faults).families.flatMap(kindsOf) : kindsOfFaults(schedule);
}

/** True if the run searches for failpoints, or repeats such a search by its schedule. */
export function hasFailpoints({ faults }: { readonly faults: string }): boolean {
  return faults.split(",").includes(failpointFamily.name);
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
