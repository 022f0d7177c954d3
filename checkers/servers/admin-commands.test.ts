import { expect, test } from "vitest";
import { HistoryBuilder, faultEventDraft, serverFactDraft } from "../../model/index.ts";
import { checkAdminCommands } from "./admin-commands.ts";

const second = 1e9;

/** The disk of s1 is full from 1 s to 2 s. One command succeeds, and then one fails. */
function verdictAfter(server: string, command: string, failure: string, atSeconds: number): string {
  const fault = { id: 1, family: "disk-full" };
  const { events } = new HistoryBuilder()
    .add(serverFactDraft({ f: "admin-command", server, command: "ruok" }))
    .at(second)
    .add(faultEventDraft({ ...fault, action: "apply", fault: { kind: "disk-full", servers: ["s1"] } }))
    .at(2 * second)
    .add(faultEventDraft({ ...fault, action: "undone" }))
    .at(atSeconds * second)
    .add(serverFactDraft({ f: "admin-command", server, command, failure }));
  return checkAdminCommands(events)[0]!.verdict;
}

test.each([
  ["s1", "snapshot", "status 500", 3, "holds"],
  ["s1", "snapshot", "status 500", 38, "violated"],
  ["s2", "snapshot", "status 500", 3, "violated"],
  ["s1", "snapshot", "status 200 without a login", 3, "violated"],
  ["s1", "monitor", "status 500", 3, "violated"],
])("after a full disk of s1, %s fails at %s with %s at %d s: %s", (server, command, failure, at, verdict) => {
  expect(verdictAfter(server, command, failure, at)).toBe(verdict);
});

test("a run without the admin server has no verdict", () => {
  expect(checkAdminCommands([])).toEqual([]);
});
