import { type Finding, inWords } from "../../../model/index.ts";
import { namesOf } from "../names-of.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type RefusalKind, refusalKinds, remedyFor } from "./refusals.ts";
import type { ExaminedServer } from "./server.ts";
import { canReplayAcls } from "./start.ts";
import { serverCoverage, undecidedOn, verdictFromFindings, violationOn } from "./verdicts.ts";

export function checkStarts(servers: readonly ExaminedServer[]): Verdict {
  const problems = servers.flatMap((server) => startProblemOf(server) ?? []);
  const starting = servers.filter(({ start }) => start?.starts === "yes" && start.doubt === undefined);
  const inPart = servers.filter(skipsAcls).length;
  return verdictFromFindings({
    name: "starts",
    findings: problems,
    coverage: serverCoverage(starting.length + problems.length, servers),
    counts: inPart === 0 ? undefined : { "without a replay of ACLs": inPart },
    detailIfHolds: describeStarts(starting),
  });
}

function describeStarts(starting: readonly ExaminedServer[]): string {
  const without = starting.filter(({ disk }) => disk?.config?.hasZooCfg !== true);
  const loads = `${namesOf(starting)} can load the data`;
  if (without.length === starting.length) return `${loads}; zoo.cfg, ports and permissions were not examined`;
  const missing = without.length === 0 ? "" : `the zoo.cfg of ${namesOf(without)}, `;
  return `${loads} with the given settings; ${missing}the JVM, hosts, ports, permissions and key stores were not examined`;
}

function skipsAcls({ start, disk, release }: ExaminedServer): boolean {
  return (
    start?.starts === "yes" && start.snapshot !== undefined && !canReplayAcls(disk!, start.snapshot, release)
  );
}

function startProblemOf({ name, start, release }: ExaminedServer): Finding | undefined {
  // If the prediction lacks a file instead of a setting, there is no finding. The server counts as not
  // examined.
  const doubt =
    start?.doubt ?? (start?.starts === "unknown" && start.needsSetting === true ? start : undefined);
  if (doubt !== undefined) {
    return undecidedOn([name], {
      kind: "cannot-start",
      details: { case: "may-not-start", server: name, reason: doubt.reason },
    });
  }
  if (start?.starts !== "no") return undefined;

  const { kind: refusal, file, offset, reason, failsAt } = start;
  const details = { server: name, release, refusal, file, offset, reason };
  const violation = violationOn([{ name }], { kind: "cannot-start", details });
  // Attribution recognizes a failed replay by the finding's zxid, so no other refusal gets one.
  const failsInReplay = file !== undefined && failsAt !== undefined;
  return failsInReplay ? { ...violation, file, zxid: failsAt } : violation;
}

/**
 * For each server that does not start, or has ended with a known error: what to do, and what may have caused
 * it.
 */
export function remediesFor(servers: readonly ExaminedServer[]): readonly string[] {
  return servers.flatMap((server) => {
    const forSettings = server.start?.doubt?.remedy;
    const advice = adviceFor(server) ?? (forSettings && `${forSettings}.`);
    return advice === undefined ? [] : [`${server.name}: ${advice}`];
  });
}

/** The setting that lets servers answer the words that they have refused. */
export function remediesForRefusedWords(servers: readonly ExaminedServer[]): readonly string[] {
  const refusing = servers.filter(({ status }) => status?.refused !== undefined);
  if (refusing.length === 0) return [];
  const words = [...new Set(refusing.flatMap(({ status }) => status!.refused!))];
  return [
    `${namesOf(refusing)} refused ${inWords(words)}. Add ${words.length === 1 ? "it" : "them"} to the setting 4lw.commands.whitelist, as in 4lw.commands.whitelist=${[...new Set(["srvr", "mntr", "conf", ...words])].join()}.`,
  ];
}

/** A disk that prevents the start decides. Otherwise the last state in the server's log does. */
function adviceFor({ start, now, disk, terms, incarnations }: ExaminedServer): string | undefined {
  if (start?.starts === "no")
    return start.remedy === undefined ? describeRemedy(refusalKinds[start.kind], disk) : `${start.remedy}.`;

  const { state, failedJoins } = now;
  const lastFailure = failedJoins > 0 ? terms.findLast(({ failure }) => failure !== undefined) : undefined;
  if (state === "joins" && lastFailure?.failedAt === "older leader")
    return "It has accepted a later epoch than its leader's. The others may have lost their data, so leave its files as they are. If the check one-history holds for all disks, restart the leader.";

  if (state !== "has failed") return undefined;
  // The disk does not explain the exit, or was not given. So we recognize the refusal by its logged error.
  const refusal = incarnations.at(-1)?.end?.refusal;
  return refusal && describeRemedy(refusalKinds[refusal]);
}

function describeRemedy(refusal: RefusalKind, disk?: ExaminedServer["disk"]): string {
  const causes = refusal.causes === undefined ? "" : ` Possible causes: ${refusal.causes}.`;
  return `${remedyFor(refusal, disk)}.${causes}`;
}
