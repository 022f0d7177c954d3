import { z } from "zod";
import type { ServerRole } from "../../../clusters/cluster.ts";
import { type FailpointSite, isInputOutput } from "../../../clusters/failpoints.ts";
import { InputError } from "../../../model/index.ts";
import { firstIssue } from "../../io/files/json-file.ts";
import type { FaultPlan } from "../faults/fault-family.ts";

/*
 * A failpoint is a place in the server's code at which Byteman stops a thread and asks us what to do. A point
 * is a failpoint with a call stack and a server role. An injection is one fault, applied while a thread waits
 * at a point.
 */

export const actions = ["delay", "reset", "kill", "power-cut", "io-error", "short-write"] as const;
export type InjectionAction = (typeof actions)[number];

/** A call, and how a thread has come to it. */
export type InjectionPoint = {
  /** "FileTxnLog.commit before FileChannel.force". */
  readonly at: string;
  /** The innermost frames, with or without their lines. */
  readonly stack: readonly string[];
  /** "none" while the server starts, elects or synchronizes. In a schedule, that matches any role. */
  readonly role: ServerRole;
};

/** The plan of a failpoint in a schedule. */
export type Injection = InjectionPoint & {
  readonly action: InjectionAction;
  /** With `reset`: the thread waits until the links are back, and so outlives its server's term. */
  readonly stalls: boolean;
};

const injectionSchema = z.strictObject({
  at: z.string(),
  stack: z.array(z.string()).default([]),
  role: z.enum(["leader", "follower", "observer", "standalone", "none"]).default("none"),
  action: z.enum(actions),
  stalls: z.boolean().default(false),
});

/** Throws InputError for a plan that is not an injection. */
export function parseInjection(plan: FaultPlan): Injection {
  const parsed = injectionSchema.safeParse(plan);
  if (parsed.success) return parsed.data;
  throw new InputError(`plan: ${firstIssue(parsed.error)}`, "see docs/failpoints.md");
}

/** True if a thread at this point is the one for which the injection waits. */
export function isAwaited(injection: Injection, { at, stack, role }: InjectionPoint): boolean {
  const hasStack = injection.stack.every(
    (frame, i) => frame === stack[i] || stack[i]?.startsWith(`${frame}:`),
  );
  return injection.at === at && hasStack && (injection.role === "none" || injection.role === role);
}

/**
 * True if the action makes sense at this site. Crashes happen only at I/O, because a crash at a lock leaves
 * the same disk and the same messages as one at the thread's next write.
 */
export function isApplicable(action: InjectionAction, site: FailpointSite): boolean {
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

export function breaksDisk(action: InjectionAction): boolean {
  return action === "io-error" || action === "short-write";
}
