import { type KnownIssue, type ServerDefect, asIssue, isFixedIn } from "../../model/defects/index.ts";
import { type Finding, blamedServers } from "../../model/findings/index.ts";
import { isPossibleIn } from "../known-issues.ts";
import { ListedEvents } from "../recorded-events.ts";
import type { OperationReference } from "../sentences/index.ts";
import type { Verdict } from "../verdict.ts";
import { concludeVerdict } from "./conclude.ts";
import { withConsequences } from "./consequences.ts";
import { type WrongData, findDamage } from "./damage.ts";
import { isEcho } from "./echoes.ts";
import { type CauseEvidence, Facts } from "./facts.ts";
import { type MetTrigger, sameMomentNs } from "./met-trigger.ts";
import { replayTriggers } from "./replays.ts";
import { type Sighting, findSightings, findSuspects, findTriggered } from "./symptoms.ts";
import { findTriggers } from "./triggers.ts";

/*
 * Terms. A *trigger* is a situation in which a known defect strikes, such as a disk error. A *symptom* is
 * a finding that the defect causes directly. A *sighting* is a symptom that follows its trigger. An
 * *echo* is the same incident, as another check reports it. `WrongData` tracks where a defect has left
 * wrong data, which can explain further findings.
 *
 * The steps are: find the triggers in the evidence, pair them with symptoms, and follow the wrong data that
 * these sightings leave. A defect then explains a finding if that is its sighting, an echo of one, or a
 * result of the wrong data. A symptom without its trigger only *resembles* the defect, and is not excused.
 */

/**
 * Says for each finding which known defect has caused it, and concludes the verdicts from that (README.md).
 * Nothing else in zabcheck decides a cause. It reads only the fields of findings, so a verdict without
 * findings is never excused.
 */
export function attribute(verdicts: readonly Verdict[], evidence: CauseEvidence = {}): readonly Verdict[] {
  const allFindings = verdicts.flatMap(({ findings = [] }) => findings);
  if (allFindings.length === 0) return verdicts;
  const facts = new Facts(evidence);
  const causes = new Causes(allFindings, facts);
  const resembledBy = (finding: Finding): readonly KnownIssue[] =>
    evidence.isEmbedded === true ? [] : causes.resembledBy(finding);

  const attributedVerdicts = verdicts.map((verdict) => {
    if (verdict.findings === undefined) return verdict;
    const findings = verdict.findings.map((finding) => withCauses(finding, causes.explain(finding)));
    return concludeVerdict(verdict, findings, resembledBy, facts.events);
  });
  return withConsequences(attributedVerdicts);
}

/** Replaces the causes of a finding. */
function withCauses(finding: Finding, causes: readonly string[]): Finding {
  const { causes: _, ...rest } = finding;
  return causes.length === 0 ? rest : { ...rest, causes: [...new Set(causes)] };
}

/** The errors of `DataTree.processTxn`. Only the leader checks versions and ACLs, before it logs a write. */
const treeErrors: ReadonlySet<string> = new Set(["NoNode", "NodeExists"]);

/** The known defects that a run has met. */
class Causes {
  readonly #facts: Facts;
  readonly #triggers: readonly MetTrigger[];
  readonly #sightings: readonly Sighting[];
  readonly #damage: readonly WrongData[];

  constructor(findings: readonly Finding[], facts: Facts) {
    this.#facts = facts;
    this.#triggers = [...findTriggers(findings, facts), ...replayTriggers(findings, facts)];
    this.#sightings = findings.flatMap((finding) => this.#asSymptom(finding));
    this.#damage = findDamage(this.#sightings, findings, facts);
  }

  /** The ids of the defects that explain a finding: as their symptom, or else as a consequence of one. */
  explain(finding: Finding): readonly string[] {
    if (finding.kind === "user-pattern") return this.#declaredCauses(finding);
    const sightings = this.#asSymptom(finding);
    if (sightings.length > 0) return sightings.map(({ defect }) => defect.id);
    // A warning is legal behaviour, so it needs no indirect explanation.
    if (finding.severity === "warning") return [];
    return this.#asConsequence(finding).map(({ defect }) => defect.id);
  }

  /** The causes that the user has given for a pattern, as far as the build can have these defects. */
  #declaredCauses({ blame, causes = [] }: Finding): readonly string[] {
    const releases = this.#facts.releases(blamedServers(blame));
    return causes.filter((id) => !this.#facts.fixed.includes(id) && isPossibleIn(releases, id));
  }

  /** The defects with this symptom that lack their trigger, or that the release has fixed. */
  resembledBy(finding: Finding): readonly KnownIssue[] {
    // Only a failed replay has a zxid. The other reasons not to start have nothing in common with it.
    if (finding.kind === "cannot-start" && finding.zxid === undefined) return [];
    const releases = this.#facts.releases(blamedServers(finding.blame));
    const triggered = findTriggered(finding, this.#triggers, this.#facts);
    return findSuspects(finding).flatMap(({ defect }) => {
      const isTriggered = triggered.some((sighting) => sighting.defect === defect);
      const because = this.#whyNotCause(defect, releases, isTriggered);
      return because === undefined ? [] : { ...asIssue(defect), because };
    });
  }

  /** Why a defect with the right symptom is not the cause. Undefined if it is not worth a mention. */
  #whyNotCause(defect: ServerDefect, releases: readonly string[], isTriggered: boolean): string | undefined {
    if (this.#facts.fixed.includes(defect.id))
      return isTriggered ? "--fixed says that this build has its fix" : undefined;
    // If nothing names the release, a defect is possible, but the build may also have its fix. So even a
    // defect that was triggered can fail to count as the cause.
    if (isPossibleIn(releases, defect.id))
      return isTriggered ? "the release is unknown" : `nothing shows its trigger: ${defect.needs}`;
    if (isTriggered && releases.every((release) => isFixedIn(release, defect)))
      return `${releases.join(", ")} has its fix, so this may be a regression`;
    return undefined;
  }

  /** A warning is legal and needs no cause. It counts only if it is its own trigger. */
  #asSymptom(finding: Finding): readonly Sighting[] {
    return findSightings(finding, finding.severity === "warning" ? [] : this.#triggers, this.#facts);
  }

  /**
   * The sightings that the finding echoes, and the wrong data that explain it or one of its *origins*. An
   * origin is a copy of the finding, moved to another server, time or kind at which the error may have
   * arisen.
   */
  #asConsequence(finding: Finding): readonly (Sighting | WrongData)[] {
    const echoed = this.#sightings.filter((sighting) => isEcho(finding, sighting, this.#facts));
    if (this.#damage.length === 0) return echoed;
    const origins = [
      finding,
      ...this.#laterResponses(finding),
      ...this.#failedCommits(finding),
      ...this.#localRefusals(finding),
    ];
    return [...echoed, ...this.#damage.filter((damage) => origins.some((origin) => damage.explains(origin)))];
  }

  /**
   * If responses contradict each other, the later one may be the wrong one. Returns a copy of the finding for
   * each later response, with that response's server and time.
   */
  #laterResponses(finding: Finding): readonly Finding[] {
    const { blame, details, events, timeNs } = finding;
    if (timeNs === undefined || this.#facts.events.length === 0) return [];
    if (!("oneOf" in blame)) return [];

    // The blame names no server if an unknown leader is among the suspects. The rival is still one of them.
    const rival = details?.["rival"] as OperationReference | undefined;
    const suspects = rival === undefined ? blame.oneOf : [...blame.oneOf, rival.server];

    const recordedEvents = new ListedEvents(this.#facts.events);
    return events.flatMap((index) => {
      const { time, server = "" } = recordedEvents.at(index);
      const isSuspect = time > timeNs && suspects.includes(server);
      return isSuspect ? { ...finding, blame: { all: [server] }, timeNs: time } : [];
    });
  }

  /**
   * A server sends no response for a write that fails on its own tree, and continues with the next request.
   * Returns a skipped response restated as each failed commit that its server logged at the same moment.
   */
  #failedCommits(finding: Finding): readonly Finding[] {
    const { kind, blame, timeNs } = finding;
    if (kind !== "skipped-response" || timeNs === undefined) return [];
    return this.#triggers
      .filter((trigger) => trigger.kind === "commit-failed" && blamedServers(blame).includes(trigger.server))
      .filter((trigger) => Math.abs(timeNs - trigger.timeNs) <= sameMomentNs)
      .map((trigger) => ({ ...finding, kind: "commit-failed", timeNs: trigger.timeNs }));
  }

  /**
   * A server answers a committed write with the result on its own tree. If that tree differs from the
   * leader's, the client can get an error for a logged write. Returns that response as a wrong result.
   */
  #localRefusals(finding: Finding): readonly Finding[] {
    if (finding.kind !== "failed-write-logged" || finding.path === undefined) return [];
    if (this.#facts.events.length === 0) return [];

    const recordedEvents = new ListedEvents(this.#facts.events);
    return finding.events
      .map((index) => recordedEvents.at(index))
      .filter(({ error = "", zxid }) => treeErrors.has(error) && zxid === finding.zxid)
      .map(({ time }) => ({ ...finding, kind: "wrong-write-result", timeNs: time }));
  }
}
