import type { Json } from "../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { layOutRegister, type RegisterLayout } from "./register-layout.ts";
import { arrangeRegister } from "./register-order.ts";
import { RegisterSearch } from "./register-search.ts";

/**
 * Registers of any values: the search, using only integers. Up to 32 concurrently open operations are bits of
 * a word. Reads are linearized as soon as they fit, a write covers all open writes, and an operation takes
 * effect only when the next completion needs it. Configurations that used fewer unanswered operations go
 * first.
 *
 * Differs from the sources: it gives up when it is stuck for long, because the general search can do more. It
 * also tries only the useful operations among those that may come next.
 *
 * That loses no linearization. Among all continuations of a configuration, take one in which the fewest
 * operations take effect before the next completion. Its last operation is the one that completes, or
 * supplies the value that the completing read needs. If it only covers a completing write, that write can
 * take its place. The operation before an answered cas supplies the value that the cas waits for. Otherwise
 * the first operation supplies a value that a read waits for, directly or through a chain of unanswered cas
 * operations; any write within the chain would make the earlier operations superfluous. So following the
 * sources of the awaited values leads to the first operation. That path passes through the current value only
 * if a pending write makes it worthwhile. If nothing is left to try, there is no linearization.
 */
export const registerByCompletions: SpecialisedAlgorithm = {
  name: "register by completions",
  source: "Wing & Gong, JPDC 1993; Lowe, Concurrency & Computation 29, 2017 (just-in-time linearization)",
  decide: decideByCompletions,
};

function decideByCompletions(
  operations: readonly TimedOperation[],
  initial: Json,
): SpecialisedDecision | undefined {
  const layout = layOutRegister(operations, initial);
  const result = layout === undefined ? undefined : new RegisterSearch(layout).run();
  if (result === undefined) return undefined;
  if (result.outcome === "violated") return { verdict: "violated", unexplained: result.unexplained };
  return { verdict: "holds", order: arrangeRegister(layout as RegisterLayout, result.moves) };
}
