import { writeFileSync } from "node:fs";
import { Command, Option } from "commander";
import { encodeEvent, encodeHeader } from "../../../model/index.ts";
import { applyChange } from "./corruption.ts";
import { type Corruption, drawCorruptions } from "./draw.ts";
import { type Baseline, baselineOf, isUsable, judgeCorruption } from "./measure.ts";
import { type StockRecording, readRecording, storedFolders } from "./recordings.ts";
import { type JudgedCorruption, describeCorruption, isFound, legend, tableOf } from "./table.ts";
import { type EvidenceName, evidenceNames, viewOf } from "./views.ts";

interface DetectionFlags {
  readonly seed: string;
  readonly size: number;
  readonly kind?: string;
  readonly recording?: string;
  readonly evidence?: readonly EvidenceName[];
  readonly misses?: true;
  readonly only?: readonly string[];
  readonly write?: string;
}

const command = new Command("npm run test:detection --")
  .argument("[folder...]", "directories of healthy runs, instead of the stored recordings")
  .option("--seed <number>", "the seed of the draw", "1")
  .option("--size <number>", "how many corruptions are drawn, before the filters", Number, 2400)
  .option("--kind <pattern>", "only the kinds that match this regular expression")
  .option("--recording <pattern>", "only the recordings that match this regular expression")
  .addOption(new Option("--evidence <name...>", "only this evidence, and the logs").choices(evidenceNames))
  .option("--misses", "list each corruption that some evidence missed")
  .option("--only <number...>", "only the corruptions with these numbers, with their verdicts")
  .option("--write <file>", "with --only: write the corrupted history, as the first --evidence shows it")
  .parse();
const flags = command.opts<DetectionFlags>();
if (flags.write !== undefined && flags.only?.length !== 1)
  command.error("--write needs --only with one number");
const evidences = evidenceNames.filter((name) => name === "logs" || (flags.evidence?.includes(name) ?? true));

console.log(`seed ${flags.seed}`);
const folders = command.args.length > 0 ? command.args : storedFolders();
const recordings = await Promise.all(folders.map(readRecording));
const corruptions = drawCorruptions(recordings, flags.seed, flags.size).filter(isChosen);
if (corruptions.length === 0) command.error("no corruption matches these options");
if (flags.write !== undefined) writeHistory(flags.write, corruptions[0]!);

const baselines = new Map<StockRecording, Baseline>();
for (const recording of recordings) {
  if (corruptions.some((each) => each.recording === recording))
    baselines.set(recording, await verify(recording));
}
const results: JudgedCorruption[] = [];
for (const corruption of corruptions) results.push(await measure(corruption));

if (flags.only === undefined) {
  console.log(`\n${tableOf(results, evidences, ({ recording }) => recording.name)}`);
  console.log(`\n${tableOf(results, evidences, ({ message }) => message)}`);
  console.log(`\n${tableOf(results, evidences, ({ kind }) => kind)}`);
  console.log(`\n${legend}`);
}

function isChosen({ kind, recording, number }: Corruption): boolean {
  return (
    new RegExp(flags.kind ?? "").test(kind) &&
    new RegExp(flags.recording ?? "").test(recording.name) &&
    (flags.only?.includes(String(number)) ?? true)
  );
}

function writeHistory(file: string, corruption: Corruption): void {
  const evidence = flags.evidence?.[0] ?? "whole";
  const events = applyChange(corruption.recording.events, corruption);
  const view = viewOf(events, evidence, corruption.event.server!);
  const header = encodeHeader(view === events ? undefined : { hasOneClock: true });
  writeFileSync(file, header + view.map(encodeEvent).join(""));
}

async function verify(recording: StockRecording): Promise<Baseline> {
  const baseline = await baselineOf(recording, evidences);
  const outcomes = [...baseline.judgements].map(([evidence, { outcome }]) => `${evidence}=${outcome}`);
  console.log(`uncorrupted ${recording.name}, ${recording.events.length} events: ${outcomes.join(" ")}`);
  for (const [evidence, judgement] of baseline.judgements) {
    if (judgement.outcome !== "holds") console.log(`  ${evidence}: ${judgement.detail}`);
    if (isUsable(judgement)) continue;
    console.log(`  FALSE ALARM: ${recording.name} is left out of the column "${evidence}"`);
    process.exitCode = 1;
  }
  return baseline;
}

async function measure(corruption: Corruption): Promise<JudgedCorruption> {
  const judgements = await judgeCorruption(corruption, baselines.get(corruption.recording)!);
  const result = { ...corruption, judgements };
  const hasError = [...judgements.values()].some(({ outcome }) => outcome === "error");
  const isMissed = [...judgements.keys()].some((evidence) => !isFound(result, evidence));
  if (hasError) process.exitCode = 1;
  if (hasError || flags.only !== undefined) {
    console.log(describeCorruption(result));
    for (const [evidence, { outcome, detail }] of judgements)
      console.log(`  ${evidence}: ${detail || outcome}`);
  } else if (flags.misses && isMissed) {
    console.log(describeCorruption(result));
  }
  return result;
}
