import { isDeepStrictEqual } from "node:util";
import { type EpisodeFailure, someKnownDefect } from "../../../checkers/index.ts";
import { type Played, firstDifference, play, transcriptOf } from "../../../clusters/peers/index.ts";
import { type ServerDefect, defaultRelease, hasDefect, serverDefects } from "../../../model/index.ts";
import { signatureOf } from "../../../model/peers/index.ts";
import { type Control, type Servers, rulesOf } from "./servers.ts";

/*
 * Whose bug a deviation is. The episode is played again: on the same server, on its baseline, and there with one
 * patch at a time. For a defect that a later release has fixed, the newest release takes the place of a patch.
 */

type Explanation = Pick<EpisodeFailure, "causes" | "baseline" | "isUnrepeated">;

/** What may remove a deviation. */
interface Remedy {
  /** The text of a patch, or the newest release. */
  readonly key: string;
  readonly defects: readonly ServerDefect[];
  readonly play: () => Promise<Played>;
}

/** A race between the server's threads may need several. */
const triesMax = 4;

/** Both have deviated in the same step. A race may give that another kind. */
function failsAlike(failed: Played, other: Played): boolean {
  return other.deviation !== undefined && other.steps.length === failed.steps.length;
}

/** The number of the first try that fails alike; 0 if none does. */
async function firstFailure(
  failed: Played,
  repeat: () => Promise<Played>,
  tries: number = triesMax,
): Promise<number> {
  for (let number = 1; number <= tries; number++) if (failsAlike(failed, await repeat())) return number;
  return 0;
}

export class Experiments {
  readonly #servers: Servers;
  /** The ids that the user says the build has fixed. */
  readonly #fixed: readonly string[];
  /** By way of deviating and by remedy: how often it has helped. Those are tried first. */
  readonly #successes = new Map<string, Map<string, number>>();

  constructor(servers: Servers, fixed: readonly string[]) {
    this.#servers = servers;
    this.#fixed = fixed;
  }

  async explain(failed: Played): Promise<Explanation> {
    const servers = this.#servers;
    const baseline = await servers.baseline();
    const { release } = baseline.build;
    const loaded = rulesOf(servers.build.patches);
    const onBaseline = (): Promise<Played> => baseline.play(failed.episode, loaded);
    const tries = await firstFailure(failed, onBaseline);
    if (tries > 0) {
      const causes = await this.#causesOf(failed, baseline, loaded, tries > 1);
      return {
        ...(servers.isOwn && { baseline: { release, fails: true } }),
        ...(causes.length > 0 && { causes }),
      };
    }

    const tested = await servers.tested();
    if (servers.isOwn && (await firstFailure(failed, () => play(tested, failed.episode), 2)) > 0)
      return { baseline: { release, fails: false } };
    // No experiment can tell. A stock release still must not fail for the race of a defect that it has.
    const causes = servers.isOwn
      ? []
      : this.#namesOf(
          failed,
          fixedSince(release).filter((defect) => shows(defect, failed)),
        );
    return { isUnrepeated: true, ...(causes.length > 0 && { causes }) };
  }

  async #causesOf(
    failed: Played,
    baseline: Control,
    loaded: readonly string[],
    isRace: boolean,
  ): Promise<readonly string[]> {
    const { episode } = failed;
    const { patches, release } = baseline.build;
    const onNewest = (rules: (newest: Control) => readonly string[]) => async (): Promise<Played> => {
      const newest = await this.#servers.newest();
      return newest.play(episode, rules(newest));
    };
    const remedyOf = (rules: readonly string[]): Remedy => ({
      key: rules.join(),
      defects: patches.filter((patch) => rules.includes(patch.rules)).map(({ defect }) => defect!),
      play: () => baseline.play(episode, [...loaded, ...rules]),
    });
    const unloaded = rulesOf(patches).filter((rules) => !loaded.includes(rules));
    const fixes = fixedSince(release).filter((defect) => shows(defect, failed));
    // This helps against every known defect and names none, so it always comes last.
    const withAll = {
      key: someKnownDefect,
      defects: [],
      play: onNewest((newest) => rulesOf(newest.build.patches)),
    };
    // Another release differs in much more than a patch does, so it comes after the patches that are as likely.
    const remedies = [
      ...unloaded.map((rules) => remedyOf([rules])),
      { key: defaultRelease, defects: fixes, play: onNewest(() => loaded) },
    ];
    const way = signatureOf(failed.deviation!);
    const successes = this.#successes.getOrInsert(way, new Map());
    const rank = ({ key, defects }: Remedy): number =>
      (successes.get(key) ?? 0) + Number(defects.some((defect) => shows(defect, failed))) / 2;
    const likely = remedies.filter((remedy) => rank(remedy) > 0).toSorted((a, b) => rank(b) - rank(a));
    const causesIf = async (remedy: Remedy): Promise<readonly string[] | undefined> => {
      // One pass may be the luck of a race, so it counts only for a remedy that has helped here before.
      if (!(await removes(remedy, failed, isRace || !successes.has(remedy.key) ? triesMax : 1)))
        return undefined;
      successes.set(remedy.key, (successes.get(remedy.key) ?? 0) + 1);
      return remedy === withAll ? [someKnownDefect] : this.#namesOf(failed, remedy.defects);
    };
    for (const remedy of successes.has(withAll.key) ? [...likely, withAll] : likely) {
      const causes = await causesIf(remedy);
      if (causes !== undefined) return causes;
    }
    const needed = await bisect(
      unloaded,
      async (rules) => (await remedyOf(rules).play()).deviation === undefined,
    );
    // Two defects can show in one step. The patch may then help only beside an earlier one.
    const last = remedyOf(needed.slice(-1));
    const causes =
      needed.length === 0
        ? undefined
        : ((await causesIf(last)) ?? (await causesIf({ ...remedyOf(needed), defects: last.defects })));
    if (causes !== undefined || (unloaded.length === 0 && release === defaultRelease)) return causes ?? [];
    if (this.#fixed.length > 0) return [];
    return (await causesIf(withAll)) ?? [];
  }

  /** Those that are known to show in this way, if any are. */
  #namesOf(failed: Played, defects: readonly ServerDefect[]): readonly string[] {
    const showing = defects.filter((defect) => shows(defect, failed));
    return (showing.length > 0 ? showing : defects)
      .map(({ id }) => id)
      .filter((id) => !this.#fixed.includes(id));
  }

  /** The first line in which the baseline differs in an episode that has passed, if both repeat themselves. */
  async difference(
    played: Played,
  ): Promise<(Omit<EpisodeFailure, "count"> & { readonly signature: string }) | undefined> {
    const baseline = await this.#servers.baseline();
    const { episode } = played;
    const onBaseline = async () =>
      transcriptOf(await baseline.play(episode, rulesOf(this.#servers.build.patches)));
    const [own, stock] = [transcriptOf(played), await onBaseline()];
    const found = firstDifference(own, stock);
    if (found === undefined) return undefined;
    const tested = await this.#servers.tested();
    for (let tries = 1; tries < triesMax; tries++) {
      const [again, stockAgain] = await Promise.all([play(tested, episode), onBaseline()]);
      if (!isDeepStrictEqual([transcriptOf(again), stockAgain], [own, stock])) return undefined;
    }
    const { step, deviation } = found;
    const upToStep = { ...episode, moves: episode.moves.slice(0, step) };
    return {
      signature: signatureOf(deviation),
      kind: deviation.kind,
      saw: deviation.saw,
      allowed: deviation.allowed,
      episode: upToStep,
      baseline: { release: baseline.build.release, fails: false },
    };
  }
}

/** The shortest prefix that helps, if any does. A server that hangs costs seconds, too many to try each patch alone. */
async function bisect<T>(
  all: readonly T[],
  helps: (some: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  if (all.length === 0 || !(await helps(all))) return [];
  let [tooFew, enough] = [0, all.length];
  while (enough - tooFew > 1) {
    const count = (tooFew + enough) >> 1;
    if (await helps(all.slice(0, count))) enough = count;
    else tooFew = count;
  }
  return all.slice(0, enough);
}

function fixedSince(release: string): readonly ServerDefect[] {
  return serverDefects.filter((defect) => hasDefect(release, defect) && !hasDefect(defaultRelease, defect));
}

function shows({ deviations = [] }: ServerDefect, { deviation }: Played): boolean {
  return deviations.includes(deviation!.kind);
}

/**
 * A remedy can also make the episode take another course, which never comes to the deviation. That counts only
 * if its defect is known to show in this way.
 */
async function removes(remedy: Remedy, failed: Played, passes: number): Promise<boolean> {
  const before = (played: Played) => transcriptOf(played).slice(0, failed.steps.length - 1);
  const isExpected = remedy.key === someKnownDefect || remedy.defects.some((defect) => shows(defect, failed));
  for (let left = passes; left > 0; left--) {
    const played = await remedy.play();
    if (played.deviation !== undefined || played.unsupported !== undefined) return false;
    if (!isExpected && !isDeepStrictEqual(before(played), before(failed))) return false;
  }
  return true;
}
