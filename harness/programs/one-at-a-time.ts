import { type ProgramTask, turnRestMs } from "./task.ts";

/** How long a client usually holds an exclusive resource, in ms. */
const holdMs = 200;
/**
 * The share of holds that may outlast a disconnected session, so that another client gets the resource
 * meanwhile.
 */
const longHoldShare = 0.4;
const longHoldTimeouts = 6;
/**
 * The share of candidates that do not wait for their turn. Some give up only when others are waiting behind
 * them.
 */
const impatientShare = 0.7;

/**
 * Each period begins slowly and ends fast; both numbers are session timeouts. Some defects need a long hold,
 * and others a fault in the middle of a request.
 */
const phases = { slow: 7, period: 11 };

/** Acquires an exclusive resource, holds it for a while, and releases it. */
export function oneAtATime(take: "acquire" | "lead", give: "release" | "leave"): ProgramTask {
  return {
    turns: { take, give },
    async turn(client, { random, context }) {
      const elapsedTimeouts = context.now() / 1e6 / context.options.sessionTimeoutMs;
      const isFast = elapsedTimeouts % phases.period >= phases.slow;
      if (!isFast) await context.sleep(random.between(0, turnRestMs));
      const longMs = longHoldTimeouts * context.options.sessionTimeoutMs;
      const drawHoldMs = (): number =>
        isFast ? 1 : random.between(1, random.chance(longHoldShare) ? longMs : holdMs);
      const forMs = client.keepMs === 0 ? drawHoldMs() : client.keepMs;
      const isImpatient = take === "lead" && !isFast && client.keepMs === 0 && random.chance(impatientShare);
      const untilNs = isImpatient ? context.now() + drawHoldMs() * 1e6 : Infinity;
      const taken = isImpatient ? client.leadUnless(() => context.now() >= untilNs) : client.perform(take);
      if ((await taken) === undefined) return;
      // The pause continues if the client loses the resource, because the client may get it back.
      await client.pause(forMs);
      if (!context.stopping) await client.giveUp(give);
    },
    async settle(client, { context }) {
      await client.finish();
      // This includes a client that reports a lost connection, because its session may still own the lock.
      if (client.hasAcquired) await client.giveUp(give);
      // A candidate that has lost the lead still takes part, and eventually leads again.
      while (!context.stopping) {
        if ((await client.perform(take)) !== undefined) {
          await client.giveUp(give);
          return;
        }
        await client.pause(holdMs);
      }
    },
  };
}
