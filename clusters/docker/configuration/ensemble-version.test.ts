import { expect, test } from "vitest";
import { ensembleVersion } from "./ensemble-version.ts";

test("an ensemble's version names every release that its servers ran, and in which order", () => {
  const old = ["3.8.6"];
  const upgraded = ["3.8.6", "3.9.5"];
  const versions = [
    [[old, old, old], "zookeeper 3.8.6"],
    [[old, ["3.9.5"], old], "zookeeper 3.8.6 and 3.9.5 (mixed)"],
    [[upgraded, upgraded, upgraded], "zookeeper 3.8.6, upgraded to 3.9.5"],
    [[[...upgraded, ...old], upgraded, upgraded], "zookeeper 3.8.6, upgraded to 3.9.5, and back"],
    [[upgraded, old, old], "zookeeper 3.8.6, partly upgraded to 3.9.5"],
    [[upgraded, ["3.9.5"], upgraded], "zookeeper 3.8.6 and 3.9.5 (mixed), upgraded to 3.9.5"],
  ] as const;
  for (const [lives, version] of versions) expect(ensembleVersion(lives)).toBe(version);
});
