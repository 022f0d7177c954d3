import { expect, it } from "vitest";
import { raft, twoPhaseCommit } from "./index.ts";
import { explore } from "../../checkers/models/index.ts";

const rows = [
  {
    definition: twoPhaseCommit,
    parameters: { managers: 7 },
    symmetry: false,
    counts: [2_744_706, 296_448, 23],
  },
  { definition: twoPhaseCommit, parameters: { managers: 7 }, symmetry: true, counts: [8_410, 920, 23] },
  {
    definition: raft,
    parameters: { elections: 1, restarts: 0 },
    symmetry: false,
    counts: [93_145, 37_345, 35],
  },
] as const;

it.each(rows)("counts $definition.name as TLC does: $parameters, symmetry $symmetry", async (row) => {
  const { definition, parameters, symmetry, counts } = row;
  const result = await explore(definition, { parameters, symmetry });
  expect([result.generated, result.distinct, result.depth]).toEqual(counts);
  expect(result.verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
});
