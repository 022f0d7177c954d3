import { type BlockingCall, blockingCallKinds, formatFrame } from "../../../clusters/index.ts";
import type { CallDifference, ExceptionDifference } from "../../../results/nightly/index.ts";

/** What the servers did in one job. */
export interface Observation {
  readonly job: string;
  readonly calls: readonly BlockingCall[];
  /** How often they logged each class of exceptions. */
  readonly exceptions: ReadonlyMap<string, number>;
}

/** A difference, and one call that shows it. */
export interface FoundCall {
  readonly difference: CallDifference;
  readonly example: BlockingCall;
}

type Aspect = Pick<CallDifference, "by" | "name">;

const stackFramesMax = 4;

/** The ways in which a call is compared, the most telling first. */
function aspectsOf({ kind, monitors, thread, frames }: BlockingCall): readonly Aspect[] {
  // The compiler numbers lambdas and accessors, so an unrelated change renames them.
  const written = frames.map(({ method }) => method).filter((method) => !/\$\d/.test(method));
  return [
    // A plain Object tells a reader least.
    ...monitors
      .toSorted((a, b) => Number(a === "Object") - Number(b === "Object"))
      .map((name) => ({ by: "monitor", name }) as const),
    { by: "thread", name: thread },
    // Which caller fills a stream's buffer is chance.
    ...(kind === "send" || kind === "write"
      ? []
      : [{ by: "stack", name: written.slice(0, stackFramesMax).join(" < ") } as const]),
  ];
}

/** Two runs of one build often differ in these, so they count only below a changed method. */
function isNoisy({ kind }: BlockingCall, { by }: Aspect): boolean {
  return by === "stack" || kind === "close" || kind === "write";
}

function keyOf({ kind }: BlockingCall, { by, name }: Aspect): string {
  return `${kind} ${by} ${name}`;
}

function keysIn({ calls }: Observation): ReadonlySet<string> {
  return new Set(calls.flatMap((call) => aspectsOf(call).map((aspect) => keyOf(call, aspect))));
}

/**
 * The calls that each job of one build has made, and no job of the other. `changed` has the methods that
 * differ, as "DataTree.serialize". One change has many effects, so the most telling
 * one of each changed method comes first.
 */
export function callDifferences(
  build: readonly Observation[],
  baseline: readonly Observation[],
  changed: ReadonlySet<string>,
): readonly FoundCall[] {
  const all = [...onlyIn(build, baseline, changed, "new"), ...onlyIn(baseline, build, changed, "gone")];
  const byMethod = Map.groupBy(all, ({ difference }) => difference.changedMethod);
  const placeOf = (found: FoundCall): number => byMethod.get(found.difference.changedMethod)!.indexOf(found);
  return all.toSorted((a, b) => placeOf(a) - placeOf(b));
}

function onlyIn(
  these: readonly Observation[],
  others: readonly Observation[],
  changed: ReadonlySet<string>,
  change: CallDifference["change"],
): readonly FoundCall[] {
  const [inThese, inOthers] = [these.map(keysIn), others.map(keysIn)];
  const differs = (key: string): boolean =>
    inThese.every((keys) => keys.has(key)) && !inOthers.some((keys) => keys.has(key));
  const found = new Map<string, FoundCall>();
  for (const example of these.flatMap(({ calls }) => calls)) {
    const changedMethod = example.frames.find(({ method }) => changed.has(method))?.method;
    // A call under a new monitor mostly has a new stack too, which says nothing more.
    const aspect = aspectsOf(example).find(
      (each) => differs(keyOf(example, each)) && (changedMethod !== undefined || !isNoisy(example, each)),
    );
    if (aspect === undefined || found.get(keyOf(example, aspect))?.difference.changedMethod !== undefined)
      continue;
    const stack = example.frames.map(formatFrame);
    const difference = {
      change,
      call: example.kind,
      ...aspect,
      stack,
      ...(changedMethod && { changedMethod }),
    };
    found.set(keyOf(example, aspect), { difference, example });
  }
  const rank = ({ difference }: FoundCall): number => ["monitor", "thread", "stack"].indexOf(difference.by);
  const kindRank = ({ example }: FoundCall): number => blockingCallKinds.indexOf(example.kind);
  return [...found.values()].toSorted((a, b) => rank(a) - rank(b) || kindRank(a) - kindRank(b));
}

/** An exception is frequent from this count in one job. A shutdown of the baseline may cause a stray one. */
const exceptionCounts = { frequentMin: 10, strayMax: 1 };

/** The exceptions that are frequent in each job of the build, and absent from the baseline. */
export function exceptionDifferences(
  build: readonly Observation[],
  baseline: readonly Observation[],
): readonly ExceptionDifference[] {
  return [...(build[0]?.exceptions.keys() ?? [])].flatMap((name) => {
    const countIn = ({ exceptions }: Observation): number => exceptions.get(name) ?? 0;
    const count = Math.min(...build.map(countIn));
    const baselineCount = Math.max(0, ...baseline.map(countIn));
    const differs = count >= exceptionCounts.frequentMin && baselineCount <= exceptionCounts.strayMax;
    return differs ? { name, count, baselineCount, jobs: build.map(({ job }) => job) } : [];
  });
}
