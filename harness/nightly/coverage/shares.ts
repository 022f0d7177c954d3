import { sumBy } from "../../../checkers/support/collections.ts";
import { type ClassCoverage, type JavaClass, type MethodId, referenceOf } from "../../../clusters/index.ts";
import type { CodeCoverage, Share } from "../../../results/nightly/index.ts";

/* What has run of a whole build. Only the servers' own packages count. */

const serverPackage = "org/apache/zookeeper/server/";
const unreachedMax = 20;

/** "DataTree" for "org/apache/zookeeper/server/DataTree". */
export function simpleName(className: string): string {
  return className.slice(className.lastIndexOf("/") + 1);
}

function outermost(className: string): string {
  return className.split("$", 1)[0]!;
}

/** Identifies a method in all nightly runs. */
export function keyOf({ className, name, descriptor }: MethodId): string {
  return `${className}.${name}${descriptor}`;
}

/** The methods that have run, for `sharesOf` in later nightly runs. */
export function reachedIn(report: readonly ClassCoverage[]): readonly string[] {
  return report.flatMap(({ name, methods }) =>
    methods.filter(({ hasRun }) => hasRun).map((method) => keyOf({ ...method, className: name })),
  );
}

/** Each package's share in this report, and the largest parts that have run neither here nor earlier. */
export function sharesOf(
  report: readonly ClassCoverage[],
  classes: readonly JavaClass[],
  reachedEarlier: readonly string[],
): Pick<CodeCoverage, "packages" | "unreached"> {
  const tools = offlineTools(report, classes);
  const counted = report.filter(({ name }) => name.startsWith(serverPackage) && !tools.has(outermost(name)));
  const packageOf = ({ name }: ClassCoverage): string =>
    name.slice(serverPackage.length).split("/").slice(0, -1).join(".") || "server";
  const packages = [...Map.groupBy(counted, packageOf)].map(([name, members]) => ({
    name,
    lines: sumOf(members.map(({ lines }) => lines)),
    branches: sumOf(members.map(({ branches }) => branches)),
  }));
  return {
    packages: packages
      .filter(({ lines }) => lines.total > 0)
      .toSorted((a, b) => b.lines.total - a.lines.total),
    unreached: largestUnreached(counted, new Set([...reachedIn(report), ...reachedEarlier])),
  };
}

function sumOf(shares: readonly Share[]): Share {
  return { covered: sumBy(shares, ({ covered }) => covered), total: sumBy(shares, ({ total }) => total) };
}

/** The classes with a `main` that have not run, and that no class which has run refers to. */
function offlineTools(report: readonly ClassCoverage[], classes: readonly JavaClass[]): ReadonlySet<string> {
  const running = report.filter(({ methods }) => methods.some(({ hasRun }) => hasRun));
  const active = new Set(running.map(({ name }) => outermost(name)));
  const used = classes
    .filter(({ name }) => active.has(outermost(name)))
    .flatMap(({ methods }) => methods.flatMap(({ instructions }) => instructions))
    .flatMap((instruction) => referenceOf(instruction)?.owner ?? []);
  const online = new Set([...active, ...used]);
  const programs = report.filter(({ methods }) => methods.some(({ name }) => name === "main"));
  return new Set(programs.map(({ name }) => name).filter((name) => !online.has(name)));
}

/** A part is a class with its nested ones if none of that has run, or else a method. */
function largestUnreached(
  report: readonly ClassCoverage[],
  reached: ReadonlySet<string>,
): CodeCoverage["unreached"] {
  const parts = [...Map.groupBy(report, ({ name }) => outermost(name))].flatMap(([outer, nest]) => {
    const missed = nest.flatMap(({ name, methods }) =>
      methods
        .filter((method) => !reached.has(keyOf({ ...method, className: name })))
        .map((method) => ({ name: `${simpleName(name)}.${method.name}`, lines: method.lines.total })),
    );
    const isWhole = missed.length === sumBy(nest, ({ methods }) => methods.length);
    return isWhole ? [{ name: simpleName(outer), lines: sumBy(nest, ({ lines }) => lines.total) }] : missed;
  });
  return parts
    .filter(({ lines }) => lines > 0)
    .toSorted((a, b) => b.lines - a.lines)
    .slice(0, unreachedMax);
}
