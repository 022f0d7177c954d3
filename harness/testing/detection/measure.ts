import { type Outcome, type Verdict, outcomeOf } from "../../../checkers/index.ts";
import { type Event, messageOf } from "../../../model/index.ts";
import { type CheckerByEvidence, checkersOf } from "./adapter.ts";
import { applyChange } from "./corruption.ts";
import type { Corruption } from "./draw.ts";
import { exchangesIn } from "./exchanges.ts";
import type { StockRecording } from "./recordings.ts";
import { type EvidenceName, viewOf } from "./views.ts";

export interface Judgement {
  /** "error" if a checker threw, which never counts as found. */
  readonly outcome: Outcome | "error";
  /** The verdicts that do not hold, or the error's message. */
  readonly detail: string;
}

export type Judgements = ReadonlyMap<EvidenceName, Judgement>;

/** How a recording is judged without a corruption. */
export interface Baseline {
  readonly checkers: CheckerByEvidence;
  readonly judgements: Judgements;
}

export async function baselineOf(
  recording: StockRecording,
  evidences: readonly EvidenceName[],
): Promise<Baseline> {
  const checkers = await checkersOf(recording);
  const servers = [...new Set(exchangesIn(recording.events).map(({ response }) => response.server!))];
  const judgements = new Map<EvidenceName, Judgement>();
  for (const evidence of evidences) {
    const viewpoints = evidence === "server" ? servers : servers.slice(0, 1);
    const views = viewpoints.map((server) => viewOf(recording.events, evidence, server));
    judgements.set(evidence, await judge(checkers[evidence], views));
  }
  return { checkers, judgements };
}

/** After a false alarm, every corruption would seem to be found. */
export function isUsable({ outcome }: Judgement): boolean {
  return outcome === "holds" || outcome === "unknown";
}

/** Judges a corrupted history by each evidence whose baseline is usable. */
export async function judgeCorruption(corruption: Corruption, baseline: Baseline): Promise<Judgements> {
  const events = applyChange(corruption.recording.events, corruption);
  const judgements = new Map<EvidenceName, Judgement>();
  for (const [evidence, uncorrupted] of baseline.judgements) {
    if (!isUsable(uncorrupted)) continue;
    const view = viewOf(events, evidence, corruption.event.server!);
    judgements.set(evidence, await judge(baseline.checkers[evidence], [view]));
  }
  return judgements;
}

async function judge(
  check: CheckerByEvidence[EvidenceName],
  views: readonly (readonly Event[])[],
): Promise<Judgement> {
  try {
    const verdicts: Verdict[] = [];
    for (const view of views) verdicts.push(...(await check(view)));
    const failed = verdicts.filter(({ verdict }) => verdict !== "holds");
    return {
      outcome: outcomeOf(verdicts),
      detail: failed.map(({ name, detail }) => `${name}: ${detail}`).join("; "),
    };
  } catch (error) {
    return { outcome: "error", detail: messageOf(error) };
  }
}
