import type { EpisodeFailure, EpisodesRecord } from "../../../checkers/index.ts";
import { type Continuation, type Played, synchronizationsOf } from "../../../clusters/peers/index.ts";
import { defectIdsIn, plural } from "../../../model/index.ts";
import { type Episode, signatureOf } from "../../../model/peers/index.ts";
import type { RunEnvironment } from "../run-kind.ts";
import type { RunSpec } from "../spec.ts";
import { Experiments } from "./experiments.ts";
import { Failures } from "./failures.ts";
import { titleOf } from "./kind.ts";
import type { Servers } from "./servers.ts";
import { modelSituations } from "./situations.ts";
import { Steering } from "./steering.ts";

/** What was played, and the episode that the run stores. */
export interface Findings {
  readonly record: EpisodesRecord;
  readonly shown?: Played;
}

const differencesMax = 3;
/** The comparison with the baseline doubles the work, so only one in this many episodes has it. */
const comparedOneIn = 2;

/** Plays episodes, and explains those that fail. */
export class Campaign {
  readonly experiments: Experiments;
  readonly #servers: Servers;
  readonly #startMs = performance.now();
  readonly #hasFixes: boolean;
  readonly #toleratesShared: boolean;
  readonly #failures = new Failures();
  readonly #shared = new Failures();
  readonly #repaired = new Failures();
  /** The signatures of the baseline's deviations that the build seemed to lack. Each is examined once. */
  readonly #examined = new Set<string>();
  readonly #differences = new Map<string, EpisodeFailure>();
  #passed: Played | undefined;
  #unsupported: Played | undefined;
  /** By episode: a repetition that has the server's whole log. */
  readonly #logged = new Map<Played, Played>();
  #episodes = 0;
  #synchronizations = 0;
  #snapshotsAhead = 0;

  constructor(servers: Servers, spec: RunSpec, toleratesShared: boolean = false) {
    this.#servers = servers;
    this.#hasFixes = spec.fixed !== undefined;
    this.#toleratesShared = toleratesShared;
    this.experiments = new Experiments(servers, defectIdsIn(spec.fixed ?? ""));
  }

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  get episodes(): number {
    return this.#episodes;
  }

  get failures(): readonly EpisodeFailure[] {
    return this.#failures.all;
  }

  async play(episode: Episode, continuation?: Continuation): Promise<Played> {
    const played = await this.#servers.play(episode, continuation);
    this.#episodes++;
    this.#synchronizations += synchronizationsOf(played);
    this.#snapshotsAhead += played.snapshotsAhead;
    if (played.unsupported !== undefined) this.#unsupported = played;
    else if (played.deviation !== undefined) await this.#noteFailure(played);
    // The model of ZAB, which checks the stored messages, has fixed members.
    else if (this.#passed === undefined || played.episode.setup.reconfigEnabled !== true)
      this.#passed = longer(played, this.#passed);
    return played;
  }

  async #noteFailure(played: Played): Promise<void> {
    const explanation = await this.experiments.explain(played);
    // Without a cause, it may be the very defect that the build claims to have fixed.
    const isTolerable =
      explanation.baseline?.fails === true && (explanation.causes !== undefined || !this.#hasFixes);
    (this.#toleratesShared && isTolerable ? this.#shared : this.#failures).add(played, explanation);
  }

  async #noteRepair(ofBaseline: Played): Promise<void> {
    const signature = signatureOf(ofBaseline.deviation!);
    if (this.#examined.has(signature)) return;
    this.#examined.add(signature);
    const explanation = await this.experiments.repair(ofBaseline);
    if (explanation !== undefined) this.#repaired.add(ofBaseline, explanation);
  }

  async compare(played: Played): Promise<void> {
    if (this.#differences.size >= differencesMax || this.#episodes % comparedOneIn !== 0) return;
    const ofBaseline = await this.experiments.onBaseline(played);
    if (ofBaseline.deviation !== undefined) return this.#noteRepair(ofBaseline);
    const found = await this.experiments.difference(played, ofBaseline);
    if (found === undefined) return;
    const { signature: key, ...difference } = found;
    const earlier = this.#differences.get(key) ?? { ...difference, count: 0 };
    this.#differences.set(key, { ...earlier, count: earlier.count + 1 });
  }

  get #shown(): Played {
    return this.#failures.worst ?? this.#unsupported ?? this.#passed ?? this.#shared.worst!;
  }

  /** Repeats the episode that the run will store, for the server's log. */
  async addLog(): Promise<void> {
    const shown = this.#shown;
    (await this.#servers.tested()).logEverything();
    const again = await this.#servers.play(shown.episode);
    const endOf = ({ steps, deviation, unsupported }: Played): string =>
      `${steps.length} ${deviation === undefined ? unsupported : signatureOf(deviation)}`;
    if (endOf(again) === endOf(shown)) this.#logged.set(shown, again);
    else if (again.deviation !== undefined) await this.#noteFailure(again);
  }

  findings(situations?: EpisodesRecord["situations"]): Findings {
    const { failures } = this;
    const shown = this.#logged.get(this.#shown) ?? this.#shown;
    const [shared, repaired] = [this.#shared.all, this.#repaired.all];
    const hasOnlyShared = this.#shown === this.#shared.worst;
    const unsupported = hasOnlyShared
      ? "every episode fails, as on the baseline"
      : this.#unsupported?.unsupported;
    const counts = {
      episodes: this.#episodes,
      synchronizations: this.#synchronizations,
      snapshotsAhead: this.#snapshotsAhead,
      playedMs: Math.round(this.elapsedMs),
    };
    const optional = {
      ...(situations && { situations }),
      ...(shared.length > 0 && { shared }),
      ...(repaired.length > 0 && { repaired }),
      ...(unsupported !== undefined && { unsupported }),
    };
    return {
      record: {
        episode: shown.episode,
        ...counts,
        failures,
        differences: [...this.#differences.values()],
        ...optional,
      },
      shown,
    };
  }
}

function longer(played: Played, other: Played | undefined): Played {
  return other === undefined ||
    other.episode.setup.reconfigEnabled === true ||
    played.steps.length > other.steps.length
    ? played
    : other;
}

/**
 * Plays episodes until their number or the time is used up, or until one fails for no known reason. `store` gets
 * each failure at once.
 */
export async function search(
  servers: Servers,
  spec: RunSpec,
  { results, progress, signal, toleratesShared }: RunEnvironment,
  store: (findings: Findings) => void,
): Promise<Findings> {
  progress.note(`seed ${spec.seed}`);
  const campaign = new Campaign(servers, spec, toleratesShared);
  // The JVMs load meanwhile.
  await Promise.all([servers.tested(), servers.isOwn && servers.baseline()]);
  const steering = new Steering(await modelSituations(), spec.seed, results, progress.note);
  progress.phase("playing episodes among modelled peers");
  const named = new Set<string>();
  const isNew = ({ causes, isUnrepeated }: EpisodeFailure): boolean =>
    causes === undefined && isUnrepeated !== true;
  const keep = (): Findings => {
    steering.save(
      new Map(campaign.failures.filter(isNew).map((failure) => [titleOf(failure), failure.episode])),
    );
    return campaign.findings(steering.situations);
  };
  const spentShare = (): number =>
    Math.max(campaign.elapsedMs / spec.time, campaign.episodes / (spec.episodes ?? Infinity));
  // Only a pass needs the cover condition.
  const needsOvertime = (): boolean => steering.seeksCover && campaign.failures.length === 0;
  do {
    const played = await campaign.play(...steering.next());
    if (played.unsupported !== undefined) break;
    steering.note(played);
    if (servers.isOwn && played.deviation === undefined) await campaign.compare(played);
    // What has been printed must survive kill -9.
    if (played.deviation !== undefined && campaign.failures.length > 0) store(keep());
    for (const title of campaign.failures.map(titleOf))
      if (!named.has(title) && named.add(title))
        progress.note(`${title}, after ${Math.round(campaign.elapsedMs / 1000)} s`);
    const { met, of } = steering.situations;
    progress.update(Math.min(1, spentShare()), `${met} of ${plural(of, "situation")}`);
  } while (
    (spentShare() < 1 || needsOvertime()) &&
    !signal.aborted &&
    (spec.continue || !campaign.failures.some(isNew))
  );
  if (!signal.aborted) await campaign.addLog();
  return keep();
}
