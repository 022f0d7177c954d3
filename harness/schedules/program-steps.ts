import { omitUndefined } from "../../checkers/support/collections.ts";
import { isWriteRequest, requestNames } from "../../clusters/protocol/index.ts";
import { copySteps } from "../../model/index.ts";

/** The steps of a schedule that direct copies of a program (docs/schedules.md). */
export type ProgramStep = { readonly do: "program" } & (
  | { readonly act: (typeof copyActs)[number] | "resume"; readonly client: number }
  | { readonly act: (typeof commonActs)[number] }
  | CopyFault
);

const copyActs = ["joins", "leaves", "reads", "writes", "dies"] as const;
const commonActs = ["time passes", "outage", "all take turns", "all catch up"] as const;

/** A fault of one copy, with its place and its length. */
export interface CopyFault {
  readonly act: "lose" | "delay" | "lag" | "expire" | "disconnect" | "silence" | "freeze";
  readonly client: number;
  /** "create request", "getChildren reply" or "watch event". Without it, the fault is injected at once. */
  readonly packet?: string;
  /** Which of these packets it affects, counted from this step on. */
  readonly nth?: number;
  /** Without it, `delay`, `disconnect`, `silence` and `freeze` last until `resume`. */
  readonly length?: keyof typeof faultLengths;
}

interface FaultLength {
  /** In session timeouts. */
  readonly timeouts: number;
  readonly keepsSession: boolean;
}

/** A session outlives its timeout if the servers are down too. Some clients have given it up by then. */
export const faultLengths: Readonly<
  Record<"within the session" | "beyond the session" | "beyond the timeout", FaultLength>
> = {
  "within the session": { timeouts: 0.75, keepsSession: true },
  "beyond the session": { timeouts: 1.5, keepsSession: false },
  "beyond the timeout": { timeouts: 2, keepsSession: true },
};

/**
 * Takes a step. If it is a fault, `injected` is called if and when it takes effect, which may be during a
 * later step.
 */
export type TakeProgramStep = (step: ProgramStep, injected: () => void) => Promise<void>;

const copy = String.raw`c(?<client>\d)`;
const packets = `(?:${requestNames.join("|")}) (?:request|reply)|watch event`;
const writes = `(?:${requestNames.filter(isWriteRequest).join("|")}) request`;
const place = (names: string): string => String.raw`(?<packet>${names}) (?<nth>[1-9]\d*) of `;
const length = `(?<length>${Object.keys(faultLengths).join("|")})`;
// Such as "c1 joins", "lose create reply 2 of c1" and "freeze at watch event 1 of c0 beyond the session".
const forms = [
  `${copy} (?<act>${copyActs.join("|")})`,
  `(?<act>resume) ${copy}`,
  `(?<act>${commonActs.join("|")})`,
  `(?<act>lose|delay) ${place(packets)}${copy}`,
  `(?<act>lag) at ${place(writes)}${copy}`,
  `(?<act>expire) (?:at ${place(packets)})?${copy}`,
  `(?<act>disconnect|silence|freeze) (?:at ${place(packets)})?${copy}(?: ${length})?`,
].map((form) => new RegExp(`^${form}$`));

/** Undefined for any other text. */
export function parseProgramStep(text: string): ProgramStep | undefined {
  const found = forms.map((form) => form.exec(text)?.groups).find((groups) => groups !== undefined);
  if (found === undefined) return undefined;
  // Each form captures exactly the fields of one member of `ProgramStep`, so the cast below is safe.
  const step: Record<string, string | number> = { do: "program", ...omitUndefined(found) };
  for (const field of ["client", "nth"]) if (field in step) step[field] = Number(found[field]);
  return step as unknown as ProgramStep;
}

export function formatProgramStep(step: ProgramStep): string {
  if (!("client" in step)) return step.act;
  const name = `c${step.client}`;
  if (!isCopyFault(step)) return step.act === "resume" ? `resume ${name}` : `${name} ${step.act}`;
  const at = step.act === "lose" || step.act === "delay" ? "" : "at ";
  const where = step.packet && `${at}${step.packet} ${step.nth} of`;
  return [step.act, where, name, step.length].filter(Boolean).join(" ");
}

export function isCopyFault(step: ProgramStep): step is ProgramStep & CopyFault {
  return "client" in step && ![...copyActs, "resume"].includes(step.act);
}

export function isProgramFault(step: ProgramStep): boolean {
  return isCopyFault(step) || copySteps.includes(step.act) || step.act === "outage";
}

/** How many copies of the program these steps need. They are numbered from 0, and any step needs one. */
export function copiesIn(steps: readonly ProgramStep[]): number {
  return Math.max(0, ...steps.map((step) => ("client" in step ? step.client + 1 : 1)));
}
