// zabcheck explore leader-election --variant ./waiter-gives-up.ts
import { rest, type ElectionVariant } from "zabcheck/model/recipes";

export default {
  summary: "a candidate that loses its connection while it waits gives up, and leaves its znode",
  decide(state, event) {
    if (state.phase === "waiting" && event.type === "disconnected") return rest({ phase: "out" });
  },
} satisfies ElectionVariant;
