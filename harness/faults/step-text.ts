import { InputError, type MessageType } from "../../model/index.ts";
import { formatDuration } from "../terminal/command-line.ts";
import { nearest } from "../terminal/names.ts";
import { formatProgramStep, parseProgramStep } from "./program-steps.ts";
import { formatBreakpoint, formatFault, formatSelection } from "./step-arguments.ts";
import { type CapturedGroups, stepFaults, stepForms } from "./step-forms.ts";
import type { ScheduleStep } from "./step.ts";

/** The actions of the model of Zab, and the message that makes a server take each. */
const messageOfAction: ReadonlyMap<string, MessageType> = new Map([
  ["CountEpoch", "FOLLOWERINFO"],
  ["AcceptEpoch", "LEADERINFO"],
  ["CountPromise", "ACKEPOCH"],
  ["AcceptHistory", "NEWLEADER"],
  ["CountSynced", "ACK"],
  ["StartServing", "UPTODATE"],
  ["AcceptProposal", "PROPOSAL"],
  ["CountAck", "ACK"],
  ["Deliver", "COMMIT"],
]);

/**
 * Reads a step in the notation of docs/schedules.md. Throws InputError with the forms that begin like this
 * text.
 */
export function parseStep(text: string): ScheduleStep {
  const ofProgram = parseProgramStep(text.trim());
  if (ofProgram !== undefined) return ofProgram;
  const normalized = replaceAliases(text.trim());
  for (const { pattern, parse } of stepForms) {
    const match = new RegExp(`^${pattern}$`).exec(normalized);
    if (match !== null) return parse(match.slice(1) as unknown as CapturedGroups);
  }

  const alike = similarExamples(normalized);
  throw new InputError(
    `'${text}' is not a step`,
    `expected a step such as '${alike.join("' or '")}'; see docs/schedules.md`,
  );
}

function replaceAliases(text: string): string {
  return (
    text
      // Older schedules say "server-1".
      .replaceAll(/\bserver-(?=\d)/g, "s")
      // "hold AcceptEpoch at A" means "hold LEADERINFO from all to A".
      .replaceAll(/(\w+) at /g, (words, action: string) =>
        messageOfAction.has(action) ? `${messageOfAction.get(action)} from all to ` : words,
      )
  );
}

/** The examples whose first word is closest to that of the text. */
function similarExamples(text: string): readonly string[] {
  const firstWord = (words: string): string => words.split(" ")[0]!;
  const ofFaults = stepFaults.map((kind) => `${kind} leader`);
  const examples = [...new Set([...stepForms.map(({ example }) => example), ...ofFaults])];
  const word = nearest(firstWord(text), examples.map(firstWord));
  if (word === undefined) return ["kill leader", "wait 2s", "heal"];
  return examples.filter((each) => firstWord(each) === word);
}

/** The inverse of `parseStep`. */
export function formatStep(step: ScheduleStep): string {
  const or = "orMs" in step ? ` or ${formatDuration(step.orMs)}` : "";
  switch (step.do) {
    case "program":
      return formatProgramStep(step);
    case "fault":
      return formatFault(step);
    case "undo":
      // Only "start" undoes several kinds of fault.
      if (step.kinds.length > 1) return `start ${step.server}`;
      if (step.kinds[0] === "pause") return `resume ${step.server}`;
      return `undo ${step.kinds.join()} ${step.server}`;
    case "hold":
      if (step.instead === "cut") return `cut at ${formatSelection(step)}`;
      return `${step.instead ?? "hold"} ${formatSelection(step)}`;
    case "release":
    case "pass":
      return `${step.do} ${formatSelection(step)}`;
    case "await message":
      return `wait for ${formatSelection(step)}${or}`;
    case "hold thread":
    case "release thread":
      return `${step.do} ${step.thread} of ${step.server}`;
    case "break":
      return formatBreakpoint(step.breakpoint, step.server);
    case "await break":
      return `wait for break${step.server === "all" ? "" : ` on ${step.server}`}${or}`;
    case "continue":
      return step.server === "all" ? "continue" : `continue ${step.server}`;
    case "await role":
      return `wait until ${step.server} ${step.role}${or}`;
    case "write":
    case "overwrite":
    case "connect":
    case "send":
    case "read":
      return `${step.do} at ${step.server}`;
    case "await answer":
      return `wait for answer ${step.number}${or}`;
    case "await quiet":
      return `wait until quiet${or}`;
    case "expire":
    case "disconnect":
    case "lose-reply":
      return `${step.do} ${step.session}`;
    case "sleep":
      return `wait ${formatDuration(step.ms)}`;
    default:
      return step.do;
  }
}
