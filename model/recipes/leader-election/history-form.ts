import type { Zxid } from "../../zxid.ts";
import type { Claim } from "../claims.ts";
import type { CandidateState } from "./decisions.ts";

/*
 * The znodes of an election. ../claims.ts says how a history records who leads.
 *
 * THE GUARDED RESOURCE is the znode `guard` below the election's root. Its data is the list of accepted
 * tokens, as space-separated decimal numbers. Each leader appends its own with a setData on the version that
 * it has read. Only the last `guardTokensMax` are kept. Candidates are children of `candidates` below the
 * root.
 */

export const electionRoot = "/zabcheck/leader-election";
export const candidatesPath: string = `${electionRoot}/candidates`;
export const guardPath: string = `${electionRoot}/guard`;

/** What a candidate in this state claims; undefined unless it leads. */
export function candidateClaim(state: CandidateState): Claim | undefined {
  return state.phase === "leading"
    ? { token: state.token, znode: `${candidatesPath}/${state.node}` }
    : undefined;
}

/** How many tokens the guarded znode keeps, so that it stays small however long a run is. */
const guardTokensMax = 100;

/** The guarded znode's data as tokens; undefined if it is malformed. */
export function parseTokens(data: string | null): readonly Zxid[] | undefined {
  const words = (data ?? "").split(" ").filter((word) => word !== "");
  const tokens = words.map(Number);
  return tokens.every((token) => Number.isSafeInteger(token) && token > 0) ? tokens : undefined;
}

export function formatTokens(tokens: readonly Zxid[]): string {
  return tokens.slice(-guardTokensMax).join(" ");
}
