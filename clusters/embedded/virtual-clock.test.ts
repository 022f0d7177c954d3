import { expect, onTestFinished, test, vi } from "vitest";
import { VirtualClock } from "./virtual-clock.ts";

test("in real time, a clock that has fallen behind does not race to catch up", async () => {
  const realNow = performance.now.bind(performance);
  let busyMs = 0;
  const spy = vi.spyOn(performance, "now").mockImplementation(() => realNow() + busyMs);
  const clock = new VirtualClock();
  onTestFinished(() => {
    spy.mockRestore();
    clock.stopFollowing();
  });
  clock.followRealTime();
  // None of these is long enough to count as a stall.
  for (let event = 0; event < 40; event++) {
    await clock.sleep(1);
    busyMs += 250;
  }
  await clock.sleep(1);

  const startMs = realNow();
  await clock.sleep(300);
  expect(realNow() - startMs).toBeGreaterThan(50);
});
