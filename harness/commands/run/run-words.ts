import { InputError } from "../../../model/index.ts";
import type { RunFlags } from "./flags.ts";
import { drawAimedPace } from "../../faults/aimed-schedule.ts";
import { formatDuration, quoted } from "../../terminal/command-line.ts";

const defaultRates: ReadonlyMap<string, number> = new Map([
  ["docker", 2000],
  ["connected", 100],
]);

/**
 * The default rate of `zabcheck run`. In virtual time, each operation costs real time. Real servers should be kept busy,
 * unless others use them too.
 */
export function rateOf({ rate, cluster }: Pick<RunFlags, "rate" | "cluster">): number {
  return rate ?? defaultRates.get(cluster) ?? 1000;
}

/** Aimed faults need a slow workload, unless the user asks for another. */
export function withAimedPace(name: string, flags: RunFlags, seed: number): RunFlags {
  if (flags.faults !== "aimed") return flags;
  const { rate, option } = drawAimedPace(seed, name);
  return { rate, ...flags, option: { ...option, ...flags.option } };
}

/** Longer than a schedule with steps takes: the end of a session would be a transaction that the schedule does not have. */
const errandSessionMs = 60_000;

/**
 * `clients`: the number of clients needed for schedule steps that request individual writes and reads. Throws InputError for
 * a workload whose clients cannot do that.
 */
export function withErrands(name: string, flags: RunFlags, clients: number): RunFlags {
  if (clients === 0) return flags;
  if (name !== "register")
    throw new InputError(
      `clients of the workload ${name} cannot take the steps 'write at' and 'read at'`,
      "use the workload register",
    );
  return {
    ...flags,
    clients,
    sessionTimeout: Math.max(errandSessionMs, flags.sessionTimeout),
    option: { ...flags.option, keys: String(clients) },
  };
}

const flagsWithText = [
  ["system", "system"],
  ["subject", "subject"],
  ["subjectImage", "subject-image"],
  ["defect", "defect"],
  ["image", "image"],
  ["release", "release"],
  ["upgradeTo", "upgrade-to"],
  ["publish", "publish"],
  ["connect", "connect"],
  ["credentials", "credentials"],
  ["faultCommand", "fault-command"],
  ["logPatterns", "log-patterns"],
] as const;

/** The arguments of the command that repeats a run, without the option for the results. */
export function wordsOfRun(name: string, flags: RunFlags, seed: number): readonly string[] {
  const words: (string | number)[] = ["run", name];
  if (flags.connect === undefined) words.push("--cluster", flags.cluster, "--servers", flags.servers);
  if (flags.observers !== undefined && flags.observers > 0) words.push("--observers", flags.observers);
  if (flags.schedule === undefined) words.push("--faults", flags.faults);
  else words.push("--schedule", flags.schedule);
  words.push("--time", formatDuration(flags.time), "--seed", seed);
  words.push("--clients", flags.clients, "--rate", rateOf(flags));
  words.push("--session-timeout", formatDuration(flags.sessionTimeout));
  for (const [option, value] of Object.entries(flags.option)) words.push("--option", `${option}=${value}`);
  for (const [flag, option] of flagsWithText) {
    const value = flags[flag];
    if (value !== undefined) words.push(`--${option}`, value);
  }
  if (flags.yes === true) words.push("--yes");
  if (flags.diskEvents === true) words.push("--disk-events");
  if (flags.messages === false) words.push("--no-messages");
  return words.map(String);
}

/** The command that repeats a run. */
export function commandOfRun(name: string, flags: RunFlags, seed: number): string {
  return ["zabcheck", ...wordsOfRun(name, flags, seed)].map(quoted).join(" ");
}
