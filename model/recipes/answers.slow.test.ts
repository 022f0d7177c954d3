import { expect, test } from "vitest";
import { explore } from "../../checkers/models/exploration/index.ts";
import { models } from "../registry.ts";
import { addVariant } from "../specification/index.ts";
import { rest } from "./decisions.ts";

/** A client that does nothing on this event in this phase. */
const ignoring = (phase: string, type: string) => ({
  decide: (state: { phase: string }, event: { type: string }) =>
    state.phase === phase && event.type === type ? rest(state) : undefined,
});

test.each([
  ["lock", ignoring("releasing", "response"), "NobodyHangs"],
  ["leader-election", ignoring("leaving", "response"), "NobodyHangs"],
  ["queue", ignoring("listing", "disconnected"), "NobodyHangs"],
  ["unique-ids", ignoring("taking", "disconnected"), "NobodyHangs"],
  ["membership", { member: ignoring("leaving", "disconnected") }, "NobodyHangs"],
  ["configuration", { writer: ignoring("writing", "disconnected") }, "NobodyHangs"],
  ["membership", { member: ignoring("member", "command") }, "NoCommandIgnored"],
  ["queue", ignoring("idle", "command"), "NoCommandIgnored"],
  ["configuration", { reader: ignoring("unread", "command") }, "NoCommandIgnored"],
  ["unique-ids", ignoring("given", "command"), "NoCommandIgnored"],
])("%s, with a client that does nothing (%#), breaks a property", async (name, changes, property) => {
  const original = models.find((each) => each.name === name)!;
  const definition = addVariant(original, "idle", { summary: "does nothing", ...changes });
  const { counterexample } = await explore(definition, { variant: "idle" });
  expect(counterexample?.property).toBe(property);
});

test("a queue whose consumers find nothing among two elements does not drain", async () => {
  const queue = models.find(({ name }) => name === "queue")!;
  const decide = (state: { phase: string }, event: { response?: { children?: readonly string[] } }) =>
    state.phase === "listing" && event.response?.children?.length === 2 ? rest({ phase: "idle" }) : undefined;
  const definition = addVariant(queue, "blind", { summary: "overlooks two elements", decide });
  const { counterexample } = await explore(definition, { variant: "blind", recoverability: true });
  expect(counterexample?.property).toBe("QueueDrains");
});
