import { randomBytes } from "node:crypto";
import { type ClientFaultTraits, clientFaults, traitsOfClientFault } from "../../../model/index.ts";
import { type Schedule, type WrittenSchedule, formatSchedule } from "../../schedules/schedule.ts";
import { durationMsMax, formatDuration } from "../../io/terminal/command-line.ts";
import { clientsOf } from "../../../results/index.ts";
import { plannedWorkloads } from "../../workloads/programs/task.ts";
import { readSchedule } from "../option-files.ts";
import {
  type DecidingOptions,
  type RunOption,
  listOrFile,
  onOrOff,
  text,
  timeSpan,
  wholeNumber,
  word,
  zookeeperInDocker,
} from "../option-kinds.ts";

/** They take about 50 s on two idle processors. */
const episodesDefault = 250;

/** The faults of a run, and its time. */
export class FaultOptions {
  readonly faults: RunOption<string> = {
    ...text("list"),
    group: "Faults",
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
  readonly episodes: RunOption<number | undefined> = {
    ...wholeNumber(1, 1_000_000),
    group: "Faults",
    help: "among peers: play this many episodes, unless the time is up first",
    isHarmless: true,
    clusters: ["peers"],
    default: {
      described: `${episodesDefault}, unless --time is given`,
      derive: ({ time }) => (time === undefined ? episodesDefault : undefined),
    },
  };
  readonly time: RunOption<number, string> = {
    ...timeSpan,
    group: "Faults",
    help: "duration of the workload, such as 30s or 5m",
    isHarmless: true,
    default: {
      described: "60s; at most 30m among peers and with systematic faults; until Ctrl-C with --listen",
      derive({ faults, episodes, schedule, listen, app }) {
        if (faults === "systematic" || episodes !== undefined) return "30m";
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
    help: "systematic faults, or peers: continue after a failure, and report one of each kind",
    isHarmless: true,
    default: false,
  };
  readonly seed: RunOption<number> = {
    ...wholeNumber(0, 2 ** 32 - 1),
    group: "Faults",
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
}

function usualFaultsOfNodes(spec: DecidingOptions): string {
  const isUsual = (traits: ClientFaultTraits): boolean =>
    traits.isUsual === true && clientsOf(spec).has(traits.needs);
  return clientFaults.filter((fault) => isUsual(traitsOfClientFault(fault))).join(",");
}
