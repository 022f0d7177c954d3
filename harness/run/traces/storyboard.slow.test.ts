import { expect, test } from "vitest";
import { electionStoryboard, isAboutElection } from "../../../results/election/index.ts";
import { runCheck } from "../../workloads/checks.ts";
import { leaderElection } from "../../workloads/leader-election.ts";
import { modelHistory } from "./perform.ts";
import { counterexampleOf } from "./testing/index.ts";

/** The steps, and then the znodes at the end. */
async function toTerminalSummary(variant: string): Promise<string> {
  const events = await modelHistory((await counterexampleOf("leader-election", variant)).script);
  const verdicts = await Promise.all(leaderElection.checks!.map((check) => runCheck(check, events)));
  const finding = verdicts
    .flat()
    .flatMap(({ findings = [] }) => findings)
    .find(isAboutElection)!;
  const { frames } = electionStoryboard(events, finding);
  const znodes = frames.at(-1)!.picture[0]!.rows!.flatMap(({ items }) => items);
  return [
    ...frames.map(({ text }) => text),
    ...znodes.map(({ text, notes }) => `${text}: ${notes?.join("; ")}`),
  ].join("\n");
}

test("a history with two leaders shows the list that was not read again", async () => {
  expect(await toTerminalSummary("lead-when-notified")).toMatchInlineSnapshot(`
    "The state at 0.015 s
    c1 is asked to join.
    c1 creates c1.1-candidate-0.
    c1 reads the list: c1.1-candidate-0.
    c1 sees that c1.1-candidate-0 exists. c1 is now leading, with token 4294967305.
    c2 is asked to join.
    c2 creates c2.1-candidate-1.
    c3 is asked to join.
    c3 creates c3.1-candidate-2.
    c3 reads the list: c1.1-candidate-0, c2.1-candidate-1, c3.1-candidate-2.
    c3 sees that c2.1-candidate-1 exists, and watches it.
    c2 loses its session, and does not know it yet.
    c2 learns that its session has expired.
    c2 opens a session.
    c3 receives NodeDeleted for c2.1-candidate-1.
    c3 sees that c3.1-candidate-2 exists. c3 is now leading, with token 4294967308.
    c1.1-candidate-0: owner c1
    c3.1-candidate-2: owner c3"
  `);
});

test("a history without a leader shows the znode that blocks the queue", async () => {
  expect(await toTerminalSummary("no-protection")).toMatchInlineSnapshot(`
    "The state at 0.013 s
    c1 is asked to join.
    c1 sends create c1.1-candidate-, and gets no reply. c1 is disconnected.
    c2 is asked to join.
    c1 reconnects with the same session.
    c1 creates c1.1+-candidate-1.
    c1 reads the list: c1.1-candidate-0, c1.1+-candidate-1.
    c1 sees that c1.1-candidate-0 exists, and watches it.
    c2 creates c2.1-candidate-2.
    c2 reads the list: c1.1-candidate-0, c1.1+-candidate-1, c2.1-candidate-2.
    c2 sees that c1.1+-candidate-1 exists, and watches it.
    c1.1-candidate-0: owner c1; its create got no reply; watched by c1
    c1.1+-candidate-1: owner c1; watched by c2
    c2.1-candidate-2: owner c2"
  `);
});
