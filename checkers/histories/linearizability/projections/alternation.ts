import type { Alternation } from "../../../../model/index.ts";
import { insertByReturn, isAnswered, type TimedOperation } from "../operations.ts";
import { type Contradiction, timelineOf } from "./contradiction.ts";

/**
 * Finds the first response by which acquires and releases cannot alternate. Each call takes effect as late as it can.
 * If it needs one of the other kind first, it takes the one that returns soonest, because any order can be
 * rearranged that way.
 */
export function refuteAlternation<State>(
  operations: readonly TimedOperation[],
  alternation: Alternation<State>,
  initial: State,
): Contradiction | undefined {
  const actions = operations.map((operation) => alternation.actionOf(operation));
  const kind = (): { open: TimedOperation[]; unanswered: number; used: number } => ({
    open: [],
    unanswered: 0,
    used: 0,
  });
  const [acquires, releases] = [kind(), kind()];
  let due = alternation.isHeldIn(initial) ? releases : acquires;

  for (const entry of timelineOf(
    operations,
    [...actions.keys()].filter((at) => actions[at] !== undefined),
  )) {
    const at = entry < 0 ? ~entry : entry;
    const [own, other] = actions[at] === "acquire" ? [acquires, releases] : [releases, acquires];
    const operation = operations[at]!;
    if (entry >= 0 && isAnswered(operation)) insertByReturn(own.open, operation);
    else if (entry >= 0) own.unanswered++;
    else if (own.open.includes(operation)) {
      if (due === other && other.open.shift() === undefined && ++other.used > other.unanswered)
        return { involved: [at], count: { acquires: acquires.unanswered, releases: releases.unanswered } };
      own.open.splice(own.open.indexOf(operation), 1);
      due = other;
    }
  }
  return undefined;
}
