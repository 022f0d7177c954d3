import { diffArrays } from "diff";
import type { JavaClass, Method } from "./javap.ts";
import {
  type NormalInstruction,
  closesLikeJava8,
  closesResources,
  normalForm,
  withoutClosing,
  withoutCompilerNumbers,
} from "./normal-form.ts";

/** A method of a build, as its class file names it. */
export interface MethodId {
  /** "org/apache/zookeeper/server/DataTree". */
  readonly className: string;
  readonly name: string;
  readonly descriptor: string;
}

export interface ChangedMethod extends MethodId {
  readonly isNew: boolean;
  /** Its lines in its source file; only 0 if the compiler has left them out. */
  readonly lines: readonly number[];
  /** Those with other instructions. For deleted code, that is the line after it. */
  readonly changedLines: readonly number[];
}

export interface CodeChanges {
  /** The methods of the newer build that are new, or do something else. */
  readonly changed: readonly ChangedMethod[];
  /** The methods that only the older build has. */
  readonly removed: readonly MethodId[];
  /** The number of methods in the newer build. */
  readonly methods: number;
}

interface NormalMethod {
  readonly id: MethodId;
  /** Equal for the same method in two builds. Lambdas and anonymous classes may share one. */
  readonly key: string;
  readonly code: readonly NormalInstruction[];
  readonly lines: readonly number[];
  /** Equal if two methods do the same. */
  readonly text: string;
}

/** Compares two builds. It ignores line numbers, log statements, and what the compiler decides. */
export function changesBetween(older: readonly JavaClass[], newer: readonly JavaClass[]): CodeChanges {
  const isFromJava8 = (build: readonly JavaClass[]): boolean =>
    build.some(({ methods }) => methods.some(closesLikeJava8));
  const closesDifferently = isFromJava8(older) !== isFromJava8(newer);
  const before = methodsOf(older, closesDifferently);
  const now = methodsOf(newer, closesDifferently);
  const gone = missingIn(now, before);
  const changed = missingIn(before, now).map(({ id, key, code, lines }): ChangedMethod => {
    const position = gone.findIndex((each) => each.key === key);
    const former = position === -1 ? undefined : gone.splice(position, 1)[0];
    return {
      ...id,
      isNew: former === undefined,
      lines,
      changedLines: changedLines(former?.code ?? [], code),
    };
  });
  return { changed, removed: gone.map(({ id }) => id), methods: now.length };
}

function missingIn(others: readonly NormalMethod[], methods: readonly NormalMethod[]): NormalMethod[] {
  const known = new Set(others.map(({ key, text }) => key + text));
  return methods.filter(({ key, text }) => !known.has(key + text));
}

/** These have the version, the date and the commit, so they differ in every build. */
const versionClasses = /^org\/apache\/zookeeper\/(Version$|version\/)/;

function methodsOf(build: readonly JavaClass[], ignoresClosing: boolean): readonly NormalMethod[] {
  const classes = new Map(build.map((each) => [each.name, each]));
  const owners = build.filter(
    ({ name, flags }) => !versionClasses.test(name) && !flags.includes("ACC_SYNTHETIC"),
  );
  return owners.flatMap((owner) =>
    owner.methods.filter(isWritten).map((method) => {
      const { name, descriptor, flags } = method;
      const whole = normalForm(method, owner, classes);
      const code = ignoresClosing && closesResources(method) ? withoutClosing(whole) : whole;
      const lock = flags.includes("ACC_SYNCHRONIZED") ? "synchronized\n" : "";
      return {
        id: { className: owner.name, name, descriptor },
        key: withoutCompilerNumbers(`${owner.name}.${name}:${descriptor}`),
        code,
        lines: linesOf(method.instructions),
        text: lock + code.map(wholeText).join("\n"),
      };
    }),
  );
}

/** True for a method whose code is in the sources. */
function isWritten({ name, flags, instructions }: Method): boolean {
  return instructions.length > 0 && (!flags.includes("ACC_SYNTHETIC") || name.startsWith("lambda$"));
}

function wholeText({ action, numbers }: NormalInstruction): string {
  return `${action} ${numbers}`;
}

function changedLines(before: readonly NormalInstruction[], now: readonly NormalInstruction[]): number[] {
  // One new statement shifts the numbers all over the method. So they count only if nothing else differs.
  const byAction = addedOrMoved(before, now, ({ action }) => action);
  const found = byAction.length > 0 ? byAction : addedOrMoved(before, now, wholeText);
  // If only `synchronized` differs, that concerns every line.
  return linesOf(found.length > 0 ? found : now);
}

function linesOf(code: readonly { readonly line: number }[]): number[] {
  return [...new Set(code.map(({ line }) => line))].toSorted((a, b) => a - b);
}

/** Differences by Myers's algorithm. A pure deletion gives the instruction after it. */
function addedOrMoved(
  before: readonly NormalInstruction[],
  now: readonly NormalInstruction[],
  textOf: (instruction: NormalInstruction) => string,
): readonly NormalInstruction[] {
  const parts = diffArrays(before.map(textOf), now.map(textOf));
  let at = 0;
  return parts.flatMap(({ added, removed, count }) => {
    if (removed) return now[at] ?? now.at(-1) ?? [];
    at += count;
    return added ? now.slice(at - count, at) : [];
  });
}
