import { maxBy } from "../../../checkers/support/collections.ts";
import {
  type Observation,
  observe,
  type Conclusion,
  historyInMemory,
  loadEvidenceChecker,
} from "../../../checkers/index.ts";
import { mostTolerated } from "../../../checkers/verdicts/tolerances/index.ts";
import { type Verdict, byWeight, storedVerdict } from "../../../checkers/verdicts/verdict.ts";
import {
  HistoryWindow,
  ServerGroups,
  type ZookeeperHistory,
  readEvents,
} from "../../../checkers/histories/zookeeper/index.ts";
import type { Event, Finding, Partiality } from "../../../model/index.ts";
import { plural } from "../../../model/plural.ts";
import type { CheckFlags } from "./flags.ts";
import { type PartialFlags, partialEvidence } from "./partial-evidence.ts";
import { GivenLogs } from "./given-logs.ts";
import { notChecked } from "./not-checked.ts";

interface WindowOptions extends Partiality, PartialFlags, Pick<CheckFlags, "servers"> {
  /** How many events are checked together. */
  readonly window: number;
  /** Gets the first new violation of a check, each time that the window is checked. */
  readonly onViolation?: ((check: string, finding: Finding) => void) | undefined;
}

interface WindowOutcome {
  readonly checks: readonly Verdict[];
  readonly withoutEvidence: readonly string[];
  readonly warnings: readonly string[];
  /** The events of the first window with a violation, or else of the last window. */
  readonly events: readonly Event[];
  readonly observations: readonly Observation[];
  /** The shortest time that a full window spanned; undefined if nothing was forgotten. */
  readonly windowSeconds: number | undefined;
}

/** The share of the time that previews may take. */
const previewTimeShare = 0.2;
/** A preview of this many events takes about a second. Nothing is decoded meanwhile. */
const previewEventsMax = 100_000;

const checkWindow = await loadEvidenceChecker(["requests", "leaders"]);

const isViolated = ({ verdict }: Verdict): boolean => verdict === "violated";

/**
 * Checks a partial history of any length in bounded memory. It keeps the newest events in a window, and
 * checks the window each time that it is full. Each check keeps its worst verdict. Call `add` for each event,
 * and `end` once. In between, a *preview* checks the newest events, only to announce its violations.
 *
 * A capture can contain several ensembles, whose zxids contradict each other. If the servers fall into
 * unrelated groups that are each consistent, the verdict is `unknown` instead of `violated`.
 */
export class WindowCheck {
  operations = 0;
  /** The time spent on checking. */
  seconds = 0;
  readonly #options: WindowOptions;
  readonly #window: HistoryWindow;
  readonly #logs: GivenLogs | undefined;
  /** Groups the servers that share a session or a znode. */
  readonly #servers = new ServerGroups();
  /** By the name of a check. */
  readonly #worstVerdicts = new Map<string, Verdict>();
  readonly #announcer: ViolationAnnouncer;
  /** The first window that had a violation. */
  #violatingEvents: readonly Event[] | undefined;
  #withoutEvidence: readonly string[] = [];
  #closedWindows = 0;
  #windowSeconds: number | undefined;
  readonly #previews = new PreviewPacer();

  constructor(options: WindowOptions) {
    this.#options = options;
    this.#window = new HistoryWindow(options.window);
    this.#logs = options.logs && new GivenLogs(options.logs, options.window, options.disguise);
    this.#announcer = new ViolationAnnouncer(options.onViolation);
  }

  add(event: Event, messageBytes?: number): void {
    if (this.#window.isFull || this.#logs?.overflowsWith(event) === true) {
      this.#closeWindow();
      const seconds = (event.time - this.#window.completeSince) / 1e9;
      this.#windowSeconds = Math.min(this.#windowSeconds ?? Infinity, seconds);
      this.#window.forget();
      this.#logs?.forget();
    }
    if (event.type === "invoke") this.operations++;
    this.#previews.onEvent();
    this.#window.add(event, messageBytes);
    this.#logs?.add(event);
  }

  /** Announces the violations in a window that is not full yet. It uses at most a fifth of the time. */
  preview(): void {
    const size = this.#options.election === undefined ? previewEventsMax : Infinity;
    if (this.#previews.isDue) this.#checkAndAnnounce(this.#window.newest(size));
  }

  /** `file` names the input in warnings. */
  end(file: string): WindowOutcome {
    this.#logs?.end();
    const lastWindow = this.#closeWindow();
    // The result shows the first window with a violation. If that is an earlier one, it is parsed again.
    const events = this.#violatingEvents ?? this.#window.events;
    const steps = events === this.#window.events ? lastWindow : readEvents(events);

    const warnings = [...notChecked(file, steps.otherOperationCounts)];
    if (this.#violatingEvents !== undefined && this.#mayBeSeveralEnsembles) warnings.push(this.#groupsHint);
    const { operations, watches } = this.#window.forgotten;
    if (this.#closedWindows > 1)
      warnings.push(
        `checked in ${this.#closedWindows} windows: ${plural(operations, "operation")} were forgotten after their window, ${watches} of them with ` +
          "watches that could still fire. Each verdict has the counts of one window. A larger --window, or more memory for a file, forgets less",
      );

    return {
      checks: [...this.#worstVerdicts.values()],
      withoutEvidence: this.#withoutEvidence.filter((name) => !this.#worstVerdicts.has(name)),
      warnings,
      events,
      windowSeconds: this.#windowSeconds,
      observations: observe(steps, this.#options.election),
    };
  }

  /** Checks the window and, unlike a preview, keeps its verdicts. Returns its parsed events. */
  #closeWindow(): ZookeeperHistory {
    const { steps, verdicts } = this.#checkAndAnnounce(this.#window.events);
    this.#closedWindows++;
    // No copy is needed, because `forget` gives the window a new array.
    if (verdicts.some(isViolated)) this.#violatingEvents ??= this.#window.events;
    for (const verdict of verdicts) {
      const before = this.#worstVerdicts.get(verdict.name);
      const kept = before === undefined || outweighs(verdict, before) ? storedVerdict(verdict) : before;
      this.#worstVerdicts.set(verdict.name, { ...kept, ...mostTolerated([before ?? {}, verdict]) });
    }
    return steps;
  }

  /** Checks the window, announces new violations, and sets the time of the next preview. */
  #checkAndAnnounce(events: readonly Event[]): {
    readonly steps: ZookeeperHistory;
    readonly verdicts: readonly Verdict[];
  } {
    const startMs = performance.now();
    const steps = readEvents(events);
    this.#servers.add(steps);
    const concluded = this.#check(events, steps);
    this.#withoutEvidence = concluded.withoutEvidence;
    let { verdicts } = concluded;
    if (this.#holdsOnlyPerGroup(events, verdicts)) verdicts = [this.#undecidedEnsemble(verdicts)];
    for (const verdict of verdicts.filter(isViolated)) this.#announcer.announce(verdict);

    const tookMs = performance.now() - startMs;
    this.seconds += tookMs / 1000;
    this.#previews.onChecked(startMs, tookMs);
    return { steps, verdicts };
  }

  #check(events: readonly Event[], steps?: ZookeeperHistory): Conclusion {
    const options = this.#options;
    const partial = { hasOneClock: options.hasOneClock, isInWireOrder: true };
    return checkWindow(partialEvidence(historyInMemory(events, steps), partial, options, this.#logs));
  }

  get #mayBeSeveralEnsembles(): boolean {
    return this.#options.servers === undefined && this.#servers.groups.length > 1;
  }

  get #groupsHint(): string {
    const groups = this.#servers.groups.map((group) => group.join(",")).join(" and ");
    return `${groups} share no session and no znode, so they may be different ensembles; name the servers of one with --servers`;
  }

  /** True if unrelated servers number their writes independently, and each group is consistent in itself. */
  #holdsOnlyPerGroup(events: readonly Event[], verdicts: readonly Verdict[]): boolean {
    const { logs, election } = this.#options;
    const assumesOneEnsemble = logs !== undefined || election !== undefined;
    if (assumesOneEnsemble || !this.#mayBeSeveralEnsembles) return false;
    const haveWritesConflicted = verdicts.some(
      (verdict) => verdict.name === "writes-linearizable" && isViolated(verdict),
    );
    if (!haveWritesConflicted) return false;

    return this.#servers.groups.every((group) => {
      const groupEvents = events.filter(({ server }) => server === undefined || group.includes(server));
      return !this.#check(groupEvents).verdicts.some(isViolated);
    });
  }

  #undecidedEnsemble(verdicts: readonly Verdict[]): Verdict {
    const broken = verdicts.filter(isViolated).map(({ name }) => name);
    return {
      name: "one-ensemble",
      meaning: "All captured servers belong to one ensemble.",
      verdict: "unknown",
      detail: `${this.#groupsHint}. If they are one, it is split and violates ${broken.join(", ")}`,
      findings: [],
      evidence: this.#servers.groups,
    };
  }
}

/** Says when a preview is worth its time: there are new events, and the last check is long enough ago. */
class PreviewPacer {
  #hasNewEvents = false;
  #nextPreviewMs = 0;

  get isDue(): boolean {
    return this.#hasNewEvents && performance.now() >= this.#nextPreviewMs;
  }

  onEvent(): void {
    this.#hasNewEvents = true;
  }

  onChecked(startMs: number, tookMs: number): void {
    // After a check of 1 s, the next preview waits for 4 s, so that reading keeps most of the time.
    this.#nextPreviewMs = startMs + tookMs / previewTimeShare;
    this.#hasNewEvents = false;
  }
}

/**
 * Passes on each violation once, although previews and overlapping windows find it again. A violation is new
 * only if it ends at a later event than all earlier ones of its check.
 */
class ViolationAnnouncer {
  readonly #onViolation: WindowOptions["onViolation"];
  /** By check: the last event of a violation that was announced. */
  readonly #announcedEnds = new Map<string, number>();

  constructor(onViolation: WindowOptions["onViolation"]) {
    this.#onViolation = onViolation;
  }

  announce({ name, findings = [] }: Verdict): void {
    const endOf = ({ events }: Finding): number => events.at(-1) ?? 0;
    const announcedEnd = this.#announcedEnds.get(name);
    const unannounced = findings
      .filter(({ severity }) => severity === "violation")
      .filter((finding) => announcedEnd === undefined || endOf(finding) > announcedEnd);
    const newestFinding = maxBy(unannounced, endOf);
    if (newestFinding === undefined) return;

    // Only the first new violation is printed, but all of them count as announced.
    this.#announcedEnds.set(name, endOf(newestFinding));
    this.#onViolation?.(name, unannounced[0]!);
  }
}

/** A check reports its worst verdict among the windows that exercised it. */
function outweighs(one: Verdict, other: Verdict): boolean {
  if (isExercised(one) !== isExercised(other)) return isExercised(one);
  // `byWeight` lists the worst outcome first.
  return byWeight.indexOf(one.verdict) < byWeight.indexOf(other.verdict);
}

function isExercised({ vacuous, coverage, findings = [] }: Verdict): boolean {
  if (vacuous === true) return false;
  return coverage?.examined !== 0 || findings.length > 0;
}
