import { expect, test } from "vitest";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";
import { checkZookeeper } from "../check.ts";

const busy = "c1 create /a; wait 9000; c1 exists /a";
const next = "c1 create /q/n- x persistent-sequential";
const emptied = `c1 create /q; ${next}; unseen c2 delete /q/n-0000000000; unseen c2 delete /q`;
const fenced = "c1 create /a; c1 setData /a x; c1 multi check /a version=1, setData /a y";

test.each([
  ["session-lease", "unknown", `${busy}; wait 500; c1 expires; c1 hears-expired`],
  ["session-lease", "holds", `${busy}; wait 4000; c1 expires; c1 hears-expired`],
  ["session-lease", "holds", `${busy}; c1 closeSession -> lost; c1 hears-expired`],
  ["no-rollback", "unknown", `${emptied}; unseen c2 create /q; elect; ${next}`],
  ["no-rollback", "holds", `${emptied}; c2 create /q; elect; ${next}`],
  ["no-rollback", "holds", `${emptied}; unseen c2 create /q; ${next}`],
  ["no-rollback", "unknown", "c1 create /a; unseen c2 delete /a; elect; c1 create /b; c1 exists /a"],
  ["no-rollback", "holds", "c1 create /a; c2 delete /a; elect; c1 create /b; c1 exists /a"],
  ["writes-linearizable", "holds", fenced],
  ["writes-linearizable", "holds", `${fenced}, setData /a z`],
  ["writes-linearizable", "holds", `${fenced}, check /a version=2, delete /a, create /a, setData /a z`],
  ["writes-linearizable", "violated", `${fenced} -> results.1.stat.version=5`],
])("%s: %s after %s", (check, expected, script) => {
  const { events } = new ScriptedHistory(script.split("; "), undefined);
  const verdicts = checkZookeeper(events, { partial: { hasOneClock: true, reportsSuspicions: true } });
  expect(verdicts.find(({ name }) => name === check)?.verdict).toBe(expected);
});
