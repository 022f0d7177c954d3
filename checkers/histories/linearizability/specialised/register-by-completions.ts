import type { Json } from "../../../../model/index.ts";
import type { TimedOperation } from "../operations.ts";
import type { SpecialisedDecision, SpecialisedAlgorithm } from "./algorithm.ts";
import { layOutRegister } from "./register-layout.ts";
import { arrangeRegister } from "./register-order.ts";
import { RegisterSearch } from "./register-search.ts";

/**
 * Registers of any values. Like the general search, it passes the completions one by one, but it uses only
 * integers: up to 32 concurrently open operations are bits of a word. Reads are linearized as soon as they
 * fit, and other operations only when the next completion needs them. A write *covers* all open writes: they
 * may have happened just before it. Configurations that used fewer unanswered operations go first.
 *
 * Differs from the sources: it gives up when it is stuck for long, because the general search can do more. It
 * also tries only the useful operations among those that may come next (register-moves.ts).
 *
 * That loses no linearization. Among all continuations of a configuration, take one in which the fewest
 * operations take effect before the next completion.
 *
 * 1. Its last operation is the one that completes, or supplies the value that the completing read needs. If
 *    it only covers a completing write, that write can take its place.
 * 2. The operation before an answered cas supplies the value that the cas waits for.
 * 3. Otherwise the first operation supplies a value that a read waits for, directly or through a chain of
 *    unanswered cas operations. Any write within the chain would make the earlier operations superfluous.
 *
 * So following the sources of the awaited values leads to the first operation. That path passes through the
 * current value only if a pending write makes it worthwhile. If nothing is left to try, there is no
 * linearization.
 */
export const registerByCompletions: SpecialisedAlgorithm = {
  name: "register by completions",
  source: "Wing & Gong, JPDC 1993; Lowe, Concurrency & Computation 29, 2017 (just-in-time linearization)",
  decide: decideByCompletions,
};

function decideByCompletions(
  operations: readonly TimedOperation[],
  initial: Json,
  deadline?: number,
): SpecialisedDecision | undefined {
  const layout = layOutRegister(operations, initial);
  if (layout === undefined) return undefined;
  const result = new RegisterSearch(layout).run(deadline);
  if (result === undefined) return undefined;
  if (result.outcome === "violated") return { verdict: "violated", unexplained: result.unexplained };
  return { verdict: "holds", order: arrangeRegister(layout, result.moves) };
}
