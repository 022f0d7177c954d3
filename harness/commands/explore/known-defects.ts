import { withDefects } from "../../../checkers/models/index.ts";
import {
  type DefectExploration,
  InputError,
  type ModelDefinition,
  type Parameters,
  type ServerDefect,
  compareReleases,
  defaultRelease,
  hasDefect,
  impacts,
  serverDefectNamed,
  serverDefects,
  shortId,
} from "../../../model/index.ts";
import { hintOfNames } from "../../io/terminal/names.ts";
import { type Flags, hasKnownDefects } from "./flags.ts";
import type { ShownExploration } from "./histories.ts";

/*
 * The model `zookeeper` has the known defects of a release, and a fix for each. If the model can show a
 * defect, the defect's record has `explorations`: for some releases, the bounds in which a search finds it.
 *
 * The parameters `with` and `without` list fixes, not defects. So `--with 4925` removes the defect 4925, and
 * `--without 4925` puts it back. To show one defect, `chooseDefect` takes its bounds, and adds the fixes of
 * the other defects to `with`.
 */

/** The time for finding the defect behind a violation, unless the search took longer, or `--time` ends. */
const timeMinMs = 20_000;

/** Names the known defects behind a violation, if the model knows any and they are not named yet. */
export async function withKnownDefects(
  definition: ModelDefinition,
  explored: ShownExploration,
  deadline: number,
): Promise<ShownExploration> {
  const { counterexample, seconds } = explored.result;
  if (counterexample === null || counterexample.issues !== undefined) return explored;
  const explorationMs = 1000 * seconds;
  const timeMs = Math.max(timeMinMs, 2 * explorationMs);
  const { result } = await withDefects(definition, explored.result, {
    deadline: Math.min(deadline, performance.now() + timeMs),
  });
  return { ...explored, result };
}

/** What an exploration of the model `zookeeper` is about. */
export interface DefectChoice {
  readonly parameters: Parameters;
  /** The defects of the servers that the user has asked about, the worst first. */
  readonly present: readonly ServerDefect[];
  /**
   * The defect whose bounds are explored. The others are patched, because the search stops at the first
   * violation, and a defect with a shorter path would hide this one.
   */
  readonly chosen?: ServerDefect;
}

/**
 * The parameters that say which code runs: the release, the fixes that are added to it (`with`), and those
 * that are taken out (`without`). All others are bounds.
 */
const codeParameters: readonly string[] = ["release", "with", "without"];

/**
 * Decides what the model `zookeeper` explores: the defect of `--defect`; else the user's own bounds or
 * question; else the worst defect of the release. Undefined for other models. Throws InputError for a defect
 * that the model does not have.
 */
export function chooseDefect(
  definition: ModelDefinition,
  givenParameters: Parameters,
  flags: Pick<Flags, "defect" | "property" | "show" | "continue" | "simulate">,
): DefectChoice | undefined {
  if (!hasKnownDefects(definition)) return undefined;
  const asked = flags.defect === undefined ? undefined : findModelledDefect(flags.defect);
  const release = String(givenParameters["release"] ?? defaultReleaseFor(asked));

  const present = presentDefects(release, givenParameters);
  const hasGoal = hasOwnGoal(givenParameters, flags);
  const chosen = asked ?? (hasGoal ? undefined : defaultDefect(present, givenParameters));
  if (chosen === undefined) return { parameters: givenParameters, present };

  // Patch all defects except the chosen one, those that its exploration keeps `beside` it, and those that
  // the user has put back.
  const { bounds, beside = [] } = explorationOn(chosen, release);
  // If these servers lack the chosen defect, nothing is kept, and the search shows that its bounds are safe.
  const kept = present.includes(chosen) ? [chosen.id, ...beside] : [];
  const fixes = fixesExcept(kept, definition, release, givenParameters);
  // The user's bounds override the defect's. `fixes` already includes the user's own `with`.
  return { parameters: { ...bounds, ...givenParameters, release, with: fixes }, present, chosen };
}

/** The defects of the release with the user's `with` and `without`, the worst first. */
function presentDefects(release: string, givenParameters: Parameters): readonly ServerDefect[] {
  const isPresent = (defect: ServerDefect): boolean => {
    if (isListed(defect, givenParameters["without"])) return true;
    return hasDefect(release, defect) && !isListed(defect, givenParameters["with"]);
  };
  return serverDefects.filter(isPresent).toSorted((one, other) => compareDefects(one, other, release));
}

/** The worst defect that the model can show; undefined if there is none. */
function defaultDefect(
  present: readonly ServerDefect[],
  givenParameters: Parameters,
): ServerDefect | undefined {
  const candidates = present.filter(({ explorations }) => explorations !== undefined);
  // A user who takes out a fix wants to see its defect, even if the release has a worse one.
  return candidates.find((defect) => isListed(defect, givenParameters["without"])) ?? candidates[0];
}

/** A defect that the default release has fixed is explored on the release of its first exploration. */
function defaultReleaseFor(asked: ServerDefect | undefined): string {
  if (asked === undefined || hasDefect(defaultRelease, asked)) return defaultRelease;
  // `findModelledDefect` returns only defects that have explorations.
  return asked.explorations![0]!.release;
}

/** True if the user has given bounds, or a question to answer. */
function hasOwnGoal(
  givenParameters: Parameters,
  flags: Pick<Flags, "property" | "show" | "continue" | "simulate">,
): boolean {
  const hasBounds = Object.keys(givenParameters).some((name) => !codeParameters.includes(name));
  const questions = [flags.property, flags.show, flags.continue, flags.simulate];
  return hasBounds || questions.some((flag) => flag !== undefined);
}

/**
 * The value of `with`, such as "4712,4925", that leaves only the defects in `kept` and in the user's
 * `without`.
 */
function fixesExcept(
  kept: readonly string[],
  definition: ModelDefinition,
  release: string,
  givenParameters: Parameters,
): string {
  const code = {
    release,
    upgradeTo: "none",
    with: givenParameters["with"] ?? "",
    without: givenParameters["without"] ?? "",
  };
  // `defects` lists what this code still has. `hasKnownDefects` has checked that the function exists.
  const patched = definition.defects!(code)
    .map(({ issue }) => issue)
    .filter((id) => !kept.includes(id) && !isListed({ id }, givenParameters["without"]));
  const fixes = [String(code.with), ...patched.map(shortId)].filter((each) => each !== "");
  return fixes.join(",");
}

/** `list` is "4712,4925", or "all" for the defects that have explorations. */
function isListed(
  { id, explorations }: Pick<ServerDefect, "id" | "explorations">,
  list: Parameters[string] | undefined,
): boolean {
  const names = String(list ?? "").split(",");
  return names.includes(shortId(id)) || (names.includes("all") && explorations !== undefined);
}

function findModelledDefect(name: string): ServerDefect {
  const defect = serverDefectNamed(name);
  if (defect?.explorations !== undefined) return defect;
  const names = serverDefects.flatMap(({ id, explorations }) =>
    explorations === undefined ? [] : [shortId(id)],
  );
  if (defect === undefined)
    throw new InputError(`--defect: unknown defect '${name}'`, hintOfNames(shortId(name), names));
  throw new InputError(
    `--defect: the model has no bounds for ${defect.id}`,
    defect.reproductions === undefined
      ? "see docs/defects.md"
      : `real servers show it: zabcheck reproduce ${shortId(defect.id)}`,
  );
}

/** The defect's exploration for the newest release up to `release`; otherwise its first exploration. */
function explorationOn({ explorations = [] }: ServerDefect, release: string): DefectExploration {
  return (
    explorations.findLast((exploration) => compareReleases(exploration.release, release) <= 0) ??
    explorations[0]!
  );
}

/**
 * Orders defects by impact. Ties go to a defect that an upgrade fixes, then to one whose path ends in a lost
 * write, then to the one with the fewest states.
 */
function compareDefects(one: ServerDefect, other: ServerDefect, release: string): number {
  const a = rankOf(one, release);
  const b = rankOf(other, release);
  if (a.impact !== b.impact) return a.impact - b.impact;
  if (a.hasFix !== b.hasFix) return a.hasFix ? -1 : 1;
  if (a.losesWrite !== b.losesWrite) return a.losesWrite ? -1 : 1;
  return a.states - b.states;
}

function rankOf(defect: ServerDefect, release: string) {
  const exploration = defect.explorations === undefined ? undefined : explorationOn(defect, release);
  return {
    impact: impacts.indexOf(defect.impact),
    hasFix: defect.fixedIn.length > 0,
    losesWrite: exploration?.breaks === "AcknowledgedIsKept",
    states: exploration?.states ?? Number.MAX_SAFE_INTEGER,
  };
}
