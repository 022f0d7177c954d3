import { type DiskState, type Finding, plural } from "../../../model/index.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";
import { type RuleReport, describeFinding } from "../../verdicts/sentences/index.ts";
import { type Verdict, violatedWith } from "../../verdicts/verdict.ts";

/** Checks what the build has loaded from damaged and mixed copies of its files. It may refuse any of them. */
export function checkDiskStates(states: readonly DiskState[]): Verdict {
  const findings = states.flatMap((state): Finding[] => {
    const report = faultOfDiskState(state, states);
    if (report === undefined) return [];
    return [{ ...report, severity: "violation", blame: { all: [state.server] }, events: [] }];
  });
  const skipped = states.filter(({ loaded }) => loaded === undefined).length;
  const started = states.filter(({ loaded }) => typeof loaded === "number").length;
  const all = plural(states.length, "disk state");
  const noResult = `The build gave no result for ${skipped} of ${all}. See restores/output.txt.`;
  const doubt = skipped > 0 ? undecided(noResult) : undefined;
  const [first] = findings;
  return conclude({
    ...declared("disk-states"),
    failure:
      first === undefined ? doubt : violatedWith(`${describeFinding(first)} (${findings.length} of ${all})`),
    detail: `The build started on ${started} of ${all} with all that their logs hold, and refused the others.`,
    covered: started,
    findings,
    coverage: { examined: states.length - skipped, skipped },
  });
}

/** Undefined if the state is right, or has no result. `all` has the states with which it is compared. */
export function faultOfDiskState(state: DiskState, all: readonly DiskState[]): RuleReport | undefined {
  const { name, logged, loaded } = state;
  if (loaded === undefined) return undefined;
  const about = { server: state.server, state: name, copy: folderOfDiskState(state, all) };
  if (typeof loaded === "number" && logged > 0 && loaded < logged)
    return { kind: "start-loses-logged", details: { ...about, logged, loaded } };

  const unpurged = all.find((other) => other.name === state.unpurged);
  if (unpurged?.loaded !== undefined && !startAlike(state, unpurged)) {
    const refusal = typeof loaded === "string" ? loaded : undefined;
    return { kind: "purge-changes-start", details: { ...about, refusal } };
  }
  const withoutBroken = all.find((other) => other.name === state.withoutBroken);
  const bothStart = typeof loaded === "number" && typeof withoutBroken?.loaded === "number";
  return bothStart && !startAlike(state, withoutBroken)
    ? { kind: "start-uses-broken-snapshot", details: about }
    : undefined;
}

/** Where the files of a state that has failed are kept, below `restores`. */
export function folderOfDiskState(state: DiskState, all: readonly DiskState[]): string {
  return `disk-state-${all.indexOf(state) + 1}`;
}

/** A refusal's text names its folder, so all refusals are alike. */
function startAlike(one: DiskState, other: DiskState): boolean {
  if (typeof one.loaded === "string") return typeof other.loaded === "string";
  return (
    one.loaded === other.loaded &&
    one.tree?.znodes === other.tree?.znodes &&
    one.tree?.bytes === other.tree?.bytes
  );
}
