import { expect, test } from "vitest";
import { explore } from "../../checkers/models/index.ts";
import { models } from "../registry.ts";
import { addVariant } from "../specification/index.ts";
import { rest, send } from "./decisions.ts";

/** A client that does nothing on this event in this phase. */
const ignoring = (phase: string, type: string) => ({
  decide: (state: { phase: string }, event: { type: string }) =>
    state.phase === phase && event.type === type ? rest(state) : undefined,
});

/** A reader that neither reads nor takes a command once its session has expired. */
const ending = {
  commands: (state) => (state.hasEnded ? [] : undefined),
  decide: (_, event) => (event.type === "expired" ? rest({ phase: "unread", hasEnded: true }) : undefined),
};

test.each([
  ["membership", { consumer: ending }, "NobodyHangs"],
  ["configuration", { reader: ending }, "NobodyHangs"],
  ["lock", ignoring("releasing", "response"), "NobodyHangs"],
  ["leader-election", ignoring("leaving", "response"), "NobodyHangs"],
  ["queue", ignoring("listing", "disconnected"), "NobodyHangs"],
  ["unique-ids", ignoring("taking", "disconnected"), "NobodyHangs"],
  ["membership", { member: ignoring("leaving", "disconnected") }, "NobodyHangs"],
  ["configuration", { writer: ignoring("writing", "disconnected") }, "NobodyHangs"],
  ["membership", { member: ignoring("member", "command") }, "NoCommandIgnored"],
  ["queue", ignoring("idle", "command"), "NoCommandIgnored"],
  ["configuration", { reader: ignoring("unread", "command") }, "NoCommandIgnored"],
  ["unique-ids", ignoring("idle", "command"), "NoCommandIgnored"],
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

/** A client that sends its request again as long as that fails. */
const retrying = (phase: string) => ({
  decide: (state, event) =>
    state.phase === phase && event.type === "response" && event.response.error !== null
      ? send(state, event.request)
      : undefined,
});
const looksAgain = (state, event) =>
  state.phase === "looking" && event.type === "response" ? send(state, event.request) : undefined;
const waitsForNothing = {
  ...ending,
  decide: (state, { type }) =>
    type === "expired" || state.hasEnded
      ? send({ phase: "unread", hasEnded: true }, { op: "exists", path: "/never", watch: false, sync: false })
      : undefined,
};
const nextId = (step: number) => (state, event) =>
  state.phase === "given" && event.type === "command" ? rest({ ...state, id: state.id + step }) : undefined;

test.each([
  ["lock", retrying("releasing"), "EveryCallReturns"],
  ["membership", { member: retrying("joining") }, "EveryCallReturns"],
  ["membership", { member: retrying("leaving") }, "EveryCallReturns"],
  ["configuration", { reader: { decide: looksAgain } }, "EveryCallReturns"],
  ["membership", { consumer: waitsForNothing }, "EveryCallReturns"],
  ["unique-ids", { decide: nextId(1) }, "Unique"],
  ["unique-ids", { decide: nextId(0) }, "Unique"],
])(
  "%s, with a client that never asks in the right way (%#), breaks a property",
  async (name, changes, property) => {
    const original = models.find((each) => each.name === name)!;
    const definition = addVariant(original, "mine", { summary: "is wrong", ...changes });
    const { counterexample } = await explore(definition, {
      variant: "mine",
      parameters: { clients: 2 },
      recoverability: true,
    });
    expect(counterexample?.property).toBe(property);
  },
);

test("a queue's variant must keep the tag in the name", async () => {
  const put = { op: "create", path: "/queue/qn-", ephemeral: false, sequential: true };
  const decide = (_, { command, tag }) =>
    command === "put" ? send({ phase: "putting" }, { ...put, data: tag }) : undefined;
  const definition = addVariant(
    models.find(({ name }) => name === "queue")!,
    "mine",
    { summary: "x", decide },
  );
  await expect(explore(definition, { variant: "mine" })).rejects.toThrow("must keep event.tag");
});
