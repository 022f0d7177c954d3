import { sumBy } from "../../checkers/support/collections.ts";
import { lacksResponses, outage } from "./analysis/run-coverage.ts";
import type { RunContext } from "../clients/run-context.ts";

/** A run is inconclusive if outages take more than `outage.shareMax` of it. This share comes close. */
const longOutageShare = 0.7;
/** The longest overtime, as a share of the outage. It turns 60 s of 60 s into 60 s of 96 s. */
const overtimeShare = 0.6;

/** How much longer a run may wait for servers that are still starting, or still cold. */
const slowStartMs = 30_000;
/** With fewer responses, chance decides whether the checks of a workload are exercised. */
const responsesMin = 50;

/**
 * If overlapping faults have kept the ensemble down for most of a run, clients get time to test what came
 * back. They also get time if a busy machine has let a short run end before the servers were warm.
 * `rate` is undefined if the clients are a user's processes, which have their own pace.
 */
export async function workOvertime(
  context: Pick<RunContext, "tally" | "stopping" | "now" | "sleep">,
  durationMs: number,
  rate: number | undefined,
): Promise<void> {
  const { tally } = context;
  const outageMs = (): number => tally.outages.totalMs(context.now());
  const activeMs = (): number => context.now() / 1e6 - tally.outages.idleMs(context.now());
  const workWhile = async (isNeeded: () => boolean, msMax: number): Promise<void> => {
    const untilNs = context.now() + msMax * 1e6;
    while (!context.stopping && context.now() < untilNs && isNeeded()) await context.sleep(1000);
  };
  if (durationMs >= outage.fromRunMs)
    await workWhile(
      () => outageMs() > longOutageShare * activeMs(),
      overtimeShare * outageMs() + slowStartMs,
    );
  const expected = responsesExpected(rate, durationMs);
  const responses = (): number => sumBy(tally.operations.values(), ({ answered }) => answered);
  await workWhile(() => lacksResponses(tally) || responses() < expected, slowStartMs);
}

/** At most half of what a low rate asks for. */
function responsesExpected(rate: number | undefined, durationMs: number): number {
  if (rate === undefined) return 0;
  return rate === 0 ? responsesMin : Math.min(responsesMin, (rate * durationMs) / 2000);
}
