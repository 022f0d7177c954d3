import type { Finding } from "../../../model/findings/index.ts";
import { applicationName } from "../../../model/history/index.ts";
import { type Sentences, seconds } from "./words.ts";

/** The last fault before a finding, if there was one. */
export type LastFault = { label: string; timeNs: number } | undefined;

/** The details of findings about the nodes of an application. */
export interface NodeDetails {
  "two-leaders": { nodes: readonly string[]; fromNs: number; forMs: number; fault?: LastFault };
  "no-leader": { waitedMs: number };
  "node-failed": {
    node: string;
    how: string;
    isAsked: boolean;
    lastLine?: string | undefined;
    fault?: LastFault;
  };
  "node-missing": { node: string; waitedMs: number; sessions?: { connected: number; wanted: number } };
  "verify-failed": { how: string; lastLines: readonly string[] };
}

/** Their sentences. */
export const nodeSentences: Sentences<NodeDetails> = {
  "two-leaders": ({ nodes, fromNs, forMs, fault }) =>
    `${nodes.join(" and ")} both led ${forMs === 0 ? "at" : `for ${seconds(forMs)} from`} ${seconds(fromNs / 1e6)}${after(fault)}`,
  "no-leader": ({ waitedMs }) => `no node leads, ${seconds(waitedMs)} after all faults have ended`,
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
};

/** True if the sentence of such a finding begins with the name of a node, which must keep its case. */
export function beginsWithNode({ kind, details }: Pick<Finding, "kind" | "details">): boolean {
  const node = details?.["node"];
  return kind === "two-leaders" || (node !== undefined && node !== applicationName);
}

function after(fault: LastFault): string {
  return fault === undefined ? "" : `, after the fault '${fault.label}' at ${seconds(fault.timeNs / 1e6)}`;
}
