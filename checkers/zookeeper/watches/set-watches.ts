import type { WatchEventType } from "../../../model/index.ts";
import { groupBy } from "../../group-by.ts";
import type { MissedChange } from "./changes-while-disconnected.ts";
import type { Step } from "../history/steps.ts";
import { firstAfter, type WatchedChanges } from "./watched-changes.ts";
import { pathsOf, relativeZxidOf, type WatchList } from "./watch-kinds.ts";

/** The event by which a server must or may report that a watch in a setWatches has missed a change. */
interface ExpectedReport {
  readonly list: WatchList;
  readonly path: string;
  /** "unknown" if the replay cannot say how the znode has changed. */
  readonly type: WatchEventType | "unknown";
  /** True if it must be reported. */
  readonly isRequired: boolean;
  isDelivered: boolean;
}

/** What the replay and the history say about the changes that a client has missed. */
interface ReportSources {
  /** By setWatches. One is absent if the tree at its zxid is unknown. */
  readonly missedChanges: ReadonlyMap<Step, readonly MissedChange[]>;
  readonly changes: WatchedChanges;
  /** True if an ACL may hide the events of this path. */
  readonly mayHide: (path: string) => boolean;
}

/**
 * A setWatches that a server is answering. A client sends it after a reconnect, with its watches and the last
 * zxid that it has seen. For each watch, the server either reports a change that the client has missed, or
 * sets the watch again. Then it replies.
 *
 * This class matches the events with the expected reports. That can be ambiguous: if /a has a data watch and
 * a child watch, one NodeDeleted does not say which of them has fired.
 */
export class AnsweredSetWatches {
  readonly step: Step;
  readonly #reportsByPath: ReadonlyMap<string, readonly ExpectedReport[]>;
  readonly #deliveredPaths = new Set<string>();
  /** Paths of events that may be one of these reports, or may come from a watch that exists by now. */
  readonly doubtfulPaths: string[] = [];

  constructor(step: Step, sources: ReportSources) {
    this.step = step;
    this.#reportsByPath = groupBy(expectedReports(step, sources), ({ path }) => path);
  }

  #reportsFor(path: string): readonly ExpectedReport[] {
    return this.#reportsByPath.get(path) ?? [];
  }

  /** Takes an event as the report of a missed change. Returns false if none is left. */
  consume(type: WatchEventType, path: string): boolean {
    const candidates = this.#reportsFor(path).filter(
      (report) => !report.isDelivered && mayReportAs(report, type),
    );
    // A required report is matched first. If an optional one took the event, the required one would seem
    // missed.
    const match = candidates.find(({ isRequired }) => isRequired) ?? candidates[0];
    if (match === undefined) return false;
    match.isDelivered = true;
    this.#deliveredPaths.add(path);
    return true;
  }

  /** Missed changes that must still be reported. */
  undelivered(): readonly ExpectedReport[] {
    const requiredReports = [...this.#reportsByPath.values()].flat().filter(({ isRequired }) => isRequired);
    return requiredReports.filter(
      ({ isDelivered, path }) => !isDelivered && !this.doubtfulPaths.includes(path),
    );
  }

  markDoubtful(path: string): void {
    this.doubtfulPaths.push(path);
  }

  /** Whether the server has set a watch again, or has used it up to report a missed change. */
  fateOf(list: WatchList, path: string): "set" | "fired" | "unknown" {
    if (this.doubtfulPaths.includes(path)) return "unknown";
    const missedReport = this.#reportsFor(path).find((report) => report.list === list);
    if (missedReport === undefined) return "set";

    // A required report that never came is a finding already. Its watch counts as used up all the same.
    const hasFired = missedReport.isDelivered || missedReport.isRequired;
    if (hasFired) return this.#isOneOfSeveral(missedReport) ? "unknown" : "fired";
    // Its report was optional, but an event that was matched with another watch may have been that report.
    return this.#deliveredPaths.has(path) ? "unknown" : "set";
  }

  /** True if another watch of the path may have sent this report. */
  #isOneOfSeveral({ path, type }: ExpectedReport): boolean {
    if (type !== "unknown") return false;
    return this.#reportsFor(path).some((report) => !report.isDelivered && !report.isRequired);
  }
}

function expectedReports(step: Step, { missedChanges, changes, mayHide }: ReportSources): ExpectedReport[] {
  const missed = missedChanges.get(step);
  const isPredictable = (path: string): boolean =>
    missed !== undefined && !changes.isUncertain(path) && !mayHide(path);
  const reports: ExpectedReport[] = [];

  // Where the replay knows all changes of a path, it says exactly what the server reports.
  for (const { list, path, type } of missed ?? []) {
    if (isPredictable(path)) reports.push({ list, path, type, isRequired: true, isDelivered: false });
  }

  // For the other paths, any watch may report a change. It must do so only if a change is certain, and no
  // ACL can hide it. An exists watch never must, because its znode may be gone again.
  for (const list of ["data", "exists", "children"] as const) {
    for (const path of pathsOf(step, list)) {
      if (isPredictable(path)) continue;
      const isRequired = !mayHide(path) && list !== "exists" && hasChanged(step, list, path, changes);
      reports.push({ list, path, type: "unknown", isRequired, isDelivered: false });
    }
  }
  return reports;
}

function mayReportAs({ list, type }: ExpectedReport, delivered: WatchEventType): boolean {
  if (type !== "unknown") return type === delivered;
  if (list === "exists") return delivered === "NodeCreated";
  if (delivered === "NodeDeleted") return true;
  return delivered === (list === "data" ? "NodeDataChanged" : "NodeChildrenChanged");
}

/** True if something certainly changed between what the client had seen and the response. */
function hasChanged(step: Step, list: "data" | "children", path: string, changes: WatchedChanges): boolean {
  const reportable = changes.reportable(list, path);
  const first = reportable[firstAfter(reportable, relativeZxidOf(step))];
  return first !== undefined && first.zxid <= step.zxid;
}
