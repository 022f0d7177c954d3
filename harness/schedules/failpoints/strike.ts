import { z } from "zod";
import type { ServerRole } from "../../../clusters/cluster.ts";
import { type FailpointSite, isInputOutput } from "../../../clusters/failpoints.ts";
import { InputError } from "../../../model/index.ts";
import { firstIssue } from "../../io/files/json-file.ts";
import type { FaultPlan } from "../faults/fault-family.ts";

/*
 * A failpoint is a place in the server's code at which Byteman stops a thread and asks us what to do. A point
 * is a failpoint with a call stack and a server role. A strike injects one fault while a thread waits at a
 * point.
 */

export const actions = ["delay", "reset", "kill", "power-cut", "io-error", "short-write"] as const;
export type StrikeAction = (typeof actions)[number];

/** A call, and how a thread has come to it. */
export type StrikePoint = {
  /** "FileTxnLog.commit before FileChannel.force". */
  readonly at: string;
  /** The innermost frames, with or without their lines. */
  readonly stack: readonly string[];
  /** "none" while the server starts, elects or synchronizes. In a schedule, that matches any role. */
  readonly role: ServerRole;
};

/** The plan of a failpoint in a schedule. */
export type Strike = StrikePoint & {
  readonly action: StrikeAction;
  /** With `reset`: the thread waits until the links are back, and so outlives its server's term. */
  readonly stalls: boolean;
};

const strikeSchema = z.strictObject({
  at: z.string(),
  stack: z.array(z.string()).default([]),
  role: z.enum(["leader", "follower", "observer", "standalone", "none"]).default("none"),
  action: z.enum(actions),
  stalls: z.boolean().default(false),
});

/** Throws InputError for a plan that is not a strike. */
export function parseStrike(plan: FaultPlan): Strike {
  const parsed = strikeSchema.safeParse(plan);
  if (parsed.success) return parsed.data;
  throw new InputError(`plan: ${firstIssue(parsed.error)}`, "see docs/failpoints.md");
}

/** True if a thread at this point is the one for which the strike waits. */
export function isAwaited(strike: Strike, { at, stack, role }: StrikePoint): boolean {
  const hasStack = strike.stack.every((frame, i) => frame === stack[i] || stack[i]?.startsWith(`${frame}:`));
  return strike.at === at && hasStack && (strike.role === "none" || strike.role === role);
}

/**
 * True if the action makes sense at this site. Crashes happen only at I/O, because a crash at a lock leaves
 * the same disk and the same messages as one at the thread's next write.
 */
export function isApplicable(action: StrikeAction, site: FailpointSite): boolean {
  switch (action) {
    case "delay":
    case "reset":
      return true;
    case "kill":
    case "power-cut":
      return isInputOutput(site);
    case "io-error":
      return site.kind === "write" || site.kind === "sync";
    case "short-write":
      return site.kind === "write";
  }
}

export function breaksDisk(action: StrikeAction): boolean {
  return action === "io-error" || action === "short-write";
}
