import {
  type EpisodesRecord,
  type Verdict,
  checkEvidence,
  concludeAs,
  historyInMemory,
} from "../../../checkers/index.ts";
import {
  Host,
  type PeersBuild,
  type Played,
  switchable,
  synchronizationsOf,
} from "../../../clusters/peers/index.ts";
import { canonicalJson } from "../../../model/key-order.ts";
import { findMutant } from "../../schedules/mutant-files.ts";
import { patchRulesOf, readRules } from "../clusters.ts";
import { type Try, repeat } from "../experiment/index.ts";
import type { RunSpec } from "../spec.ts";
import type { EpisodeFile } from "./episode-file.ts";
import { Control, Servers, rulesOf } from "./servers.ts";

export interface FileResult {
  readonly verdict: Verdict;
  /** The play that has decided. */
  readonly played: Played;
}

/** A race between the server's threads may need several tries. */
const confirmationsMax = 3;

/**
 * Plays episode files on one build, in one JVM. Only other settings need a new one, because ZooKeeper keeps
 * many of them in static fields.
 */
export class FilePlayer implements AsyncDisposable {
  readonly build: PeersBuild;
  readonly #spec: RunSpec;
  /** Those of the command line, which go before a file's. */
  readonly settings: Host["settings"];
  #host: Host | undefined;

  /** Throws InputError and OperationError. */
  static async prepare(spec: RunSpec, note: (line: string) => void): Promise<FilePlayer> {
    return new FilePlayer(spec, await Servers.prepare(spec, note));
  }

  private constructor(spec: RunSpec, { build, settings }: Servers) {
    this.build = build;
    this.#spec = spec;
    this.settings = settings;
  }

  /** Files with the same key can share a JVM. */
  keyOf({ settings }: EpisodeFile): string {
    return canonicalJson({ ...settings, ...this.settings });
  }

  async #hostFor(file: EpisodeFile): Promise<Host> {
    if (this.#host !== undefined && canonicalJson(this.#host.settings) === this.keyOf(file))
      return this.#host;
    await this[Symbol.asyncDispose]();
    const { mutant, jvm = [] } = this.#spec;
    const patches = rulesOf(this.build.patches).map((text, number) => switchable(`patch${number}`, text));
    const seeded = mutant === undefined ? [] : [readRules(findMutant(mutant))];
    const settings = { ...file.settings, ...this.settings };
    this.#host = await Host.open(this.build, {
      rules: [...patches, ...seeded].join("\n"),
      settings,
      jvmFlags: jvm,
    });
    return this.#host;
  }

  async #play(file: EpisodeFile): Promise<Played> {
    const patches = rulesOf(patchRulesOf({ patches: "all", fixed: file.unpatched.join() }));
    return new Control(this.build, await this.#hostFor(file)).play(file.episode, patches);
  }

  /** Plays a file until the server deviates, or has passed `cleanMin` times. */
  async #tryUntilDecided(file: EpisodeFile, cleanMin: number): Promise<Played> {
    const plays: Played[] = [];
    const tryOn = async (): Promise<Try> => {
      plays.push(await this.#play(file));
      return tryOf(plays.at(-1)!);
    };
    const presence = await repeat({ cleanMin: () => cleanMin, tryOn }, "build");
    return presence === "undecided" ? plays.findLast((each) => tryOf(each) !== "clean")! : plays.at(-1)!;
  }

  /** As in a search, a deviation is a violation only if it comes again. */
  async check(file: EpisodeFile, cleanMin: number): Promise<FileResult> {
    const played = await this.#tryUntilDecided(file, cleanMin);
    const isUnrepeated =
      played.deviation !== undefined &&
      (await this.#tryUntilDecided(file, confirmationsMax)).deviation === undefined;
    const episodes = recordOf(played, isUnrepeated);
    const { verdicts } = await checkEvidence({ history: historyInMemory([]), episodes });
    const verdict = verdicts[0]!;
    // The server's start is a step too, and the only one that some bugs need.
    const isOnlyStart = verdict.vacuous === true;
    return {
      played,
      verdict: isOnlyStart
        ? concludeAs({ name: verdict.name }, { ...verdict, detail: "the start" }, 1)
        : verdict,
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const host = this.#host;
    this.#host = undefined;
    await host?.close();
  }
}

function tryOf({ deviation, skipped, unsupported }: Played): Try {
  if (deviation !== undefined) return "present";
  return skipped.length > 0 || unsupported !== undefined ? "incomplete" : "clean";
}

function recordOf(played: Played, isUnrepeated: boolean): EpisodesRecord {
  const { episode, deviation, skipped, unsupported, snapshotsAhead } = played;
  const record = {
    episode,
    episodes: 1,
    synchronizations: synchronizationsOf(played),
    playedMs: 0,
    snapshotsAhead,
    failures: [],
    differences: [],
  };
  if (deviation === undefined)
    return { ...record, skipped, ...(unsupported !== undefined && { unsupported }) };
  const { kind, saw, allowed } = deviation;
  return {
    ...record,
    failures: [{ kind, saw, allowed, episode, count: 1, ...(isUnrepeated && { isUnrepeated }) }],
  };
}
