import { setTimeout as sleep } from "node:timers/promises";
import type { Clock } from "./cluster.ts";

/** The real time elapsed since this call. */
export function realClock(): Clock {
  const zero = process.hrtime.bigint();
  return {
    now: () => Number(process.hrtime.bigint() - zero),
    sleep: async (ms) => {
      await sleep(ms);
    },
  };
}
