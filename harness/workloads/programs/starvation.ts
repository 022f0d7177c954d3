import type { RunContext } from "../../clients/run-context.ts";

/** If a timer with this period is late by more than `lateMin`, the machine has starved its processes. */
const heartbeatMs = { period: 100, lateMin: 50 };

/**
 * Reports each time that our own timers were late. A copy may not have run then, and we may not have read what
 * it said. Returns the function that ends this.
 */
export function watchStarvation(context: RunContext, onLate: (lateMs: number) => void): () => void {
  let lastNs = context.now();
  const timer = setInterval(() => {
    const lateMs = Math.round((context.now() - lastNs) / 1e6 - heartbeatMs.period);
    if (lateMs > heartbeatMs.lateMin) onLate(lateMs);
    lastNs = context.now();
  }, heartbeatMs.period).unref();
  return () => clearInterval(timer);
}
