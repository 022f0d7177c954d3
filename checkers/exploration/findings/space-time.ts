import { nameOf, type Model, type Now } from "../../../model/specification/index.ts";
import { decodeValue, type EncodedValue } from "../states/value-codec.ts";
import type { EntryChange, Counterexample, CounterexampleStep } from "./counterexample.ts";

/**
 * A message, from the step that sent it to the step that received it. Steps are numbered from 1; 0 is the initial
 * state.
 */
export interface MessageArrow {
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  /** The step that received it; null if it is still in flight at the end. */
  readonly taken: number | null;
  /** True if the message was lost. */
  readonly lost: boolean;
  readonly text: string;
}

/** A counterexample as a space-time diagram (Lamport 1978): a lane for each actor, messages between them. */
export interface SpaceTime {
  readonly lanes: readonly string[];
  readonly arrows: readonly MessageArrow[];
  /** Steps that break the connection between two lanes. Explorations that an older zabcheck stored lack them. */
  readonly cuts?: readonly Cut[];
}

interface Cut {
  readonly step: number;
  readonly from: string;
  readonly to: string;
}

interface UnderWay {
  readonly sent: number;
  readonly text: string;
}

/**
 * Finds the lanes and the messages of a counterexample. What is appended to a channel is sent; what is removed from its
 * head is received.
 */
export function spaceTimeOf(model: Model<unknown>, counterexample: Counterexample): SpaceTime {
  const channel = model.presentation?.channel;
  const { arrows, cuts } = trafficOf(model, counterexample);
  const underWay = new Map<string, UnderWay[]>();
  const tell = (message: EncodedValue): string =>
    model.presentation?.message?.(decodeValue(message)) ?? JSON.stringify(message);
  for (const [entry, messages] of initialChannels(counterexample.initial, channel)) {
    underWay.set(
      entry,
      messages.map((message) => ({ sent: 0, text: tell(message) })),
    );
  }
  for (const [index, step] of counterexample.steps.entries()) {
    for (const change of step.changes) {
      const ends = endsOf(change.entry, channel);
      if (ends === undefined || !Array.isArray(change.before) || !Array.isArray(change.after)) continue;
      const queue = underWay.get(change.entry) ?? [];
      const removed = removedCount(change);
      for (const { sent, text } of queue.splice(0, removed)) {
        arrows.push({ ...ends, sent, taken: index + 1, lost: isLost(step, ends.to, removed), text });
      }
      const kept = (change.before as EncodedValue[]).length - removed;
      for (const message of (change.after as EncodedValue[]).slice(kept))
        queue.push({ sent: index + 1, text: tell(message) });
      underWay.set(change.entry, queue);
    }
  }
  for (const [entry, queue] of underWay) {
    const ends = endsOf(entry, channel);
    if (ends === undefined) continue;
    for (const { sent, text } of queue) arrows.push({ ...ends, sent, taken: null, lost: false, text });
  }
  return { lanes: lanesOf(model, counterexample, [...arrows, ...cuts]), arrows, cuts };
}

/** The messages and cuts that the model describes itself. */
function trafficOf(
  { presentation }: Model<unknown>,
  { initial, steps }: Counterexample,
): { arrows: MessageArrow[]; cuts: Cut[] } {
  const arrows: MessageArrow[] = [];
  const cuts: Cut[] = [];
  const stateAt = (step: number): Now<unknown> =>
    decodeValue(steps[step - 1]?.state ?? initial) as Now<unknown>;
  for (const [index, { action, parameters }] of steps.entries()) {
    const step = index + 1;
    const taken = { action, parameters: parameters.map(decodeValue) };
    for (const each of presentation?.traffic?.(stateAt(index), stateAt(step), taken) ?? []) {
      const { from, to, kind } = each;
      if (kind === "cut") cuts.push({ step, from, to });
      else if (kind === "send")
        arrows.push({ from, to, sent: step, taken: null, lost: false, text: each.text });
      else {
        const oldest = arrows.findIndex(
          (arrow) => arrow.from === from && arrow.to === to && arrow.taken === null,
        );
        if (oldest >= 0) arrows[oldest] = { ...arrows[oldest]!, taken: step, lost: kind === "lose" };
      }
    }
  }
  return { arrows, cuts };
}

/**
 * The number of messages that were removed from the head of a channel: the smallest number that explains the change.
 */
function removedCount({ before, after }: EntryChange): number {
  const olds = (before as EncodedValue[]).map((message) => JSON.stringify(message));
  const news = (after as EncodedValue[]).map((message) => JSON.stringify(message));
  for (let removed = 0; removed < olds.length; removed++) {
    if (olds.slice(removed).every((message, i) => news[i] === message)) return removed;
  }
  return olds.length;
}

function isLost(step: CounterexampleStep, to: string, removed: number): boolean {
  return step.fault || step.actor !== to || removed > 1;
}

function endsOf(entry: string, channel: string | undefined): { from: string; to: string } | undefined {
  const [, name, from, to] = /^(\w+)\[([^\]]+)\]\[([^\]]+)\]$/.exec(entry) ?? [];
  return name !== undefined && name === channel && from !== undefined && to !== undefined
    ? { from, to }
    : undefined;
}

function initialChannels(initial: EncodedValue, channel: string | undefined): [string, EncodedValue[]][] {
  if (channel === undefined) return [];
  const outer = (
    initial as { readonly [name: string]: { readonly "#map"?: readonly [EncodedValue, EncodedValue][] } }
  )[channel];
  const id = (key: EncodedValue): string => String((key as { readonly "#id": string })["#id"]);
  return (outer?.["#map"] ?? []).flatMap(([from, row]) =>
    ((row as { readonly "#map"?: readonly [EncodedValue, EncodedValue][] })["#map"] ?? []).flatMap(
      ([to, messages]) =>
        Array.isArray(messages)
          ? [[`${channel}[${id(from)}][${id(to)}]`, messages] as [string, EncodedValue[]]]
          : [],
    ),
  );
}

function lanesOf(
  model: Model<unknown>,
  { steps, kind }: Counterexample,
  links: readonly Pick<Cut, "from" | "to">[],
): string[] {
  const used = new Set<string>([
    ...steps.flatMap(({ actor }) => (actor === null ? [] : [actor])),
    ...links.flatMap(({ from, to }) => [from, to]),
  ]);
  // While a reader chooses the steps, the lanes stay where they are.
  if (kind === "walk") for (const member of model.identities[0]?.members ?? []) used.add(nameOf(member));
  const known = model.identities.flatMap(({ members }) => members.map(nameOf));
  const ordered = [
    ...known.filter((name) => used.has(name)),
    ...[...used].filter((name) => !known.includes(name)),
  ];
  return steps.some(({ actor }) => actor === null) ? [...ordered, ""] : ordered;
}
