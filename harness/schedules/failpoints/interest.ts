import type { FailpointKind, FailpointSite, ServerRole } from "../../../clusters/index.ts";
import type { InjectionAction } from "./injection.ts";

/*
 * Weights for the random choice of *injections*. 1 is the normal weight, and a higher one is chosen more
 * often.
 */

/**
 * Locks are many, but a crash or a cut link matters most between two things that disks and other servers can
 * see.
 */
const interest: { readonly [kind in FailpointKind]: number } = {
  write: 1,
  sync: 1,
  file: 1,
  send: 1,
  reply: 0.1,
  lock: 0.1,
  "hand-over": 0.1,
};
const crashInterest: typeof interest = {
  ...interest,
  // To other servers, a crash looks like a reset, which is cheaper. So crashes prefer the disk.
  send: 0.15,
  // Recovery code seldom sees a file that was only just created or renamed (Pillai et al., OSDI 2014).
  file: 5,
};
/** An injection at the leader leads to an election, which is the richest recovery. */
const leaderInterest = 3;
/** A delay shows a race if another thread reads the same data meanwhile (TSVD; Li et al., SOSP 2019). */
const contestedInterest = 20;

/**
 * How much an injection is worth, apart from its rarity. `isContested`: a background thread takes locks in
 * the site's class.
 */
export function interestOf(
  action: InjectionAction,
  { kind }: FailpointSite,
  role: ServerRole,
  isContested: boolean,
): number {
  if (action === "delay") return isContested ? contestedInterest : 1;
  const ofKind = action === "reset" ? interest[kind] : crashInterest[kind];
  return role === "leader" ? leaderInterest * ofKind : ofKind;
}
