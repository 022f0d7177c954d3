import type { ProgramWorkload } from "../workloads/program-checks.ts";
import type { SubjectClient } from "./client.ts";
import type { AnswerShape } from "./lines.ts";
import type { SubjectTask } from "./task.ts";
import { configuration, doubleBarrier, membership } from "./groups.ts";
import { compareAndSet, register } from "./registers.ts";

/** The longest pause between two turns, and how long a client usually holds an exclusive resource, in ms. */
const restMs = 100;
const holdMs = 200;
/** Some clients hold it longer than a disconnected session lasts, so that another client may get it in the meantime. */
const longHolds = 0.4;
const longHoldTimeouts = 6;
/** The share of candidates that do not wait for their turn. Some give up only when others are waiting behind them. */
const impatience = 0.7;

/** Acquires an exclusive resource, holds it for a while, and releases it. */
function oneAtATime(take: "acquire" | "lead", give: "release" | "leave"): SubjectTask {
  const giveBack = async (client: SubjectClient): Promise<void> => {
    client.giveUp();
    await client.perform(give);
  };
  return {
    async turn(client, { random, world }) {
      await world.sleep(random.between(0, restMs));
      const longMs = longHoldTimeouts * world.options.sessionTimeoutMs;
      const someMs = (): number => random.between(1, random.chance(longHolds) ? longMs : holdMs);
      const forMs = client.keepMs === 0 ? someMs() : client.keepMs;
      const isImpatient = take === "lead" && client.keepMs === 0 && random.chance(impatience);
      const taken = isImpatient ? client.leadWithin(someMs()) : client.perform(take);
      if ((await taken) === undefined) return;
      // A client that has lost it may get it back.
      await client.pause(forMs);
      if (!world.stopping) await giveBack(client);
    },
    async settle(client) {
      await client.finish();
      // This includes a client that reports a lost connection, because its session may still own the lock.
      if (client.hasAcquired) await giveBack(client);
      // A candidate that has lost the lead still takes part, and eventually leads again.
      if ((await client.perform(take)) !== undefined) await giveBack(client);
    },
  };
}

/** The most elements that a client removes in its final phase, so that the run ends even if the queue is broken. */
const remainsMax = 10_000;

const element: AnswerShape = {
  expected: 'an element, such as {"value": "1.7"}, or null if the queue is empty',
  accepts: (value) => value === null || typeof value === "string",
};

const queue: SubjectTask = {
  async turn(client, { random, world }) {
    await world.sleep(random.between(0, restMs));
    if (random.chance(0.5)) await client.perform("enqueue", client.uniqueName());
    else await client.perform("dequeue", null, element);
  },
  async settle(client) {
    await client.finish();
    await client.perform("enqueue", client.uniqueName());
    for (let count = 0; count < remainsMax; count++) {
      const taken = await client.perform("dequeue", null, element);
      if (taken === undefined || taken.value === null) return;
    }
  },
};

export const tasks: { readonly [workload in ProgramWorkload]: SubjectTask } = {
  register,
  "compare-and-set": compareAndSet,
  "leader-election": oneAtATime("lead", "leave"),
  lock: oneAtATime("acquire", "release"),
  queue,
  "double-barrier": doubleBarrier,
  membership,
  configuration,
};
