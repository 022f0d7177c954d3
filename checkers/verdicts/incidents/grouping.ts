import { type Finding, evidenceSources, sourceOf } from "../../../model/findings/index.ts";
import { minBy } from "../../support/collections.ts";
import { type Verdict, isNewViolation } from "../verdict.ts";
import { Proof, isEarlier, isVague } from "./proof.ts";
import { type Subject, commonFields, subjectOf } from "./subject.ts";

/** The findings of one subject. */
interface Group extends Subject {
  readonly findings: readonly Finding[];
  /** The earliest one. */
  readonly first: Finding;
  /** The position of its deepest evidence in `evidenceSources`. */
  readonly depth: number;
  readonly proof: Proof;
}

/**
 * Gives each new violation the title of its incident (README.md). It needs all findings, with their times and
 * causes, so call it before `storedVerdict`.
 */
export function withIncidents(verdicts: readonly Verdict[]): readonly Verdict[] {
  const subjects = new Map<string, { subject: Subject; findings: Finding[] }>();
  for (const { name, findings = [] } of verdicts)
    for (const finding of findings.filter(isNewViolation)) {
      const subject = subjectOf(finding, name);
      subjects.getOrInsertComputed(subject.title, () => ({ subject, findings: [] })).findings.push(finding);
    }
  const groups = [...subjects.values()].map(({ subject, findings }) => toGroup(subject, findings));
  const titles = new Map<Finding, string>();
  for (const incident of joinGroups(groups))
    for (const { findings } of incident) for (const each of findings) titles.set(each, incident[0]!.title);

  const titled = (finding: Finding): Finding => {
    const incident = titles.get(finding);
    return incident === undefined ? finding : { ...finding, incident };
  };
  return verdicts.map((verdict) =>
    verdict.findings === undefined ? verdict : { ...verdict, findings: verdict.findings.map(titled) },
  );
}

/**
 * A group joins an incident only if that accounts for every one of its findings. So a second bug keeps its
 * own incident as soon as it shows once on its own. The first group of an incident names it.
 */
function joinGroups(groups: readonly Group[]): readonly (readonly Group[])[] {
  const ranks = new Map(groups.map((group) => [group, rankOf(group)]));
  const byRank = (a: Group, b: Group): number =>
    ranks
      .get(a)!
      .map((value, at) => value - ranks.get(b)![at]!)
      .find((difference) => difference !== 0) ?? 0;
  const incidents = groups.toSorted(byRank).map((group) => [group]);
  // Each round removes one incident. The last one that can join goes first, so that the best title stays.
  for (let pair = nextToJoin(incidents); pair !== undefined; pair = nextToJoin(incidents)) {
    pair.into.push(...pair.joining);
    incidents.splice(incidents.indexOf(pair.joining), 1);
  }
  return incidents;
}

function nextToJoin(incidents: readonly Group[][]): { joining: Group[]; into: Group[] } | undefined {
  for (const joining of incidents.toReversed()) {
    const into = incidents.find(
      (other) => other !== joining && joining.every((group) => accountsFor(other, group)),
    );
    if (into !== undefined) return { joining, into };
  }
  return undefined;
}

/** The order of the groups that could name an incident: specific, deep, early, and certain of its server. */
function rankOf(group: Group): readonly number[] {
  const { first } = group;
  return [
    Number(isVague(group, first)),
    group.depth,
    first.timeNs ?? Number.MAX_VALUE,
    Number("oneOf" in first.blame),
  ];
}

function toGroup(subject: Subject, findings: readonly Finding[]): Group {
  const sources = new Set(findings.map(({ kind }) => sourceOf(kind)));
  return {
    ...subject,
    findings,
    first: minBy(findings, ({ timeNs = Number.MAX_VALUE }) => timeNs)!,
    depth: evidenceSources.findIndex((source) => sources.has(source)),
    proof: new Proof(subject, findings),
  };
}

function accountsFor(incident: readonly Group[], group: Group): boolean {
  if (incident.some((other) => followsFromField(group, other))) return true;
  const { first } = group;
  // A vague title would hide a specific one.
  if (isVague(incident[0]!, incident[0]!.first) && !isVague(group, first)) return false;
  // The first sign of a bug keeps its title, unless deeper evidence says more.
  const isFirstSign = incident.every(
    (other) => other.depth >= group.depth && (first.timeNs ?? NaN) < (other.first.timeNs ?? NaN),
  );
  if (isFirstSign && !isVague(group, first)) return false;
  return group.findings.every((finding) => incident.some(({ proof }) => proof.covers({ ...group, finding })));
}

/**
 * True if the results of `group` follow from a field that few bugs change, and `other` is about it too. A
 * response shows that field only when a client happens to read it, so only a disk dates it.
 */
function followsFromField(group: Group, other: Group): boolean {
  const { dependsOn } = group;
  if (dependsOn === undefined || commonFields.has(dependsOn)) return false;
  if (dependsOn !== other.field) return dependsOn === other.dependsOn;
  const { first } = other;
  return sourceOf(first.kind) !== "disks" || !isEarlier(group.first, first);
}
