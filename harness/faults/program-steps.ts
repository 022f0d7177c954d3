import { requestNames } from "../../clusters/protocol/index.ts";

/** The steps of a schedule that direct copies of a program in an election or at a lock (docs/programs.md). */
export type ProgramStep = { readonly do: "program" } & (
  | { readonly act: "joins" | "leaves" | "dies"; readonly client: number }
  | { readonly act: "expire" | "disconnect" | "resume"; readonly client: number }
  | { readonly act: "time passes" | "outage" | "all take turns" }
  | PacketFault
);

/** Strikes the `nth` such packet of a client, counted from this step on. */
export interface PacketFault {
  readonly act: "lose" | "delay" | "expire at";
  readonly client: number;
  /** "create request", "getChildren reply" or "watch event". */
  readonly packet: string;
  readonly nth: number;
}

/**
 * Takes a step. If it is a fault, `struck` is called if and when it takes effect, which may be during a later
 * step.
 */
export type TakeProgramStep = (step: ProgramStep, struck: () => void) => Promise<void>;

const copy = String.raw`c(?<client>\d)`;
const packets = `(?:${requestNames.join("|")}) (?:request|reply)|watch event`;
// Such as "c1 joins", "expire c0", "outage" and "lose create reply 2 of c1".
const forms = [
  `${copy} (?<act>joins|leaves|dies)`,
  `(?<act>expire|disconnect|resume) ${copy}`,
  "(?<act>time passes|outage|all take turns)",
  String.raw`(?<act>lose|delay|expire at) (?<packet>${packets}) (?<nth>[1-9]\d*) of ${copy}`,
].map((form) => new RegExp(`^${form}$`));

/** Undefined for any other text. */
export function parseProgramStep(text: string): ProgramStep | undefined {
  const found = forms.map((form) => form.exec(text)?.groups).find((groups) => groups !== undefined);
  if (found === undefined) return undefined;
  // Each form captures exactly the fields of one member of `ProgramStep`, so the cast below is safe.
  const step: Record<string, string | number> = { do: "program", ...found };
  for (const field of ["client", "nth"]) if (field in found) step[field] = Number(found[field]);
  return step as unknown as ProgramStep;
}

export function formatProgramStep(step: ProgramStep): string {
  if ("packet" in step) return `${step.act} ${step.packet} ${step.nth} of c${step.client}`;
  if (!("client" in step)) return step.act;
  return ["joins", "leaves", "dies"].includes(step.act)
    ? `c${step.client} ${step.act}`
    : `${step.act} c${step.client}`;
}

export function isProgramFault(step: ProgramStep): boolean {
  return "packet" in step || ["dies", "expire", "disconnect", "outage"].includes(step.act);
}

/** How many copies of the program these steps need. They are numbered from 0, and any step needs one. */
export function copiesIn(steps: readonly ProgramStep[]): number {
  return Math.max(0, ...steps.map((step) => ("client" in step ? step.client + 1 : 1)));
}
