import { expect, test } from "vitest";
import { Random } from "../../../../model/index.ts";
import { sized } from "../../../../model/testing/index.ts";
import { checkZookeeper } from "../check.ts";
import { type ScriptMove, legalSteps } from "../testing/scripts/random-scripts.ts";
import { ScriptedHistory } from "../testing/scripts/scripted-history.ts";

const release = "3.9.6";

function move(client: string, action: string, fate = ""): ScriptMove {
  return { client, action, fate, isUnseen: false };
}

/** Two clients write /a, and mostly get no response. A third one reads and watches it. */
function randomMove(random: Random, data: string): ScriptMove {
  if (random.chance(0.3)) return move("c3", random.pick(["addWatch /a", "getData /a", "exists /a watch"]));
  const writer = random.pick(["c1", "c2"]);
  // An acknowledged write elsewhere bounds the zxids of the session's unanswered writes.
  if (random.chance(0.15)) return move(writer, "setData / x");

  const version = random.chance(0.5) ? "" : ` version=${random.between(0, 2)}`;
  const otherWrites = [`delete /a${version}`, `create /a ${data}`, "create /a/b", "delete /a/b"];
  const write = random.chance(0.5) ? `setData /a ${data}${version}` : random.pick(otherWrites);
  return move(writer, write, random.pick(["", "", "lost", "lost", "lost", "dropped"]));
}

test("unanswered writes that depend on each other cause no false alarm", () => {
  for (let seed = 0; seed < sized(300, 5000); seed++) {
    const random = new Random(seed);
    const moves = Array.from({ length: 10 }, (_, index) => randomMove(random, `x${index}`));
    const steps = legalSteps([move("c3", "create /a"), ...moves], release).flat();
    const verdicts = checkZookeeper(new ScriptedHistory(steps, release).events);
    const violated = verdicts.filter(({ verdict }) => verdict === "violated").map(({ detail }) => detail);
    expect(violated, steps.join("\n")).toEqual([]);
  }
});
