import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { Grant } from "./client.ts";
import { Possession } from "./possession.ts";

const sessionMs = 200;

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
  const grant: Grant = { keep, giveBack: async () => void returned++ };
  const possession = new Possession({
    take: () => take(grant),
    sessionMs,
    again: false,
    onChange: (has) => void told.push(has),
  });
  return { possession, told, returned: () => returned };
}

test("lasts while it is extended, and counts as lost when nobody extends it", async () => {
  let isReachable = true;
  const keep = (): Promise<boolean> => (isReachable ? Promise.resolve(true) : new Promise(() => {}));
  const { possession, told } = scene(keep, async (grant) => grant);
  await possession.get();
  await sleep(2 * sessionMs);
  expect(told).toEqual([true]);
  isReachable = false;
  await sleep(1.5 * sessionMs);
  expect(told).toEqual([true, false]);
});

test("is lost at once when the system says so", async () => {
  const { possession, told } = scene(
    async () => false,
    async (grant) => grant,
  );
  await possession.get();
  await sleep(sessionMs / 2);
  expect(told).toEqual([true, false]);
});

test("a client that leaves while a request is in flight holds nothing afterwards", async () => {
  const { possession, told, returned } = scene(
    async () => true,
    async (grant) => {
      await sleep(sessionMs / 4);
      return grant;
    },
  );
  void possession.get();
  await possession.giveBack();
  expect(returned()).toBe(1);
  expect(told).toEqual([]);
});
