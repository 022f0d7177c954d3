import { asIssue, serverDefect } from "../catalogue.ts";
import type { KnownIssue } from "../defect.ts";

/** The defect with this id, as a verdict names it. */
export function knownIssue(id: string): KnownIssue {
  return asIssue(serverDefect(id)!);
}
