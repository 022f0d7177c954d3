import { expect, test } from "vitest";
import { HistoryBuilder } from "../../model/index.ts";
import { clientSessionDraft, settlingDraft } from "../../model/recipes/index.ts";
import { electionStoryboard } from "./election-storyboard.ts";

test("a long storyboard keeps the fault, and the creation of a znode that is left", () => {
  const builder = new HistoryBuilder();
  const request = (f: string, path: string): void => {
    const event = { process: 0, f, value: { path, mode: "ephemeral" }, session: "0x1" };
    builder.add({ ...event, type: "invoke" });
    builder.add({ ...event, type: "ok" });
  };
  const poll = (): void => {
    for (let number = 0; number < 40; number++) request("sync", `/other/${number}`);
  };
  builder.add(clientSessionDraft(0, "session", "0x1"));
  builder.invoke("client-0", "acquire");
  poll();
  builder.add({ process: "program-0", type: "info", f: "cut", value: null });
  poll();
  request("create", "/lock/left");
  poll();
  builder.add(settlingDraft("settled"));

  const { events } = builder;
  const { frames } = electionStoryboard(events, {
    kind: "no-progress",
    severity: "violation",
    blame: { oneOf: [] },
    events: [1, events.length - 1],
    details: {},
  });
  expect(frames.length).toBeLessThan(50);
  expect(frames.find(({ isFault }) => isFault)?.text).toBe("c0 is partitioned from the servers.");
  expect(frames.map(({ text }) => text)).toContain("c0 creates left.");
});
