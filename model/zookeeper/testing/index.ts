import { expect, it } from "vitest";
import { defectsBehind, explore, type ExplorationResult } from "../../../checkers/models/index.ts";
import type { DefectExploration } from "../../defects/index.ts";
import type { Parameters } from "../../index.ts";
import { modelledDefects, parametersOfExploration } from "../code.ts";
import { zookeeperModel, patches } from "../index.ts";

type DefectRow = DefectExploration & { readonly id: string };

/** The explorations in the records of all defects. */
export const defectRows: readonly DefectRow[] = modelledDefects.flatMap(({ id, explorations = [] }) =>
  explorations.map((each) => ({ id, ...each })),
);

/** Tests that the model of an affected release finds each defect. */
export function testDefects(rows: readonly DefectRow[]): void {
  it.each(rows)("$id breaks $breaks in $release in $states states, and is named", async (row) => {
    const { id, breaks, states } = row;
    const parameters = parametersOfExploration(id, row);
    const { parameters: all, counterexample } = await explore(zookeeperModel, {
      parameters,
      symmetry: true,
    });
    expect([counterexample?.property, counterexample?.length]).toEqual([breaks, states]);
    const behind = await defectsBehind(zookeeperModel, all, counterexample!, { symmetry: true });
    expect(behind?.map(({ issue }) => issue)).toContain(id);
  });
}

/**
 * Tests that no defect happens within the same bounds in the first fixed release, or with a fix where none
 * has it.
 */
export function testPatches(rows: readonly DefectRow[]): void {
  it.each(rows)("$id of $release does not happen with its fix", async ({ release, fixed, bounds = {} }) => {
    const { ending, verdicts } = await patched(fixed ?? release, bounds);
    expect(ending).toBe("complete");
    expect(verdicts.filter(({ verdict }) => verdict !== "holds")).toEqual([]);
  });
}

const explored = new Map<string, Promise<ExplorationResult>>();

/**
 * Explores a release with all patches that it lacks. All releases of 3.5 and later are then the same, so one
 * stands for them.
 */
export function patched(release: string, bounds: Parameters): Promise<ExplorationResult> {
  const key = JSON.stringify([release.startsWith("3.4."), bounds]);
  const known = explored.get(key);
  if (known !== undefined) return known;
  const parameters = { ...bounds, release, with: patches(release, []) };
  // By default, recoverability is not checked beyond a million states.
  const result = explore(zookeeperModel, { parameters, symmetry: true, recoverability: true });
  explored.set(key, result);
  return result;
}
