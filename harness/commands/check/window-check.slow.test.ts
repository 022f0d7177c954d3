import { expect, test } from "vitest";
import { clientCapture, historyOf, recorded } from "../../../clusters/capture/testing/index.ts";
import { sized } from "../../../model/testing/index.ts";
import { WindowCheck } from "./window-check.ts";

const windows = sized(
  [16, 61, 500],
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
