import { isDeepStrictEqual } from "node:util";
import type { EpisodeFailure } from "../../../checkers/index.ts";
import { type Played, firstDifference, transcriptOf } from "../../../clusters/peers/index.ts";
import { type ServerDefect, defaultRelease, hasDefect } from "../../../model/index.ts";
import { signatureOf } from "../../../model/peers/index.ts";
import { type Blame, type Failure, type Try, blameOf, compare, repeat } from "../experiment/index.ts";
import type { Explanation } from "./failures.ts";
import { type Control, type Servers, rulesOf } from "./servers.ts";
import { fixedSince, loggedAmong, shows } from "./suspects.ts";

/*
 * Whose bug a deviation is (../experiment). The episode is played again: on the baseline, on the same server, and on
 * the baseline with one patch at a time. For a defect that a later release has fixed, the newest release is the patch.
 * That has many fixes, so the server's log, or else the kind of deviation, must say which one has helped.
 */

/** What may remove a deviation. */
interface Remedy {
  /** The texts of its patches, after the newest release if it needs that. */
  readonly key: string;
  readonly defects: readonly ServerDefect[];
  /** True if the server has logged their error. */
  readonly isLogged?: boolean;
  readonly play: () => Promise<Played>;
}

/** A race between the server's threads may need several tries. */
const triesMax = 4;
const triesOnBuild = 2;

type ServersToAsk = Pick<
  Servers,
  "build" | "isOwn" | "baselineName" | "tested" | "play" | "baseline" | "newest"
>;

/** An episode that has ended with a deviation. */
class FailedEpisode implements Failure<Remedy> {
  readonly played: Played;
  /** The patches of the tested server. */
  readonly loaded: readonly string[];
  /** By remedy: how often it has removed this way of deviating. */
  readonly successes: Map<string, number>;
  readonly #servers: ServersToAsk;
  #isRace = false;

  constructor(played: Played, servers: ServersToAsk, successes: Map<string, number>) {
    this.played = played;
    this.loaded = rulesOf(servers.build.patches);
    this.successes = successes;
    this.#servers = servers;
  }

  /** One pass may be the luck of a race, so it counts only for a remedy that has helped here before. */
  cleanMin(on: "build" | "baseline" | Remedy): number {
    if (on === "build") return triesOnBuild;
    return on === "baseline" || this.#isRace || !this.successes.has(on.key) ? triesMax : 1;
  }

  async tryOn(on: "build" | "baseline" | Remedy, number: number): Promise<Try> {
    const { episode } = this.played;
    if (typeof on !== "string") return this.#tryWith(on);
    // A stock release is its own baseline, which has been asked.
    if (on === "build" && !this.#servers.isOwn) return "stopped";
    if (on === "baseline") this.#isRace = number > 1;
    const again = await (on === "build"
      ? this.#servers.play(episode)
      : (await this.#servers.baseline()).play(episode, this.loaded));
    if (again.deviation === undefined) return again.unsupported === undefined ? "clean" : "incomplete";
    return failsLike(again, this.played) ? "present" : "broken";
  }

  /**
   * A remedy can also make the episode take another course, which never comes to the deviation. That counts only
   * if its defect is known to show in this way.
   */
  async #tryWith({ defects, isLogged = false, play }: Remedy): Promise<Try> {
    const again = await play();
    if (again.deviation !== undefined) return "present";
    const before = (played: Played) => transcriptOf(played).slice(0, this.played.steps.length - 1);
    const isExpected = isLogged || defects.some((defect) => shows(defect, this.played));
    const isComparable = isExpected || isDeepStrictEqual(before(again), before(this.played));
    return again.unsupported === undefined && isComparable ? "clean" : "stopped";
  }
}

export class Experiments {
  readonly #servers: ServersToAsk;
  /** The ids that the user says the build has fixed. */
  readonly #fixed: readonly string[];
  /** By way of deviating: the `successes` of its remedies. Those that have helped are tried first. */
  readonly #successes = new Map<string, Map<string, number>>();

  constructor(servers: ServersToAsk, fixed: readonly string[]) {
    this.#servers = servers;
    this.#fixed = fixed;
  }

  async explain(played: Played): Promise<Explanation> {
    const successes = this.#successes.getOrInsert(signatureOf(played.deviation!), new Map());
    const failed = new FailedEpisode(played, this.#servers, successes);
    const { isOwn, baselineName } = this.#servers;
    const { release } = (await this.#servers.baseline()).build;
    const answers = await compare(failed);
    const isShared = answers.onBaseline === "present";
    const named = isShared ? await this.#causesOf(failed) : [];
    const causes = this.#unlessFixed(named);

    const shared = isOwn && isShared ? { baseline: { release: baselineName, fails: true } } : {};
    const isUnnamed = isShared && named.length === 0 && release !== defaultRelease;
    const passesOn = isUnnamed && (await this.#passesOnNewest(failed)) && { passesOn: defaultRelease };
    // No experiment can tell. A stock release still must not fail for the race of a defect whose error it has logged.
    const logged = isOwn || isShared ? [] : await loggedAmong(fixedSince(release), played);
    const likely = this.#unlessFixed(logged.map(({ id }) => id));
    const explanations: { readonly [blame in Blame]: Explanation } = {
      yours: { baseline: { release: baselineName, fails: false } },
      known: { ...shared, causes },
      new: { ...shared, ...passesOn },
      unrepeated: { isUnrepeated: true, ...(likely.length > 0 && { causes: likely }) },
    };
    return explanations[blameOf({ ...answers, withPatches: causes.length > 0 ? "absent" : "undecided" })];
  }

  /** The defects of the first remedy that removes the deviation. */
  async #causesOf(failed: FailedEpisode): Promise<readonly string[]> {
    for await (const remedy of this.#remediesFor(failed, await this.#servers.baseline())) {
      if ((await repeat(failed, remedy)) !== "absent") continue;
      failed.successes.set(remedy.key, (failed.successes.get(remedy.key) ?? 0) + 1);
      return namesOf(failed.played, remedy);
    }
    return [];
  }

  /** The likely ones first, because each costs some episodes. */
  async *#remediesFor(failed: FailedEpisode, baseline: Control): AsyncGenerator<Remedy> {
    const { played, loaded } = failed;
    const { patches } = baseline.build;
    const patched = (rules: readonly string[], named: readonly string[] = rules): Remedy => ({
      key: rules.join(),
      defects: patches.filter((patch) => named.includes(patch.rules)).map(({ defect }) => defect!),
      play: () => baseline.play(played.episode, [...loaded, ...rules]),
    });
    const unloaded = rulesOf(patches).filter((rules) => !loaded.includes(rules));
    const singles = unloaded.map((rules) => patched([rules]));
    yield* likeliestFirst(singles, failed);

    const needed = await bisect(
      unloaded,
      async (rules) => (await patched(rules).play()).deviation === undefined,
    );
    // Two defects can show in one step. The last patch may then help only beside an earlier one.
    if (needed.length > 0) yield* [patched(needed.slice(-1)), patched(needed, needed.slice(-1))];
    // Another release differs in much more than a patch does, so it comes last.
    if (baseline.build.release !== defaultRelease) yield* this.#remediesOnNewest(failed, baseline);
  }

  /** For the defects of an older release that have no patch which fits it. */
  async *#remediesOnNewest(failed: FailedEpisode, { build }: Control): AsyncGenerator<Remedy> {
    const { played } = failed;
    const lacksPatch = (defect: ServerDefect): boolean =>
      hasDefect(build.release, defect) && !build.patches.some((patch) => patch.defect === defect);
    const unfit = (await this.#servers.newest()).build.patches.filter(({ defect }) => lacksPatch(defect!));
    const remedyFor = (defects: readonly ServerDefect[]): Remedy => {
      const rules = rulesOf(unfit.filter(({ defect }) => defects.includes(defect!)));
      return { key: [defaultRelease, ...rules].join(), defects, play: () => this.#onNewest(failed, rules) };
    };

    const fixes = fixedSince(build.release).filter(lacksPatch);
    const open = unfit.map(({ defect }) => defect!);
    const logged = await loggedAmong([...fixes, ...open], await this.#withWholeLog(played));
    if (logged.length > 0) yield { ...remedyFor(logged), isLogged: true };
    const showing = fixes.filter((defect) => shows(defect, played));
    if (showing.length > 0) yield remedyFor(showing);
    // If the newest release fails in the same step, its patches can tell.
    if (open.length === 0 || !failsLike(await this.#onNewest(failed), played)) return;
    const byRules = Map.groupBy(open, ({ patch }) => patch!.rules);
    yield* [...byRules.values()].map(remedyFor);
  }

  /** A search logs only errors, and many defects show in a warning. */
  async #withWholeLog(played: Played): Promise<Played> {
    const again = await (await this.#servers.tested()).withWholeLog(() => this.#servers.play(played.episode));
    return failsLike(again, played) ? again : played;
  }

  /** It keeps the defects that the baseline has unpatched. Those that came later must not get in the way. */
  async #onNewest({ played, loaded }: FailedEpisode, rules: readonly string[] = []): Promise<Played> {
    const { release } = (await this.#servers.baseline()).build;
    const newest = await this.#servers.newest();
    const later = newest.build.patches.filter(({ defect }) => !hasDefect(release, defect!));
    return newest.play(played.episode, [...loaded, ...rulesOf(later), ...rules]);
  }

  async #passesOnNewest(failed: FailedEpisode): Promise<boolean> {
    const remedy = { key: defaultRelease, defects: [], play: () => this.#onNewest(failed) };
    return (await repeat(failed, remedy)) === "absent";
  }

  #unlessFixed(ids: readonly string[]): readonly string[] {
    return ids.filter((id) => !this.#fixed.includes(id));
  }

  /** Plays an episode on the baseline, with the patches that the build has. */
  async onBaseline({ episode }: Played): Promise<Played> {
    return (await this.#servers.baseline()).play(episode, rulesOf(this.#servers.build.patches));
  }

  /** The causes of a deviation of the baseline, which may be unknown. Undefined unless the build has repaired it. */
  async repair(ofBaseline: Played): Promise<Explanation | undefined> {
    const failed = new FailedEpisode(ofBaseline, this.#servers, new Map());
    if (ofBaseline.skipped.length > 0 || (await repeat(failed, "baseline")) !== "present") return undefined;
    if ((await repeat(failed, "build")) !== "absent") return undefined;
    const causes = await this.#causesOf(failed);
    return {
      baseline: { release: this.#servers.baselineName, fails: true },
      ...(causes.length > 0 && { causes }),
    };
  }

  /** The first line in which the baseline differs in an episode that has passed, if both repeat themselves. */
  async difference(
    played: Played,
    ofBaseline: Played,
  ): Promise<(Omit<EpisodeFailure, "count"> & { readonly signature: string }) | undefined> {
    const { episode } = played;
    const [own, stock] = [transcriptOf(played), transcriptOf(ofBaseline)];
    const found = firstDifference(own, stock);
    if (found === undefined) return undefined;
    for (let tries = 1; tries < triesMax; tries++) {
      const again = await Promise.all([this.#servers.play(episode), this.onBaseline(played)]);
      if (!isDeepStrictEqual(again.map(transcriptOf), [own, stock])) return undefined;
    }
    const { step, deviation } = found;
    const upToStep = { ...episode, moves: episode.moves.slice(0, step) };
    return {
      signature: signatureOf(deviation),
      kind: deviation.kind,
      saw: deviation.saw,
      allowed: deviation.allowed,
      episode: upToStep,
      baseline: { release: this.#servers.baselineName, fails: false },
    };
  }
}

/** A race may give the deviation another kind, so only its step counts. */
function failsLike(again: Played, { steps }: Played): boolean {
  return again.deviation !== undefined && again.steps.length === steps.length;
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

/** Those that are known to show in this way, if any are. */
function namesOf(failed: Played, { defects, isLogged }: Remedy): readonly string[] {
  const showing = defects.filter((defect) => isLogged === true || shows(defect, failed));
  return (showing.length > 0 ? showing : defects).map(({ id }) => id);
}

function likeliestFirst(
  remedies: readonly Remedy[],
  { played, successes }: FailedEpisode,
): readonly Remedy[] {
  const rank = ({ key, defects }: Remedy): number =>
    (successes.get(key) ?? 0) + Number(defects.some((defect) => shows(defect, played))) / 2;
  return remedies.filter((remedy) => rank(remedy) > 0).toSorted((a, b) => rank(b) - rank(a));
}
