import type { ChangedMethod, ClassCoverage, MethodId } from "../../../clusters/index.ts";
import type { TestedChange } from "../../../results/nightly/index.ts";
import { simpleName } from "./shares.ts";

/** As in a stack trace: "DataTree.setWatches". */
export function frameOf({ className, name }: MethodId): string {
  return `${simpleName(className)}.${name}`;
}

/** The line tells overloads apart, and leads to the change. */
export function nameOf(method: ChangedMethod): string {
  const [line = 0] = method.changedLines;
  return line === 0 ? frameOf(method) : `${frameOf(method)}:${line}`;
}

/** A frame's line tells overloads apart. Without lines in the build, the name decides. */
export function isOnStack(
  method: MethodId & Pick<ChangedMethod, "lines">,
  stack: readonly string[],
): boolean {
  return stack.some((frame) => {
    const [name, line = 0] = frame.split(":");
    return name === frameOf(method) && method.lines.includes(Number(line));
  });
}

/** What a report says about a changed method. */
export interface Execution {
  readonly hasRun: boolean;
  /** For each changed line that JaCoCo counts: whether it has run. */
  readonly lines: readonly boolean[];
}

/** Undefined for a method that JaCoCo leaves out, such as an empty private constructor. */
export function executionOf(method: ChangedMethod, report: readonly ClassCoverage[]): Execution | undefined {
  const owner = report.find(({ name }) => name === method.className);
  const hasRun = owner?.methods.find(
    ({ name, descriptor }) => name === method.name && descriptor === method.descriptor,
  )?.hasRun;
  if (hasRun === undefined) return undefined;
  // A lambda shares its lines with the method around it.
  const lines = method.changedLines.flatMap((line) => owner!.linesOfFile.get(line) ?? []);
  return { hasRun, lines: lines.map((hasLineRun) => hasLineRun && hasRun) };
}

/**
 * What has become of the changed methods. `stacks` has one for each fault, and `logged` the frames in the
 * servers' logs. Server code comes first.
 */
export function testedChanges(
  changed: readonly ChangedMethod[],
  report: readonly ClassCoverage[],
  stacks: readonly (readonly string[])[],
  logged: readonly string[] = [],
): readonly TestedChange[] {
  const isOfServer = ({ className }: MethodId): number => Number(className.includes("/server/"));
  return changed
    .toSorted((a, b) => isOfServer(b) - isOfServer(a))
    .flatMap((method) => {
      const execution = executionOf(method, report);
      if (execution === undefined) return [];
      const interruptions = stacks.filter((stack) => isOnStack(method, stack)).length;
      const [covered, total] = [execution.lines.filter(Boolean).length, execution.lines.length];
      const thrown = method.changedLines.filter((line) =>
        logged.includes(`${frameOf(method)}:${line}`),
      ).length;
      return {
        name: nameOf(method),
        isNew: method.isNew,
        // A kill inside a method can come before JaCoCo has told us of it, and it misses a line that throws.
        hasRun: execution.hasRun || interruptions > 0 || isOnStack(method, logged),
        changedLines: { covered: Math.max(covered, Math.min(thrown, total)), total },
        interruptions,
      };
    });
}
