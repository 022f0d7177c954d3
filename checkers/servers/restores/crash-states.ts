import { type CrashState, type Finding, plural } from "../../../model/index.ts";
import { type RuleReport, describeFinding } from "../../verdicts/sentences/index.ts";
import { type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, undecided } from "../../verdicts/conclude.ts";

/**
 * Checks what the build has loaded from each crash state. `zeroMs` is the history's start on the servers'
 * clock.
 */
export function checkCrashStates(states: readonly CrashState[], zeroMs: number): Verdict {
  const findings = states.flatMap((state): Finding[] => {
    const report = faultOfCrashState(state);
    if (report === undefined) return [];
    const timeNs = Math.round((state.timeMs - zeroMs) * 1e6);
    return [{ ...report, severity: "violation", blame: { all: [state.server] }, timeNs, events: [] }];
  });
  const skipped = states.filter(({ loaded }) => loaded === undefined).length;
  const all = plural(states.length, "crash state");
  const noResult = `The build gave no result for ${skipped} of ${all}. See restores/output.txt.`;
  const doubt = skipped > 0 ? undecided(noResult) : undefined;
  const [first] = findings;
  const compared = states.filter(({ acknowledged }) => acknowledged > 0).length;
  return conclude({
    ...declared("crash-states"),
    failure:
      first === undefined ? doubt : violatedWith(`${describeFinding(first)} (${findings.length} of ${all})`),
    detail: `The build loaded ${all}. In ${compared} of them, the server had acknowledged a transaction, and kept it.`,
    covered: states.length,
    findings,
    coverage: { examined: states.length - skipped, skipped },
  });
}

/** Undefined if the state is right, or has no result. */
export function faultOfCrashState({
  server,
  timeMs,
  place,
  acknowledged,
  loaded,
}: CrashState): RuleReport | undefined {
  const crash = { server, place, copy: `${server}-${timeMs}` };
  if (typeof loaded === "string")
    return { kind: "crash-prevents-start", details: { ...crash, exception: loaded } };
  if (loaded === undefined || acknowledged === 0 || loaded >= acknowledged) return undefined;
  return { kind: "crash-loses-acknowledged", details: { ...crash, acknowledged, loaded } };
}
