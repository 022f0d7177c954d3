import { serverDefects, type JsonObject } from "../../../model/index.ts";
import { performingCommand } from "../../defects/translation/run-options.ts";

/** A broken promise, once for each cause. */
export interface Find {
  /** The name of its folder: the first of `issues`, or the property that nothing explains. */
  readonly name: string;
  /** Known defects behind it; empty if none explains it, null if that is not determined. */
  readonly issues: readonly string[] | null;
  readonly release: string;
  /** What the broken property promises. */
  readonly meaning: string;
  /** How it happens in the model, one sentence per step; empty if only real servers showed it. */
  readonly steps: readonly string[];
  /** The steps for real servers (docs/schedules.md); empty if they cannot do it. */
  readonly schedule: readonly string[];
  /** Options of the run that the steps need, as in a plan. */
  readonly options?: JsonObject;
  readonly onServers: OnServers;
  /** The command that finds it again. */
  readonly command: string;
}

/** The outcome of a find on real servers. */
export interface OnServers {
  readonly shown: number;
  readonly runs: number;
  /** Why it was not performed, or where a run is. */
  readonly note: string;
  /** What the servers' clients, disks or messages showed. */
  readonly seen?: string | undefined;
}

/** A Markdown report on one find, ready to file in ZooKeeper's issue tracker. */
export function formatReport({
  issues,
  release,
  meaning,
  steps,
  schedule,
  options = {},
  onServers,
  command,
}: Find): string {
  const { seen } = onServers;
  const known = serverDefects.filter(({ id }) => issues?.includes(id));
  const lines = [
    `# ${known[0]?.summary ?? `ZooKeeper ${release} breaks a promise: ${meaning}`}`,
    "",
    `- Affects: ${release}`,
    `- Broken promise: ${meaning}`,
    ...(issues === null ? ["- Issue: not determined"] : []),
    ...(issues?.length === 0 ? ["- Issue: none found. No known defect explains it."] : []),
    ...(issues ?? []).map((issue) => `- Issue: ${linkTo(issue)}`),
    ...known.flatMap(({ method, proposal }) => [
      ...(method === undefined ? [] : [`- Code: \`${method}\``]),
      ...(proposal === undefined ? [] : [`- A fix: ${proposal}`]),
    ]),
    `- On unmodified servers: ${describeRuns(onServers)}`,
    ...(seen === undefined ? [] : [`- What was seen there: ${seen}`]),
  ];
  if (steps.length > 0) {
    lines.push(
      ...["", "## How it happens", ""],
      ...[
        "Three servers, s1, s2 and s3, all have the first transaction, 1:1. s1 leads epoch 1. Transaction 2:1 is zxid 0x200000001.",
        "",
      ],
      ...steps.map((step, index) => `${index + 1}. ${step}`),
    );
  }
  if (schedule.length > 0) {
    lines.push(
      ...[
        "",
        "## The steps for real servers",
        "",
        "L is the leader at the beginning; A and B follow it.",
        "",
      ],
      ...schedule.map((step, index) => `${index + 1}. ${step}`),
    );
  }
  const repeat =
    steps.length > 0 && schedule.length > 0
      ? [`    ${performingCommand(release, "schedule.json", options)}`]
      : [];
  return [...lines, "", "## To repeat it", "", `    ${command}`, ...repeat, ""].join("\n");
}

function describeRuns({ shown, runs, note }: OnServers): string {
  if (runs === 0) return `not performed: ${note}`;
  return `${shown} of ${runs} runs${note === "" ? "" : ` (${note})`}`;
}

function linkTo(issue: string): string {
  return issue.startsWith("ZOOKEEPER-")
    ? `https://issues.apache.org/jira/browse/${issue}`
    : `none found; zabcheck calls it ${issue}`;
}
