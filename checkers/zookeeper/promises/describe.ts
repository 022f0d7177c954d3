import type { Step } from "../history/steps.ts";

/** An operation in a few words: "setData /a (event 12)". */
export function nameOf(step: Step): string {
  return `${step.kind.f}${step.path === "" ? "" : ` ${step.path}`} (${step.invocation.name})`;
}

const listedMax = 20;

/** The first names, and the number of those that do not fit. */
export function listed(names: readonly string[]): string {
  const more = names.length - listedMax;
  return more <= 0 ? names.join(", ") : `${names.slice(0, listedMax).join(", ")} and ${more} more`;
}
