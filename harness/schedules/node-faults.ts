import { Random } from "../../model/random.ts";
import { type ClientFault, type TimedClientFault, leaderTarget, lostRequests } from "./client-faults.ts";

/** Times are in ms. */
export interface NodeFaultBounds {
  readonly seed: number;
  readonly time: number;
  /** The session timeout that the nodes really have. */
  readonly sessionMs: number;
  readonly names: readonly string[];
  /** True if the run can tell which node leads. */
  readonly knowsLeader: boolean;
  /** True if the first round may outlast `time`. */
  readonly wholeRound: boolean;
  /** Replaces both lengths. */
  readonly lengthMs?: number | undefined;
}

/**
 * In session timeouts, and in ms on top. A client pings three times in a timeout, so a short fault leaves its
 * session alive. In a long one, another node has time to take over.
 */
const lengths = {
  short: { timeouts: [0.2, 0.5], ms: 0 },
  long: { timeouts: [1.5, 2], ms: 3000 },
} as const;

/** These take a moment. `lose-reply` waits this many timeouts for its request. */
const momentary: { readonly [family in ClientFault]?: number } = { "expire-client": 0, "lose-reply": 1 };

/** A leader's successor needs time to catch up. */
const gap = { timeouts: 0.25, msMin: 3000 };
/** After the first round, this share of the faults still hits the leader. */
const leaderShare = 0.75;

/**
 * The faults of an application's nodes, one after the other. In each round, every family comes once for less
 * than a session timeout, and then once for more.
 */
export function drawNodeFaults(
  families: readonly ClientFault[],
  { seed, time, sessionMs, names, knowsLeader, wholeRound, lengthMs }: NodeFaultBounds,
): readonly TimedClientFault[] {
  const random = new Random(seed).fork("node faults");
  const gapMs = Math.round(Math.max(gap.msMin, gap.timeouts * sessionMs));
  const drawMs = (family: ClientFault, { timeouts: [min, max], ms }: Length): number => {
    const timeouts = momentary[family];
    if (timeouts !== undefined) return timeouts * sessionMs;
    return lengthMs ?? Math.round(ms + sessionMs * (min + random.fraction() * (max - min)));
  };

  const faults: TimedClientFault[] = [];
  let startMs = wholeRound ? gapMs : Math.min(gapMs, Math.round(time / 3));
  let turn = random.below(names.length);
  for (let round = 0; families.length > 0 && (round === 0 || startMs < time); round++) {
    for (const length of [lengths.short, lengths.long])
      for (const family of shuffled(families, random)) {
        const isOwed = round === 0 && wholeRound;
        if (startMs >= time && !isOwed) return faults;
        const holdMs = Math.min(drawMs(family, length), wholeRound ? Infinity : time - startMs);
        if (!isOwed && startMs + holdMs > time) return faults;
        const hitsLeader = knowsLeader && (round === 0 || random.chance(leaderShare));
        const target = hitsLeader ? leaderTarget : names[turn++ % names.length]!;
        const plan = {
          ...(family !== "freeze-clients" && { target }),
          ...(family === "lose-reply" && { request: random.pick(lostRequests) }),
        };
        faults.push({ startMs, holdMs, family, plan });
        startMs += holdMs + gapMs;
      }
  }
  return faults;
}

function shuffled<T>(items: readonly T[], random: Random): readonly T[] {
  const left = [...items];
  return items.map(() => left.splice(random.below(left.length), 1)[0]!);
}

type Length = (typeof lengths)[keyof typeof lengths];
