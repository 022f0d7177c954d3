import { type PacketFault, type ProgramStep, copiesIn, parseProgramStep } from "../faults/program-steps.ts";
import type { Turns } from "../programs/task.ts";

/*
 * Which faults to try where. As in CHESS (Musuvathi and Qadeer, PLDI 2007), all executions with fewer
 * disturbances come first. As in LDFI (Alvaro et al., SIGMOD 2015), the places for one more fault come from
 * an execution that succeeded, so a second fault can strike the recovery from the first. Differs: there is no
 * lineage, so every packet is a place.
 */

/** A scenario with some faults among its steps. */
export interface FaultTrial {
  readonly scenario: string;
  readonly steps: readonly ProgramStep[];
  /** The steps that were added to the scenario as faults. */
  readonly faults: readonly ProgramStep[];
  /** The first step at which another fault may strike. */
  readonly from: number;
  /** Trials with the same key probably run the same code of the program. */
  readonly key: string;
}

/** The `from` of a scenario that is too slow for further faults. */
export const noMoreFaults: number = Infinity;

/** A packet that was seen during the step `at`. */
export interface FaultPlace extends Omit<PacketFault, "act"> {
  readonly at: number;
}

/** The last step of every trial. */
export const takeTurns: ProgramStep = { do: "program", act: "all take turns" };

/** The scenarios for at most this many copies, without faults. */
export function scenariosFor({ take }: Turns, copies: number): readonly FaultTrial[] {
  const two = "c0 joins, c1 joins";
  const three = "c0 joins, c1 joins, c2 joins";
  // Nobody can be asked to stop waiting for a lock.
  const middleGoes = take === "lead" ? "c1 leaves" : "expire c1";
  // A scenario without `from` takes seconds, and gets no further faults.
  const table: readonly (readonly [name: string, steps: string, from?: number])[] = [
    ["hand-over and rejoin", `${two}, c0 leaves, c0 joins, c1 leaves`, 0],
    ["a waiter in the middle goes", `${three}, ${middleGoes}, c0 leaves`, 2],
    ["the holder's session expires", `${two}, expire c0, c1 leaves`, 1],
    ["all servers are down", `${two}, outage, time passes`],
    ["a long hold", `${two}, time passes, time passes, time passes`],
    ["the holder is cut off", `${two}, disconnect c0, expire c0, time passes, resume c0`],
    ["the holder dies", `${two}, c0 dies, time passes`],
    ["a waiter in the middle dies", `${three}, c1 dies, time passes`],
    [
      "all sessions expire",
      `${two}, disconnect c0, disconnect c1, expire c1, expire c0, time passes, resume c0, resume c1`,
    ],
    ["all servers are down, with two waiters", `${three}, outage, time passes`],
  ];
  return table
    .map(([scenario, texts, from = noMoreFaults]) => {
      const steps = [...texts.split(", ").map((text) => parseProgramStep(text)!), takeTurns];
      return { scenario, steps, faults: [], from, key: "" };
    })
    .filter(({ steps }) => copiesIn(steps) <= copies);
}

/** A program that polls repeats its requests without end. */
const repetitionsMax = 3;
/** A delayed packet is delivered after this many steps. */
const delaySteps = 2;

/** Every trial with one more fault: at each of these packets, and between any two steps. */
export function withOneMoreFault(trial: FaultTrial, places: readonly FaultPlace[]): readonly FaultTrial[] {
  const atPackets = places
    .filter(({ at, nth }) => at >= trial.from && at < trial.steps.length - 1 && nth <= repetitionsMax)
    .flatMap(({ at, ...place }) => {
      const fault = (act: PacketFault["act"]): ProgramStep => ({ do: "program", act, ...place });
      return [
        insertFault(trial, at, fault("lose")),
        insertFault(trial, at, fault("delay"), delaySteps),
        ...(place.packet.endsWith("request") ? [insertFault(trial, at, fault("expire at"))] : []),
      ];
    });

  const betweenSteps = [...trial.steps.keys()]
    .filter((at) => at > trial.from)
    .flatMap((at) => withFaultBefore(trial, at));
  return [...atPackets, ...betweenSteps];
}

/** Each copy that has appeared so far loses its session, or its connection for no step or for one. */
function withFaultBefore(trial: FaultTrial, at: number): readonly FaultTrial[] {
  const spans = trial.steps[at] === takeTurns ? [0] : [0, 1];
  const copies = copiesIn(trial.steps.slice(0, at));
  const trials: FaultTrial[] = [];
  for (let client = 0; client < copies; client++) {
    trials.push(insertFault(trial, at, { do: "program", act: "expire", client }));
    for (const span of spans)
      trials.push(insertFault(trial, at, { do: "program", act: "disconnect", client }, span));
  }
  return trials;
}

/** Inserts a fault before the step `at`. With `span`, the fault is undone after that many steps. */
function insertFault(trial: FaultTrial, at: number, fault: ProgramStep, span?: number): FaultTrial {
  const steps = [...trial.steps];
  if (span !== undefined && "client" in fault)
    steps.splice(Math.min(at + span, steps.length - 1), 0, {
      do: "program",
      act: "resume",
      client: fault.client,
    });
  steps.splice(at, 0, fault);

  const key = `${trial.key},${similarityKey(trial, at, fault, span)}`;
  return { ...trial, steps, faults: [...trial.faults, fault], from: "packet" in fault ? at + 1 : at, key };
}

/** The features in which two faults must differ to count as dissimilar. */
function similarityKey(trial: FaultTrial, at: number, fault: ProgramStep, span: number | undefined): string {
  const hitsLaterCopy = "client" in fault && fault.client > 0;
  if (!("packet" in fault)) {
    const isAfterSecondStep = at > 1;
    return [fault.act, span, isAfterSecondStep, hitsLaterCopy].join();
  }
  // Only lost writes are told apart by their number.
  const nth = losesWrite(fault) && fault.nth;
  return [fault.act, fault.packet, trial.steps[at]!.act, nth, hitsLaterCopy].join();
}

/** The client cannot know whether its write has happened, which is the hardest case to handle. */
function losesWrite(fault: ProgramStep): boolean {
  return fault.act === "lose" && /^(?:create|delete|setData|multi)/.test(fault.packet);
}

/*
 * A trial's rank is the number of earlier trials with its key, adjusted by these two. The lowest rank is
 * tried first.
 */
const rankPerDistance = 0.25;
const lostWriteBonus = 0.5;

/** While single faults wait, only one in this many trials is a slow scenario. */
const slowScenarioPeriod = 3;

/**
 * The trials that remain. Those with fewer faults come first, and among them those that are least like
 * earlier ones.
 */
export class TrialQueue {
  /** How many trials with no, one and two faults were ever added. */
  readonly totals: number[] = [0, 0, 0];
  #turn = 0;
  readonly #countsByKey = new Map<string, number>();
  /** By the number of faults. */
  readonly #waiting: { readonly trial: FaultTrial; readonly rank: number }[][] = [[], [], []];

  add(trials: readonly FaultTrial[]): void {
    for (const [i, trial] of trials.entries()) {
      const similarCount = this.#countsByKey.get(trial.key) ?? 0;
      this.#countsByKey.set(trial.key, similarCount + 1);
      this.totals[trial.faults.length]!++;
      // A second fault is most promising soon after the first.
      const distance = trial.faults.length > 1 ? i * rankPerDistance : 0;
      const rank = similarCount + distance - (trial.faults.some(losesWrite) ? lostWriteBonus : 0);
      this.#waiting[trial.faults.length]!.push({ trial, rank });
    }
  }

  get isEmpty(): boolean {
    return this.#waiting.every(({ length }) => length === 0);
  }

  take(): FaultTrial | undefined {
    const [scenarios = [], singles = []] = this.#waiting;
    // The slow scenarios must not use up a short search.
    const isNextSlow = scenarios[0]?.trial.from === noMoreFaults;
    const prefersSingleFault = isNextSlow && singles.length > 0 && ++this.#turn % slowScenarioPeriod !== 0;
    const waiting = prefersSingleFault ? singles : this.#waiting.find(({ length }) => length > 0);
    return waiting?.sort((one, other) => one.rank - other.rank).shift()?.trial;
  }
}
