import { expect, it } from "vitest";
import { explore } from "../index.ts";
import {
  disabled,
  each,
  opaque,
  refinement,
  servers,
  table,
  vocabulary,
  type Model,
  type PerServer,
} from "../../../model/index.ts";
import { twoPhaseCommit } from "../../../model/examples/index.ts";

interface Commit {
  rmState: PerServer<string>;
}

const RM = servers(3, { symmetric: true, prefix: "rm" });
const { action } = vocabulary<Commit>();

/** Transaction commit: nobody commits before everybody is prepared, and nobody aborts afterwards. */
function commit(start: string): Model<unknown> {
  const mayCommit = (states: readonly string[]): boolean =>
    states.every((state) => state === "prepared" || state === "committed");
  const decide = (to: string, allows: (states: readonly string[]) => boolean) =>
    action(to, each(RM), (now, next, rm) => {
      const isOpen = now.rmState[rm] === "working" || now.rmState[rm] === "prepared";
      if (!isOpen || !allows(Object.values(now.rmState))) return disabled;
      next.rmState[rm] = to;
    });
  return opaque<Commit>({
    name: "transaction-commit",
    parameters: {},
    identities: [RM],
    initial: [{ rmState: table(RM, () => start) }],
    actions: [
      decide("prepared", () => true),
      decide("committed", mayCommit),
      decide("aborted", (states) => !states.includes("committed")),
    ],
  });
}

async function evaluate(start: string, variant?: string): Promise<string | undefined> {
  const model = twoPhaseCommit.build({ managers: 3 }, variant) as Model<Commit>;
  const property = refinement<Commit>("ImplementsCommit", {
    initial: model.initial,
    abstract: commit(start),
    of: ({ rmState }) => ({ rmState }),
  });
  const { verdicts } = await explore(opaque({ ...model, invariants: [], stepProperties: [property] }));
  return verdicts.find(({ name }) => name === "ImplementsCommit")?.verdict;
}

it("holds if every step is one of the abstract model, or changes nothing there", async () => {
  expect(await evaluate("working")).toBe("holds");
});

it("is violated by a step or a beginning that the abstract model does not have", async () => {
  expect(await evaluate("working", "unprepared-commit")).toBe("violated");
  expect(await evaluate("prepared")).toBe("violated");
});

it("says which variable the mapping forgot", () => {
  const model = commit("working");
  const broken = (): unknown =>
    refinement("Implements", { initial: model.initial, abstract: model, of: () => ({}) });
  expect(broken).toThrow("the mapping to transaction-commit lacks its variable rmState");
});
