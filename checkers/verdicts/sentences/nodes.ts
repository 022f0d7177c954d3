import type { Finding, FindingDetails } from "../../../model/findings/index.ts";
import { applicationName } from "../../../model/history/index.ts";
import { inWords } from "../../../model/plural.ts";
import type { Token } from "../../../model/recipes/index.ts";
import { type Sentences, seconds, shortSeconds } from "./words.ts";

/** The last fault before a finding, if there was one. */
export type LastFault = { label: string; timeNs: number } | undefined;

/** The details of findings about the nodes of an application. */
export interface NodeDetails {
  "two-leaders": {
    nodes: readonly string[];
    fromNs: number;
    forMs: number;
    role?: string;
    fault?: LastFault;
  };
  "no-leader": { waitedMs: number; role?: string };
  "node-failed": {
    node: string;
    how: string;
    isAsked: boolean;
    lastLine?: string | undefined;
    fault?: LastFault;
  };
  "node-missing": { node: string; waitedMs: number; sessions?: { connected: number; wanted: number } };
  "verify-failed": { how: string; lastLines: readonly string[] };
  "stale-token": {
    node: string;
    role: string;
    token: Token;
    other: string;
    earlier: Token;
    fault?: LastFault;
  };
  "lost-element": { element: number; writer: string; reader: string; timeNs: number; fault?: LastFault };
  "stale-element": { element: number; writer: string; reader: string; staleNs: number; fault?: LastFault };
  "vanished-element": { element: number; witness: string; reader: string; fault?: LastFault };
  "unexpected-element": { element: number; reader: string; fault?: LastFault };
  "counter-too-low": CounterRead;
  "counter-too-high": CounterRead;
}

type CounterRead = {
  value: number;
  least: number;
  most: number;
  isFinal: boolean;
  reader: string;
  fault?: LastFault;
};

/** Their sentences. */
export const nodeSentences: Sentences<NodeDetails> = {
  "two-leaders": ({ nodes, fromNs, forMs, role, fault }) =>
    `${nodes.join(" and ")} both ${role === undefined ? "led" : `held ${role}`} ${forMs === 0 ? "at" : `for ${seconds(forMs)} from`} ${seconds(fromNs / 1e6)}${after(fault)}`,
  "no-leader": ({ waitedMs, role }) =>
    `no node ${role === undefined ? "leads" : `holds ${role}`}, ${seconds(waitedMs)} after all faults have ended`,
  "node-failed": ({ node, how, isAsked, lastLine, fault }) =>
    `${node === applicationName ? "the application" : node} ended with ${how}${isAsked ? " when it was asked to end" : after(fault)}` +
    `${lastLine === undefined ? "" : `; it last wrote ${JSON.stringify(lastLine)}`} (see ${node}.log)`,
  "node-missing": ({ node, waitedMs, sessions }) =>
    `${node === applicationName ? "the application" : node} has ` +
    (sessions === undefined
      ? "not connected"
      : `only ${sessions.connected} of its ${sessions.wanted} sessions`) +
    ` again, ${seconds(waitedMs)} after all faults have ended`,
  "verify-failed": ({ how, lastLines }) =>
    `the verify command ended with ${how}${lastLines.length === 0 ? "" : `: ${lastLines.join(" / ")}`} (see verify.log)`,
  "stale-token": ({ node, role, token, other, earlier, fault }) =>
    `${node} got ${role} with the token ${token}, although ${other} had held it with ${earlier}${after(fault)}`,
  "lost-element": ({ element, writer, reader, timeNs, fault }) =>
    `the element ${element} is lost: ${writer} acknowledged it at ${seconds(timeNs / 1e6)}` +
    `${after(fault, (fault?.timeNs ?? 0) > timeNs ? "before" : "after")}, and the final read through ${reader} lacks it`,
  "stale-element": ({ element, writer, reader, staleNs, fault }) =>
    `a read through ${reader} missed the element ${element}, which ${writer} had acknowledged ${shortSeconds(staleNs)} earlier${after(fault)}`,
  "vanished-element": ({ element, witness, reader, fault }) =>
    `a read through ${reader} lacks the element ${element}, which an earlier read through ${witness} had shown${after(fault)}`,
  "unexpected-element": ({ element, reader, fault }) =>
    `a read through ${reader} has the element ${element}, whose addition had failed or not begun${after(fault)}`,
  "counter-too-low": ({ value, least, isFinal, reader, fault }) =>
    `${isFinal ? "the final" : "a"} read through ${reader} gave ${value}, although ${least} additions had been acknowledged${after(fault)}`,
  "counter-too-high": ({ value, most, reader, fault }) =>
    `a read through ${reader} gave ${value}, although only ${most} additions can have happened${after(fault)}`,
};

/** True if the sentence of such a finding begins with the name of a node, which must keep its case. */
export function beginsWithNode({ kind, details }: Pick<Finding, "kind" | "details">): boolean {
  const node = details?.["node"];
  return kind === "two-leaders" || (node !== undefined && node !== applicationName);
}

/** ", through n1 and n2, after the fault ...", for a finding about a system's own operations. */
export function describeLoad(details: FindingDetails): string {
  const { load } = details as { load?: { through: readonly string[]; fault?: LastFault } };
  if (load === undefined) return "";
  return `${load.through.length === 0 ? "" : `, through ${inWords(load.through)}`}${after(load.fault)}`;
}

function after(fault: LastFault, relation: string = "after"): string {
  return fault === undefined
    ? ""
    : `, ${relation} the fault '${fault.label}' at ${seconds(fault.timeNs / 1e6)}`;
}
