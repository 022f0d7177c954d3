import { type PatchRules, parseSettings } from "../../../clusters/index.ts";
import {
  type Continuation,
  Host,
  type PeersBuild,
  type Played,
  play,
  prepareBuild,
  switchable,
} from "../../../clusters/peers/index.ts";
import { defaultRelease } from "../../../model/index.ts";
import type { Episode } from "../../../model/peers/index.ts";
import { findMutant } from "../../schedules/mutant-files.ts";
import { patchRulesOf, readRules } from "../clusters.ts";
import { chooseBaseline } from "../experiment/index.ts";
import type { RunSpec } from "../spec.ts";
import { type BaselineBuild, baselineBuildOf } from "./baseline.ts";

/** A baseline with all its patches, of which each episode turns on some. */
export class Control {
  readonly build: PeersBuild;
  readonly #host: Host;

  constructor(build: PeersBuild, host: Host) {
    this.build = build;
    this.#host = host;
  }

  /** `patches` are texts of rules. */
  play(episode: Episode, patches: readonly string[]): Promise<Played> {
    for (const [number, rules] of rulesOf(this.build.patches).entries())
      this.#host.setVariable(`patch${number}`, patches.includes(rules) ? "on" : undefined);
    return play(this.#host, episode);
  }
}

/** Several defects may share their rules. */
export function rulesOf(patches: readonly PatchRules[]): readonly string[] {
  return [...new Set(patches.map(({ rules }) => rules))];
}

/** The tested server, and the stock releases that it is compared with. Those start only when they are needed. */
export class Servers {
  readonly build: PeersBuild;
  /** False if the tested server is the baseline itself. */
  readonly isOwn: boolean;
  /** A release, a commit, or the name of a build. */
  readonly baselineName: string;
  readonly settings: Host["settings"];
  readonly #spec: RunSpec;
  readonly #baselineBuild: string | undefined;
  readonly #progress: (line: string) => void;
  readonly #hosts: Host[] = [];
  readonly #controls = new Map<string, Promise<Control>>();
  #tested: Promise<Host> | undefined;

  /** Throws InputError and OperationError. */
  static async prepare(spec: RunSpec, progress: (line: string) => void): Promise<Servers> {
    const { release, distribution, image } = spec;
    const baseline = await baselineBuildOf(spec);
    const patches = patchRulesOf(spec);
    const build = await prepareBuild({ release, distribution, image, baseline, patches, progress });
    return new Servers(spec, build, baseline, progress);
  }

  private constructor(
    spec: RunSpec,
    build: PeersBuild,
    baseline: BaselineBuild | undefined,
    progress: (line: string) => void,
  ) {
    this.build = build;
    this.baselineName = baseline?.name ?? chooseBaseline(spec.baseline, build.release)!;
    this.#baselineBuild = baseline?.distribution;
    this.isOwn =
      !build.isStock || (spec.mutant ?? spec.ownPatch) !== undefined || this.baselineName !== build.release;
    this.settings = { ...parseSettings(spec.config?.join("\n") ?? "", "--config"), ...spec.set };
    this.#spec = spec;
    this.#progress = progress;
  }

  async #open(build: PeersBuild, rules: readonly string[]): Promise<Host> {
    const host = await Host.open(build, {
      rules: rules.join("\n"),
      settings: this.settings,
      jvmFlags: this.#spec.jvm ?? [],
    });
    this.#hosts.push(host);
    await host.prepare();
    return host;
  }

  tested(): Promise<Host> {
    const { mutant } = this.#spec;
    const seeded = mutant === undefined ? [] : [readRules(findMutant(mutant))];
    return (this.#tested ??= this.#open(this.build, [...rulesOf(this.build.patches), ...seeded]));
  }

  async play(episode: Episode, continuation?: Continuation): Promise<Played> {
    return play(await this.tested(), episode, continuation);
  }

  baseline(): Promise<Control> {
    return this.#control(this.baselineName, this.#baselineBuild);
  }

  newest(): Promise<Control> {
    return this.#control(defaultRelease);
  }

  /** Without a `distribution`, the name is a release. */
  #control(name: string, distribution?: string): Promise<Control> {
    return this.#controls.getOrInsertComputed(distribution ?? name, async () => {
      const build = await prepareBuild({
        release: name,
        distribution,
        isControl: true,
        patches: patchRulesOf({ patches: "all" }),
        progress: this.#progress,
      });
      const rules = rulesOf(build.patches).map((text, number) => switchable(`patch${number}`, text));
      return new Control(build, await this.#open(build, rules));
    });
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.#tested, ...this.#controls.values()]);
    await Promise.all(this.#hosts.map((host) => host.close()));
  }
}
