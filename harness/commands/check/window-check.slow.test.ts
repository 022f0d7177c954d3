import { expect, test } from "vitest";
import { clientCapture, historyOf, recorded } from "../../../clusters/capture/testing/index.ts";
import type { Event } from "../../../model/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { WindowCheck } from "./window-check.ts";

const windows = sized(
  [61],
  Array.from({ length: 24 }, (_, i) => 16 + 3 * i * i),
);

test.each(["kafka", "recipes", "c-client", "early-setwatches"])("%s holds in windows of any size", (name) => {
  const { events } = historyOf(
    (name === "kafka" || name === "recipes" ? recorded(name) : clientCapture(name)).bytes,
  );
  for (const window of windows) {
    const check = new WindowCheck({ hasOneClock: true, window });
    for (const event of events) check.add(event);
    const failed = check.end(name).checks.filter(({ verdict }) => verdict !== "holds");
    expect(failed.map(({ detail }) => `${window}: ${detail}`)).toEqual([]);
  }
});

test.each((["kafka", "recipes"] as const).filter((_, at) => sized(at === 0, true)))(
  "%s is compared with its log in windows of any size",
  (name) => {
    const { bytes, folder } = recorded(name);
    const { events } = historyOf(bytes);
    // All times move together, so only the log can tell.
    const corrupted = JSON.parse(JSON.stringify(events), (key, value: unknown) =>
      /^[cm]time$/.test(key) && value !== 0 ? Number(value) + 1 : value,
    ) as Event[];
    for (const window of sized([200], windows)) {
      const failuresOf = (history: readonly Event[], given: { logs?: string[] } = { logs: [folder] }) => {
        const check = new WindowCheck({ hasOneClock: true, window, ...given });
        for (const event of history) check.add(event);
        return check.end(name).checks.filter(({ verdict }) => verdict !== "holds");
      };
      expect(failuresOf(events).map(({ detail }) => `${window}: ${detail}`)).toEqual([]);
      expect(failuresOf(corrupted, {})).toEqual([]);
      expect(failuresOf(corrupted).map(({ verdict }) => verdict)).toContain("violated");
    }
  },
);
