import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Grant } from "./client.ts";
import { Possession } from "./possession.ts";

const sessionMs = 600;

interface Scene {
  readonly possession: Possession;
  /** What the client said, such as "true" and "false". */
  readonly told: boolean[];
  /** How often it was given back. */
  readonly returned: () => number;
}

function scene(keep: Grant["keep"], take: (grant: Grant) => Promise<Grant | undefined>): Scene {
  const told: boolean[] = [];
  let returned = 0;
  const grant: Grant = {
    keep,
    giveBack: async () => {
      returned++;
    },
  };
  const possession = new Possession({
    take: () => take(grant),
    sessionMs,
    reacquires: false,
    onChange: (has) => void told.push(has),
  });
  return { possession, told, returned: () => returned };
}

test("lasts while it is extended, and counts as lost when nobody extends it", async () => {
  let isReachable = true;
  let asked = 0;
  const keep = (): Promise<boolean> => {
    asked++;
    return isReachable ? Promise.resolve(true) : new Promise(() => {});
  };
  const { possession, told } = scene(keep, async (grant) => grant);
  await possession.get();
  // Four requests take as long as one grant lasts.
  await expect.poll(() => asked).toBeGreaterThan(5);
  expect(told).toEqual([true]);
  isReachable = false;
  const before = asked;
  await expect.poll(() => told).toEqual([true, false]);
  // The first unanswered request uses up the grant. Timers that fire early can allow a few more.
  expect(asked - before).toBeLessThanOrEqual(3);
});

test("is lost at once when the system says so", async () => {
  const { possession, told } = scene(
    async () => false,
    async (grant) => grant,
  );
  await possession.get();
  await nextTurn();
  expect(told).toEqual([true, false]);
});

test("a client that leaves while a request is in flight holds nothing afterwards", async () => {
  const { possession, told, returned } = scene(
    async () => true,
    async (grant) => {
      await nextTurn();
      return grant;
    },
  );
  void possession.get();
  await possession.giveBack();
  expect(returned()).toBe(1);
  expect(told).toEqual([]);
});
