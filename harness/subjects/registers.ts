import type { AnswerShape } from "./lines.ts";
import type { SubjectTask } from "./task.ts";

/** The longest pause between two operations, in ms. */
const restMs = 20;

const value: AnswerShape = {
  expected: 'what was written last, such as {"value": "1.7"}, or {"value": null} if nothing was',
  accepts: (given) => given !== undefined,
};

const isExchanged: AnswerShape = {
  expected: '{"value": true}, or {"value": false} if it had another value',
  accepts: (given) => typeof given === "boolean",
};

/** All clients read and write one register. Each value is written once, so that a read identifies its write. */
export const register: SubjectTask = {
  async turn(client, { random, world }) {
    await world.sleep(random.between(0, restMs));
    if (random.chance(0.5)) await client.perform("read", null, value);
    else await client.perform("write", client.uniqueName());
  },
  async settle(client) {
    await client.finish();
    await client.perform("read", null, value);
  },
};

/** All clients replace what they have read, unless somebody else was faster. */
export const compareAndSet: SubjectTask = {
  async turn(client, { random, world }) {
    await world.sleep(random.between(0, restMs));
    const read = await client.perform("read", null, value);
    if (read === undefined || world.stopping) return;
    await client.perform("cas", [read.value, client.uniqueName()], isExchanged);
  },
  settle: register.settle,
};
