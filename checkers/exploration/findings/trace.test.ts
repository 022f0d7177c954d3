import { expect, it } from "vitest";
import { disabled, opaque, vocabulary, type Action, type Model } from "../../../model/index.ts";
import { explore } from "../explore.ts";
import { replay, traceOf, type TraceReplay } from "./trace.ts";

interface State {
  n: number;
}

const { action } = vocabulary<State>();

const Count = action("Count", [[]], (now, next) => {
  if (now.n === 2) return disabled;
  next.n = now.n + 1;
});
const Reset = action("Reset", [[]], (_, next) => {
  next.n = 0;
});

function counterWith(...actions: Action<State>[]): Model<unknown> {
  return opaque<State>({ name: "counter", parameters: {}, identities: [], initial: [{ n: 0 }], actions });
}

it("reports a deadlock again only if the last state still has no step", async () => {
  const deadlocking = counterWith(Count);
  const { counterexample } = await explore(deadlocking, { deadlock: true });
  const trace = traceOf(deadlocking, null, counterexample!);
  const replayOn = (model: Model<unknown>): TraceReplay =>
    replay({ kind: "model", name: "counter", summary: "", parameters: {}, build: () => model }, trace);

  expect(replayOn(deadlocking).outcome).toBe("broken");
  expect(replayOn(counterWith(Count, Reset)).outcome).toBe("holds");
});
