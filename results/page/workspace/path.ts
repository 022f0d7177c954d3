import {
  describeKind,
  loopLines,
  showCall,
  showValue,
  type Counterexample,
  type DescribedPath,
  type EncodedValue,
} from "../../../checkers/models/index.ts";

/** A row of the diagram: the state after a step (0 is the initial state), or a remark between steps. */
export type DiagramRow =
  | { readonly step: number }
  | { readonly remark: string; readonly tone: "bad" | "loop" | "end" };

/**
 * The rows from top to bottom. Most paths end at their violation. Two kinds continue:
 *
 * - A path with a `loop` violates liveness. Its last steps repeat forever.
 * - A path with a `trap` reaches a state from which a goal is unreachable. Its last steps show why.
 *
 * A `departure` is a step in which a variant differs from the correct model. Its remark borrows
 * the tone "loop", because it is not the violation itself.
 */
export function rowsOf(shownPath: DescribedPath): readonly DiagramRow[] {
  const { steps, length, trap, loop } = shownPath.path;
  const departure = shownPath.details.departure;
  // `length` counts the states up to the violation, including the initial one.
  const violationStep = length - 1;
  const rows: DiagramRow[] = [];
  for (let step = 0; step <= steps.length; step++) {
    rows.push({ step });
    if (departure?.step === step) rows.push({ remark: departure.sentence, tone: "loop" });
    // The next two remarks announce further steps.
    if (step === steps.length) break;
    if (trap !== undefined && step === violationStep)
      rows.push({ remark: "From here on, the goal is unreachable. The next steps show why.", tone: "bad" });
    if (loop !== undefined && step === violationStep) rows.push(loopRemark(loop, step));
    else if (loop?.at === step) rows.push({ remark: "The next steps repeat forever.", tone: "loop" });
  }
  const closing = closingRemark(shownPath);
  if (closing !== undefined) rows.push(closing);
  return rows;
}

/** The row that says how a path ends. A plain walk that found nothing has none. */
function closingRemark({ path, details }: DescribedPath): DiagramRow | undefined {
  const { steps, trap, loop, kind } = path;
  if (trap !== undefined) return { remark: trapEndings[trap], tone: "bad" };
  if (loop !== undefined && path.length > steps.length) return loopRemark(loop, steps.length);
  if (kind === "walk" && details.finding === undefined) return undefined;
  const sentence = details.finding?.sentence ?? describeKind(path);
  const earlier = path.length <= steps.length ? `At step ${path.length - 1}: ` : "";
  return { remark: `${earlier}${sentence}.`, tone: kind === "witness" ? "end" : "bad" };
}

function loopRemark(loop: NonNullable<Counterexample["loop"]>, steps: number): DiagramRow {
  return { remark: `${loopLines(loop, steps).map(capital).join(". ")}.`, tone: "loop" };
}

const trapEndings: { readonly [end in NonNullable<Counterexample["trap"]>]: string } = {
  stuck: "Here nothing can happen any more.",
  repeats: "From here on, the same states repeat forever.",
  cut: "Too many states follow to show why.",
};

export function capital(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

/** The state after a step; 0 is the initial one. */
export function stateAt({ initial, steps }: Counterexample, step: number): EncodedValue {
  return steps[step - 1]?.state ?? initial;
}

/** The entries of a state, with the engine's names: "role[s1]", "msgs[s1][s2]". */
export function entriesOf(state: EncodedValue): ReadonlyMap<string, EncodedValue> {
  const entries = new Map<string, EncodedValue>();
  for (const [name, value] of Object.entries(state as { readonly [name: string]: EncodedValue })) {
    collect(name, value, entries);
  }
  return entries;
}

/** A table is encoded with "#map". So is a JavaScript Map, but that also has a "#class", and is not split. */
interface EncodedTable {
  readonly "#map"?: readonly (readonly [key: EncodedValue, entry: EncodedValue])[];
  readonly "#class"?: string;
}

/** Splits a table by servers or clients into its entries: `role` into "role[s1]" and "role[s2]". */
function collect(name: string, value: EncodedValue, into: Map<string, EncodedValue>): void {
  const { "#map": table, "#class": className } = (value ?? {}) as EncodedTable;
  if (table === undefined || className !== undefined) {
    into.set(name, value);
    return;
  }
  for (const [key, entry] of table) collect(`${name}[${showValue(key)}]`, entry, into);
}

/** The variable that an entry belongs to: "msgs" of "msgs[s1][s2]". */
export function variableOf(entry: string): string {
  return entry.split("[", 1)[0]!;
}

/** A step in the model's words, or its name with its parameters. */
export function wordsAt({ path, words }: DescribedPath, step: number): string {
  const takenStep = path.steps[step - 1];
  if (takenStep === undefined) return "The initial state";
  return words[step - 1] ?? showCall(takenStep.action, takenStep.parameters);
}

/** What a step does, for readers who do not know the model; its words if there is no explanation. */
export function explainedAt(shownPath: DescribedPath, step: number): string {
  return (
    shownPath.details.steps[step - 1]?.explanation ??
    shownPath.words[step - 1] ??
    withoutNotation(wordsAt(shownPath, step))
  );
}

/** A text without the notation of TLA+: "[term 1, value v1]". */
export function withoutNotation(text: string): string {
  return text.replaceAll(" |-> ", " ").replaceAll('"', "").replaceAll("<<", "(").replaceAll(">>", ")");
}
