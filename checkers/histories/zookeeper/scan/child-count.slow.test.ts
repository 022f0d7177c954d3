import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { Random } from "../../../../model/index.ts";
import { checkZookeeper } from "../check.ts";
import { ScriptedHistory } from "../testing/scripts/index.ts";
import { KnownTree } from "./known-tree.ts";

const names = ["a", "b", "c", "d"];
const steps = [
  ...names.flatMap((name, at) => [
    `c${(at % 3) + 1} create /p/${name} x ephemeral`,
    `c4 create /p/${name} x`,
    `c4 delete /p/${name}`,
    `c4 delete /p/${name} -> lost`,
    `c4 delete /p/${name} -> dropped`,
    `c4 create /p/${name} x -> lost`,
    `c4 exists /p/${name}`,
  ]),
  "unseen c5 opens",
  "unseen c5 opens",
];
const ends = ["unseen c# expires", "c# closeSession", "c# closeSession -> lost"];

function scriptOf(choices: readonly number[], seed: number): readonly string[] {
  const random = new Random(seed);
  const sessions = new Map([1, 2, 3].map((client) => [client, client]));
  return choices.flatMap((choice, at) => {
    const client = (at % 3) + 1;
    const step = steps[choice]?.replace(/^c([123])/, (_, number) => `c${sessions.get(Number(number))}`);
    if (step !== undefined) return [step, "c4 exists /p"];
    const end = random.pick(ends).replace("#", String(sessions.get(client)));
    sessions.set(client, 10 + at);
    return ["wait 5000", end, "c4 exists /p"];
  });
}

test("a count that visits only the children that are due equals one that visits all", async () => {
  const { countChildren } = KnownTree.prototype;
  let counted = 0;
  const spy = vi.spyOn(KnownTree.prototype, "countChildren").mockImplementation(function (
    this: KnownTree,
    node,
  ) {
    const count = countChildren.call(this, node);
    const paths = [count.present, count.uncertain].map((set) => [...set].map(({ path }) => path).sort());
    const all = [...(node.children?.values() ?? [])].map((child) => this.current(child));
    const having = (exists?: true) =>
      all
        .filter((child) => child.exists === exists)
        .map(({ path }) => path)
        .sort();
    expect(paths).toEqual([having(true), having(undefined)]);
    counted += all.length;
    return count;
  });
  onTestFinished(() => spy.mockRestore());
  const choices = fc.array(fc.nat(steps.length + 5), { maxLength: 30, size: "max" });
  await fc.assert(
    fc.property(choices, fc.nat(), (chosen, seed) => {
      const { events } = new ScriptedHistory(["c4 create /p x", ...scriptOf(chosen, seed)]);
      for (const options of [{}, { partial: { hasOneClock: true } }])
        expect(checkZookeeper(events, options).filter(({ verdict }) => verdict === "violated")).toEqual([]);
    }),
    { numRuns: 400 },
  );
  expect(counted).toBeGreaterThan(500);
});
