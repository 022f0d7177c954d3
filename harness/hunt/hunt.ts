import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { OperationError } from "../../model/index.ts";
import type { Progress } from "../terminal/progress.ts";
import { translate } from "../translation/index.ts";
import { perform, performDrawn, type PerformedSteps } from "./drawn-runs.ts";
import { exploringCommand, reportOf, type FindEvidence } from "./find-report.ts";
import type { Find, HuntJournal } from "./journal.ts";
import { drawOrder, type Strategy } from "./message-orders.ts";
import { exploreRung, type ModelFind } from "./model-finds.ts";
import { rungs as allRungs, type Rung } from "./rungs.ts";

export interface HuntRequest {
  readonly release: string;
  readonly timeMs: number;
  readonly memoryBytesMax?: number;
  /** False to explore the model only. */
  readonly withServers: boolean;
  /** The folder with the results of runs. */
  readonly results: string;
  /** What to explore; by default every kind of fault within growing bounds. */
  readonly rungs?: readonly Rung[];
  /** What reproduces the model's finds; by default, servers in Docker. */
  readonly perform?: typeof perform;
}

/** An exploration gets at most this share of the time that is left, so that a large one does not use up the hunt. */
const shareMax = 0.25;
const confirmationRuns = 3;

/** Runs steps on stock servers. Undefined if there are no servers or no time is left. */
type Servers = (
  steps: readonly string[],
  seed: number,
  origin: string,
) => Promise<PerformedSteps | undefined>;

/**
 * Alternates between exploring the model and running random message orders on real servers, with equal time for each. Every
 * find goes into the journal and gets its own report.
 */
export async function hunt(
  journal: HuntJournal,
  request: HuntRequest,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const { release, results, rungs = allRungs, perform: confirm = perform } = request;
  const endAtMs = performance.now() + request.timeMs;
  const leftMs = (): number => (signal.aborted ? 0 : endAtMs - performance.now());
  const spentMs = { model: 0, servers: 0 };
  let hasServers = request.withServers;
  const withoutServers = (error: unknown): undefined => {
    if (!(error instanceof OperationError)) throw error;
    hasServers = false;
    progress.note(`only the model is explored from now on: ${error.message}`);
  };
  const servers: Servers = async (steps, seed, origin) => {
    if (!hasServers || leftMs() <= 0) return undefined;
    const performed = await confirm(release, steps, { seed, results, origin }, progress, signal).catch(
      withoutServers,
    );
    return signal.aborted ? undefined : performed;
  };
  while (leftMs() > 0) {
    const rung = rungs.find(({ name }) => journal.content.explored.every((each) => each.name !== name));
    if (rung === undefined && !hasServers) return;
    const began = performance.now();
    const usesModel = rung !== undefined && (!hasServers || spentMs.model <= spentMs.servers);
    if (usesModel) {
      const limits = {
        timeMs: Math.max(1000, shareMax * leftMs()),
        signal,
        ...(request.memoryBytesMax === undefined ? {} : { memoryBytesMax: request.memoryBytesMax }),
      };
      const { finds } = journal.content;
      const result = await exploreRung(release, rung, finds, limits, progress);
      for (const find of result.finds) {
        if (signal.aborted || finds.some(({ name }) => name === find.name)) continue;
        progress.note(`found ${find.name}: ${find.counterexample.property} is broken`);
        await keep(journal, find, { release, servers });
      }
      // An exploration that was interrupted is repeated when the hunt continues.
      if (!signal.aborted) journal.addExplored(result.explored);
    } else await searchOrders(journal, request, progress, signal).catch(withoutServers);
    spentMs[usesModel ? "model" : "servers"] += performance.now() - began;
  }
}

/** Records what the model shows. Then stock servers take the same steps, if they can. */
async function keep(
  journal: HuntJournal,
  { name, issues, parameters, counterexample, steps, meaning }: ModelFind,
  { release, servers }: { readonly release: string; readonly servers: Servers },
): Promise<void> {
  const { property } = counterexample;
  const find = { name, issues, property, by: "the model" };
  const translation = translate(parameters, counterexample);
  const schedule = "steps" in translation ? translation.steps : [];
  const evidence = { release, meaning, steps, schedule, command: exploringCommand(parameters, property) };
  const note = "obstacle" in translation ? translation.obstacle : "the model alone shows it";
  store(journal, { ...find, onServers: { shown: 0, runs: 0, note } }, evidence);
  const seen: { readonly detail: string; readonly directory: string }[] = [];
  for (let runs = 1; runs <= confirmationRuns && schedule.length > 0; runs++) {
    const performed = await servers(schedule, runs, name);
    if (performed === undefined) return;
    const { finds, directory } = performed;
    // Another known defect that breaks no promise does not confirm this one.
    const shows = finds.find((each) => each.verdict.verdict === "violated" || each.issues.includes(name));
    if (shows !== undefined) seen.push({ detail: shows.verdict.detail, directory });
    const [first] = seen;
    const onServers = { shown: seen.length, runs, note: first?.directory ?? directory };
    store(
      journal,
      { ...find, onServers },
      first === undefined ? evidence : { ...evidence, shown: first.detail },
    );
  }
}

/** The strategies take turns. */
async function searchOrders(
  journal: HuntJournal,
  { release, results }: HuntRequest,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const count = journal.content.drawn.length;
  const strategy: Strategy = count % 2 === 0 ? "delays" : "priorities";
  const seed = Math.floor(count / 2) + 1;
  const { drawn, finds } = await performDrawn(release, strategy, seed, results, progress, signal);
  if (signal.aborted) return;
  for (const { name, issues, verdict } of finds) {
    const known = journal.content.finds.find((each) => each.name === name);
    if (known !== undefined && known.onServers.shown > 0) continue;
    const onServers = { shown: 1, runs: 1, note: drawn.directory };
    store(
      journal,
      known === undefined
        ? { name, issues, property: verdict.name, by: `${strategy}, seed ${seed}`, onServers }
        : { ...known, onServers },
      {
        release,
        meaning: verdict.meaning ?? verdict.name,
        steps: [],
        schedule: drawOrder(strategy, seed),
        shown: verdict.detail,
        command: `zabcheck replay ${drawn.directory}`,
      },
      known === undefined ? "report.md" : "on-servers.md",
    );
    progress.note(`found ${name} on real servers: ${verdict.detail}`);
  }
  journal.addDrawn(drawn);
}

function store(journal: HuntJournal, find: Find, evidence: FindEvidence, file: string = "report.md"): void {
  const folder = join(journal.folder, find.name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, file), reportOf(find, evidence));
  if (evidence.schedule.length > 0) {
    writeFileSync(join(folder, "schedule.json"), `${JSON.stringify(evidence.schedule, null, 2)}\n`);
  }
  journal.putFind(find);
}
