import { sumBy } from "../../../checkers/support/collections.ts";
import type { CopiedState } from "../../../clusters/index.ts";
import type { DiskState } from "../../../model/index.ts";
import { usualProperties } from "./damaged.ts";
import { type DataFiles, type FileKind, lastLogged, namesOf, stateBytesMax, withoutFiles } from "./files.ts";

/** The files that a file system, or a backup, may have from another moment than the rest. */
const groups: Readonly<Record<string, readonly FileKind[]>> = {
  snapshots: ["snapshot"],
  logs: ["log"],
  epochs: ["currentEpoch", "acceptedEpoch"],
};

const statesMax = 24;

/** Crash states that have one group of files from the same server's previous or next crash state. */
export function mixedStates(copies: readonly CopiedState[]): readonly CopiedState<DiskState>[] {
  const small = copies.filter(
    ({ files }) => sumBy(Object.values(files), ({ length }) => length) <= stateBytesMax,
  );
  const mixes = small.slice(1).flatMap((later, i) => {
    const earlier = small[i]!;
    if (earlier.state.server !== later.state.server) return [];
    const differing = Object.keys(groups).filter((group) => differ(earlier.files, later.files, group));
    // With fewer, every mix is one of the two crash states.
    if (differing.length < 2) return [];
    // With two, an exchange of the one gives the same mixes as an exchange of the other.
    return differing.slice(differing.length === 2 ? 1 : 0).flatMap((group) => [
      { base: earlier, other: later, group },
      { base: later, other: earlier, group },
    ]);
  });
  // The epochs seldom differ, and a start relies on their order with the other files.
  const rareFirst = mixes.toSorted((a, b) => Number(b.group === "epochs") - Number(a.group === "epochs"));
  return rareFirst.slice(0, statesMax).map(({ base, other, group }) => {
    const taken = namesIn(other.files, group).map((name) => [name, other.files[name]!]);
    const files = { ...withoutFiles(base.files, namesIn(base.files, group)), ...Object.fromEntries(taken) };
    const { server, timeMs } = base.state;
    const name = `the crash state ${server}-${timeMs} with the ${group} of ${server}-${other.state.timeMs}`;
    return { state: { server, name, logged: lastLogged(files) }, files, properties: usualProperties };
  });
}

function namesIn(files: DataFiles, group: string): readonly string[] {
  return groups[group]!.flatMap((kind) => namesOf(files, kind));
}

function differ(one: DataFiles, other: DataFiles, group: string): boolean {
  const names = [...namesIn(one, group), ...namesIn(other, group)];
  return names.some((name) => !(name in one && name in other && one[name]!.equals(other[name]!)));
}
