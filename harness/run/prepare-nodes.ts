import { InputError, applicationName } from "../../model/index.ts";
import { hasNamedNodes, nodeNamesOf } from "../../results/index.ts";
import { hintOfNames } from "../io/terminal/names.ts";
import { chooseFaults } from "../schedules/choose-faults.ts";
import {
  type ClientFault,
  type TimedClientFault,
  isClientFault,
  leaderTarget,
} from "../schedules/client-faults.ts";
import { drawNodeFaults } from "../schedules/node-faults.ts";
import type { Schedule } from "../schedules/schedule.ts";
import type { NodeDefinition } from "../workloads/nodes/application-node.ts";
import type { RunSpec } from "./spec.ts";

/** The nodes that a run starts. */
export function nodesOf(spec: RunSpec): readonly NodeDefinition[] {
  return nodeNamesOf(spec).map((name) => ({
    name,
    command: name === applicationName ? spec.app : textFor(name, spec.nodes),
    image: textFor(name, spec.nodeImages) ?? spec.programImage,
  }));
}

function textFor(name: string, texts: RunSpec["nodes"] = {}): string | undefined {
  return Object.hasOwn(texts, name) ? texts[name] : undefined;
}

/** A script of `--app` may not be made for a restart. So it gets only the faults that the user names. */
export function familiesOfNodes(spec: RunSpec): readonly ClientFault[] {
  return spec.faults === "all" && !hasNamedNodes(spec) ? [] : chooseFaults(spec.faults).clientFaults;
}

/** The faults of a run's nodes, if their sessions have this timeout. */
export function faultsOfNodes(spec: RunSpec, sessionMs: number): readonly TimedClientFault[] {
  const isNamed = hasNamedNodes(spec);
  return drawNodeFaults(familiesOfNodes(spec), {
    seed: spec.seed,
    time: spec.time,
    sessionMs,
    names: nodeNamesOf(spec).filter((name) => name !== applicationName || !isNamed),
    knowsLeader: isNamed && knowsLeader(spec),
    wholeRound: isNamed,
    lengthMs: spec.faultLength,
  });
}

function knowsLeader({ probe, election }: RunSpec): boolean {
  return (probe ?? election) !== undefined;
}

/** True if a fault must see the packets of the nodes. */
export function losesReplies(spec: RunSpec, schedule: Schedule | undefined): boolean {
  return (
    familiesOfNodes(spec).includes("lose-reply") ||
    schedule?.faults.some(({ family }) => family === "lose-reply") === true ||
    schedule?.steps.some((step) => step.do === "node" && step.act === "lose-reply") === true
  );
}

const planKeys = ["target", "request"];

/** Throws InputError if a schedule names a node that the run lacks. */
export function requireNodes(spec: RunSpec, { faults, steps }: Schedule): void {
  const names = nodeNamesOf(spec);
  const timed = names.length === 0 ? [] : faults.filter(({ family }) => isClientFault(family));
  const unknownKey = timed.flatMap(({ plan }) => Object.keys(plan)).find((key) => !planKeys.includes(key));
  if (unknownKey !== undefined)
    throw new InputError(
      `a fault's plan has the unknown key '${unknownKey}'`,
      hintOfNames(unknownKey, planKeys),
    );
  const targets = [
    ...timed.flatMap(({ plan }) => plan["target"] ?? []).map(String),
    ...steps.flatMap((step) => (step.do === "node" ? step.node : [])),
  ];
  for (const target of targets) {
    if (names.length === 0)
      throw new InputError(`the schedule names the node ${target}`, "give it with --node");
    if (target === leaderTarget && !knowsLeader(spec))
      throw new InputError("the schedule names the node that leads", "add --probe or --election");
    if (target !== leaderTarget && !names.includes(target))
      throw new InputError(`the schedule names the unknown node '${target}'`, hintOfNames(target, names));
  }
}
