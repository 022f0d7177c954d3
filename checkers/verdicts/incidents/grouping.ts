import { type Finding, evidenceSources, sourceOf } from "../../../model/findings/index.ts";
import { getOrCreate, minBy } from "../../support/collections.ts";
import { type Verdict, isNewViolation } from "../verdict.ts";
import { Proof, isEarlier, isVague } from "./proof.ts";
import { type Subject, commonFields, subjectOf } from "./subject.ts";

/** The findings of one subject. */
interface Group extends Subject {
  readonly findings: readonly Finding[];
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
      getOrCreate(subjects, subject.title, () => ({ subject, findings: [] })).findings.push(finding);
    }
  const groups = [...subjects.values()].map(({ subject, findings }) => ({
    ...subject,
    findings,
    proof: new Proof(subject, findings),
  }));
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

/** The order of the groups that could name an incident: telling, deep, early, and certain of its server. */
function rankOf(group: Group): readonly number[] {
  const { findings } = group;
  const first = firstOf(findings);
  const sources = new Set(findings.map((finding) => sourceOf(finding.kind)));
  const depth = evidenceSources.findIndex((source) => sources.has(source));
  return [
    Number(isVague(group, first)),
    depth,
    first.timeNs ?? Number.MAX_VALUE,
    Number("oneOf" in first.blame),
  ];
}

function firstOf(findings: readonly Finding[]): Finding {
  return minBy(findings, ({ timeNs = Number.MAX_VALUE }) => timeNs)!;
}

function accountsFor(incident: readonly Group[], group: Group): boolean {
  if (incident.some((other) => followsFromField(group, other))) return true;
  return group.findings.every((finding) => incident.some(({ proof }) => proof.covers({ ...group, finding })));
}

/**
 * True if the results of `group` follow from a field that is wrong in `other`, and that few bugs change. A
 * response shows that field only when a client happens to read it, so only a disk dates it.
 */
function followsFromField(group: Group, other: Group): boolean {
  const { dependsOn } = group;
  if (dependsOn === undefined || dependsOn !== other.field || commonFields.has(dependsOn)) return false;
  const first = firstOf(other.findings);
  return sourceOf(first.kind) !== "disks" || !isEarlier(firstOf(group.findings), first);
}
