import { expect, test } from "vitest";
import { z } from "zod";
import { outputs } from "./testing/index.ts";
import { zookeeperHistoryLine } from "./testing/zookeeper-history.ts";

for (const [command, schema] of Object.entries(outputs)) {
  test(`the JSON Schema of '${command} --json' is up to date`, async () => {
    const generated = JSON.stringify(z.toJSONSchema(schema, { io: "output" }), null, 2) + "\n";
    await expect(generated, "run: npx vitest run schemas -u").toMatchFileSnapshot(`${command}.schema.json`);
  });
}

test("the JSON Schema of a ZooKeeper history is up to date", async () => {
  const generated = JSON.stringify(z.toJSONSchema(zookeeperHistoryLine, { io: "input" }), null, 2) + "\n";
  await expect(generated, "run: npx vitest run schemas -u").toMatchFileSnapshot(
    "zookeeper-history.schema.json",
  );
});

test("a verdict that is none of the three is refused", () => {
  const output = { verdict: "passed", checks: [] };
  expect(outputs["check"]?.safeParse(output).success).toBe(false);
});
