import { defects, nameOfDefect, type Defect, type Parameters } from "../../model/index.ts";
import type { Find, OnServers } from "./journal.ts";

/** What a report says besides the find itself. */
export interface FindEvidence {
  readonly release: string;
  /** What the broken property promises. */
  readonly meaning: string;
  /** How it happens in the model, one sentence per step; empty if only real servers showed it. */
  readonly steps: readonly string[];
  /** The steps for real servers (docs/schedules.md); empty if they cannot do it. */
  readonly schedule: readonly string[];
  /** What the servers' clients, disks or messages showed. */
  readonly shown?: string;
  /** The command that finds it again. */
  readonly command: string;
}

/** A Markdown report on one find, ready to file in ZooKeeper's issue tracker. */
export function reportOf(find: Find, evidence: FindEvidence): string {
  const { release, meaning, steps, schedule, shown, command } = evidence;
  const { issues } = find;
  const known = defects.filter(({ id }) => issues?.includes(nameOfDefect(id)));
  const lines = [
    `# ${known[0]?.summary ?? `ZooKeeper ${release} breaks a promise: ${meaning}`}`,
    "",
    `- Affects: ${release}`,
    `- Broken promise: ${meaning}`,
    ...(issues === null ? ["- Issue: not determined"] : []),
    ...(issues?.length === 0 ? ["- Issue: none found. No known defect explains it."] : []),
    ...(issues ?? []).map((issue) => `- Issue: ${linkTo(issue)}`),
    ...known.flatMap(({ method, proposal }: Defect) => [
      `- Code: \`${method}\``,
      ...(proposal === undefined ? [] : [`- A fix: ${proposal}`]),
    ]),
    `- On unmodified servers: ${describeServers(find.onServers)}`,
    ...(shown === undefined ? [] : [`- What was seen there: ${shown}`]),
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
  const onServers =
    steps.length > 0 && schedule.length > 0
      ? [`    zabcheck run schedule.json --cluster docker --release ${release} --time 3m`]
      : [];
  return [...lines, "", "## To repeat it", "", `    ${command}`, ...onServers, ""].join("\n");
}

export function describeServers({ shown, runs, note }: OnServers): string {
  if (runs === 0) return `not performed: ${note}`;
  return `${shown} of ${runs} runs${note === "" ? "" : ` (${note})`}`;
}

function linkTo(issue: string): string {
  return issue.startsWith("ZOOKEEPER-")
    ? `https://issues.apache.org/jira/browse/${issue}`
    : `none found; zabcheck calls it ${issue}`;
}

/** The command that explores the model with these parameters. */
export function exploringCommand(parameters: Parameters, property: string): string {
  const words = Object.entries(parameters).flatMap(([name, value]) => {
    const flag = name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (value === true) return [`--${flag}`];
    if (value === false) return flag === "crashes-between-writes" ? [`--no-${flag}`] : [];
    return value === "" || value === "none" ? [] : [`--${flag} ${String(value)}`];
  });
  return ["zabcheck explore zookeeper", ...words, `--property ${property}`].join(" ");
}
