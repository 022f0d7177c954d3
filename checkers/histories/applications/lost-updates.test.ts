import { expect, test } from "vitest";
import { readEvents } from "../zookeeper/index.ts";
import { ScriptedHistory } from "../zookeeper/testing/scripts/scripted-history.ts";
import { assertWellFormed } from "../zookeeper/testing/scripts/test-rules.ts";
import { checkElection } from "./index.ts";

const locked = (client: number, ...steps: readonly string[]): string =>
  [`create /l x ephemeral`, ...steps, `delete /l`].map((step) => `c${client} ${step}`).join("; ");
const other = (data = "b"): string => locked(2, "getData /s", `setData /s ${data}`);

test.each([
  ["a read under the lock", "holds", `${other()}; ${locked(1, "getData /s", "setData /s a")}`],
  ["a read before the lock", "violated", `c1 getData /s; ${other()}; ${locked(1, "setData /s a")}`],
  ["the same in a multi", "violated", `c1 getData /s; ${other()}; ${locked(1, "multi setData /s a")}`],
  [
    "the same by a multiRead",
    "violated",
    `c1 multiRead getData /s; ${other()}; ${locked(1, "setData /s a")}`,
  ],
  ["an early read that nobody overtakes", "holds", `${other()}; c1 getData /s; ${locked(1, "setData /s a")}`],
  ["a second read", "holds", `c1 getData /s; ${other()}; ${locked(1, "getData /s", "setData /s a")}`],
  ["a write with a version", "holds", `c1 getData /s; ${other()}; ${locked(1, "setData /s a version=1")}`],
  ["a session that never reads", "holds", `${other()}; ${locked(1, "setData /s a")}`],
  ["a read of the Stat alone", "holds", `c1 exists /s; ${other()}; ${locked(1, "setData /s a")}`],
  [
    "a session that always writes its own name",
    "holds",
    `c1 getData /s; ${other()}; ${locked(1, "setData /s a")}; ${other("c")}; ${locked(1, "setData /s a")}`,
  ],
  ["a read with a watch", "unknown", `c1 getData /s watch; ${other()}; ${locked(1, "setData /s a")}`],
  [
    "a value that is kept between two turns",
    "unknown",
    `${locked(1, "getData /s", "setData /s a")}; ${other()}; ${locked(1, "setData /s c")}`,
  ],
  [
    "a session that has moved, and may have read elsewhere",
    "unknown",
    `c1 getData /s; ${other()}; c1 connects s3; ${locked(1, "setData /s a")}`,
  ],
])("guarded-writes: %s: %s", (_, expected, script) => {
  const { events } = new ScriptedHistory(`unseen c9 create /s; ${script}`.split("; "));
  const [, verdict] = checkElection(readEvents(events), { election: "/l", guards: ["/s"], clockErrorMs: 0 });
  assertWellFormed(verdict!);
  expect([verdict!.verdict, verdict!.findings!.map(({ kind }) => kind)]).toEqual([
    expected,
    expected === "holds" ? [] : ["lost-update"],
  ]);
});
