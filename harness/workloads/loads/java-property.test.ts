import { expect, test } from "vitest";
import type { Cluster } from "../../../clusters/index.ts";
import { javaProperty } from "./java-property.ts";

test.each([
  ["zookeeper.limit", { limit: "5" }, ["-Dzookeeper.limit=6"], 5],
  ["zookeeper.limit", {}, ["-Dzookeeper.limit=6", "-Dzookeeper.limit=7", "-Dzookeeper.limits=8"], 7],
  ["jute.maxbuffer", { "jute.maxbuffer": 5 }, [], undefined],
  ["jute.maxbuffer", {}, ["-Djute.maxbuffer=0xffff"], 65_535],
])("%s with %j and %j is %s", (name, settings, jvmFlags, value) => {
  expect(javaProperty({ build: { settings, jvmFlags } } as unknown as Cluster, name)).toBe(value);
});
