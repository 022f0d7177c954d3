import {
  type EpisodeFindingKind,
  type Finding,
  type Json,
  fieldsOf,
  formatCount,
  inWords,
  plural,
  serverName,
} from "../../model/index.ts";
import { type Episode, type SkippedMove, describeMove, describeStep } from "../../model/peers/index.ts";
import { omitUndefined } from "../support/collections.ts";
import { type RecordedMessages, messagesAround } from "./conformance/index.ts";
import { type ReadServerLog, analyzeServerLogs } from "./server-logs/index.ts";
import { declared } from "../verdicts/checks/index.ts";
import { type Failure, conclude, undecided } from "../verdicts/conclude.ts";
import { ToleranceTally } from "../verdicts/tolerances/index.ts";
import type { Verdict } from "../verdicts/verdict.ts";

/** An episode in whose last step the server has deviated, or has answered otherwise than its baseline. */
export interface EpisodeFailure {
  readonly kind: EpisodeFindingKind;
  readonly saw: string;
  readonly allowed: string;
  readonly episode: Episode;
  /** How many episodes have ended in this way. */
  readonly count: number;
  /** The known defects whose patch or fix removes it. */
  readonly causes?: readonly string[];
  /** Whether this stock release does the same. Absent if the server is one itself. */
  readonly baseline?: { readonly release: string; readonly fails: boolean };
  /** A later release that passes, although no known defect explains why. */
  readonly passesOn?: string;
  /** It did not come again in several repetitions. */
  readonly isUnrepeated?: true;
}

/** What one server has played among modelled peers. */
export interface EpisodesRecord {
  /** The episode whose history, messages and files the run has. */
  readonly episode: Episode;
  readonly episodes: number;
  readonly synchronizations: number;
  readonly playedMs: number;
  /** Of all that the model has. Absent if one given episode was played. */
  readonly situations?: {
    readonly met: number;
    readonly of: number;
    readonly unmet: readonly string[];
    readonly hasEachKind: boolean;
    /** The kinds of synchronization that were not met, each with its role: "observes; TRUNC". */
    readonly lacking?: readonly string[];
  };
  /** One for each known defect, and one for each other kind. */
  readonly failures: readonly EpisodeFailure[];
  readonly differences: readonly EpisodeFailure[];
  /** Failures that the baseline has in the same step, if the run only asks whether the build is worse. */
  readonly shared?: readonly EpisodeFailure[];
  /** Failures of the baseline that the build lacks. */
  readonly repaired?: readonly EpisodeFailure[];
  /** Why the peers cannot follow this build. */
  readonly unsupported?: string;
  /** The moves of one given episode that could not be taken. Absent if the server has deviated nonetheless. */
  readonly skipped?: readonly SkippedMove[];
  /** How often the tolerance "snapshots ahead of their logs" was needed. */
  readonly snapshotsAhead?: number;
}

/** With the messages and the log of the stored episode. */
export type EpisodesEvidence = EpisodesRecord & {
  readonly messages?: RecordedMessages | undefined;
  readonly logs?: readonly ReadServerLog[];
};

/** The gravest error in the log that no fault explains. A deviation is often only its consequence. */
function errorIn(logs: readonly ReadServerLog[]): string | undefined {
  const error = analyzeServerLogs(logs).findings?.find(({ severity }) => severity !== "warning");
  return error && fieldsOf(error.details as Json)["quote"]?.toString();
}

function findingOf(
  { kind, saw, allowed, episode, causes, baseline, passesOn, isUnrepeated }: EpisodeFailure,
  logged: string | undefined,
): Finding {
  const server = serverName(episode.setup.tested);
  const step = { step: episode.moves.length, move: describeStep(episode.setup.tested, episode.moves.at(-1)) };
  const isDoubtful = isUnrepeated === true && causes === undefined;
  const severity = kind === "differs-from-baseline" ? "warning" : isDoubtful ? "undecided" : "violation";
  const details = omitUndefined({ server, ...step, saw, allowed, baseline, passesOn, isUnrepeated, logged });
  return { kind, severity, blame: { all: [server] }, events: [], details, ...(causes && { causes }) };
}

/** Why it proves nothing that the server has not deviated. */
function doubtOf({ unsupported, skipped = [] }: EpisodesRecord): Failure | undefined {
  if (unsupported !== undefined) return undecided(`The peers cannot follow this build: ${unsupported}`);
  const [first, ...later] = skipped;
  if (first === undefined) return undefined;
  const others = later.length === 0 ? "" : `, nor could ${plural(later.length, "later step")}`;
  return undecided(
    `Step ${first.number}, '${describeMove(first.move)}', could not be taken${others}. So the episode was not repeated`,
  );
}

function describeLacking(kinds: readonly string[]): string {
  return `${plural(kinds.length, "kind")} of synchronization: ${inWords(kinds.map((kind) => `'${kind}'`))}`;
}

/** The model has judged each step while it was played. This concludes from what it has found. */
export function checkEpisodes(record: EpisodesEvidence): Verdict {
  const { episode, episodes, synchronizations, situations, failures, differences } = record;
  const { record: events, zeroMs } = record.messages ?? { record: [], zeroMs: 0 };
  const isLastWrong = failures[0]?.kind === "wrong-packet" || failures[0]?.kind === "truncates-committed";
  const last = {
    at: events.length,
    server: episode.setup.tested,
    event: isLastWrong ? events.at(-1) : undefined,
  };
  const endNs = Math.round(((events.at(-1)?.timeMs ?? zeroMs) - zeroMs) * 1e6);
  const isViolated = failures.some(
    ({ causes, isUnrepeated }) => causes === undefined && isUnrepeated !== true,
  );
  const tally = new ToleranceTally();
  tally.add("snapshots ahead of their logs", record.snapshotsAhead ?? 0);
  for (const { count } of record.shared ?? []) tally.add("failures that the baseline shares", count);
  return conclude({
    ...declared("answers-peers"),
    ...(situations?.lacking && { cover: describeLacking(situations.lacking) }),
    // Only the first is at the end of the stored episode. The others are in episodes of their own.
    findings: [...failures, ...differences].map((each) => ({
      ...findingOf(each, each === failures[0] ? errorIn(record.logs ?? []) : undefined),
      timeNs: each === failures[0] ? endNs : 0,
    })),
    ...(failures.length > 0 && { messages: messagesAround(events, last, zeroMs) }),
    failure: isViolated ? undefined : doubtOf(record),
    detail:
      situations === undefined
        ? plural(episode.moves.length, "step")
        : `met ${formatCount(situations.met)} of ${plural(situations.of, "situation")}`,
    covered: situations === undefined ? episode.moves.length : situations.hasEachKind ? situations.met : 0,
    counts: { episodes, synchronizations },
    ...tally.field,
  });
}
