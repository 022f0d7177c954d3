import { type Event, InputError, Random } from "../../../../../model/index.ts";
import { specificationNamed } from "../../../../../model/sequential/data-types/index.ts";
import type { Verdict } from "../../../../verdicts/verdict.ts";
import { JepsenMapsReader } from "../../../readers/testing/index.ts";
import { checkAs } from "../../../recipes/testing/recorded.ts";
import { linearizable } from "../../linearizable.ts";
import { fieldsOfCallsBy } from "../../readings/index.ts";
import { type Numbering, type Spelling, type TrueReading, drawNumbering, spell } from "./spelling.ts";
import type { TrueHistory } from "./truth.ts";
import type { SimulatedType } from "./types.ts";

/** One run of a simulated system, and how it is written down. */
export interface Trial {
  readonly type: SimulatedType;
  readonly breakage: string | undefined;
  readonly history: TrueHistory;
  readonly spelling: Spelling;
  readonly numbering: Numbering;
}

export interface Answer {
  readonly outcome: "holds" | "violated" | "unknown" | "vacuous" | "refused";
  readonly detail: string;
}

/** Half of the systems are correct. */
export function drawTrial(type: SimulatedType, seed: string): Trial {
  const random = new Random(`${type.name}/${seed}`);
  const breakage = random.chance(0.5) ? undefined : random.pick(type.breakages);
  const history = type.run(breakage, random.fork("system"));
  const spelling = type.drawSpelling(history, random.fork("spelling"));
  return { type, breakage, history, spelling, numbering: drawNumbering(random.fork("numbering")) };
}

/** The verdict of the search on the truth. */
export function expectedOf({ type, history, spelling }: Trial): "holds" | "violated" {
  const calls = history.calls.map((call) => spelling.shown(call));
  return type.isLegal({ ...history, calls }) ? "holds" : "violated";
}

function eventsOf({ history, spelling, numbering }: Trial): readonly Event[] {
  return spell(history, spelling, numbering);
}

const recipes = new Set(["lock", "recipe-queue", "ids"]);

/** What the checker says of the events. */
export function answerOf(trial: Trial, reading: TrueReading): Answer {
  const { name } = trial.type;
  const text = eventsOf(trial)
    .map((event) => `${JSON.stringify(event)}\n`)
    .join("");
  try {
    // Only a file can have fields beside the value, so the events take the way of a user's history.
    const reader = new JepsenMapsReader("history.json", "jepsen-json", fieldsOfCallsBy(reading));
    reader.write(Buffer.from(text));
    const events = reader.end().table.select();
    if (recipes.has(name)) return worstOf(checkAs(name, events, reading));
    const specification = specificationNamed(name, name === "semaphore" ? trial.history.permits : undefined);
    return worstOf([linearizable(events, specification, { reading })]);
  } catch (error) {
    if (error instanceof InputError) return { outcome: "refused", detail: error.message };
    throw new Error(`The checker has crashed on ${describeTrial(trial)}`, { cause: error });
  }
}

function worstOf(verdicts: readonly Verdict[]): Answer {
  const worst =
    verdicts.find(({ verdict }) => verdict === "violated") ??
    verdicts.find(({ verdict }) => verdict !== "holds") ??
    verdicts.find(({ vacuous }) => !vacuous) ??
    verdicts[0]!;
  const { verdict, vacuous, detail } = worst;
  if (verdict === "holds") return { outcome: vacuous ? "vacuous" : "holds", detail };
  return { outcome: verdict === "violated" ? "violated" : "unknown", detail };
}

/** The system, the spelling, and the events one to a line. */
export function describeTrial(trial: Trial): string {
  const { type, breakage = "correct", history, spelling } = trial;
  const lines = eventsOf(trial).map(
    ({ index: _index, time: _time, process, type: ending, f, value, ...beside }) => {
      const fields = Object.keys(beside).length > 0 ? ` ${JSON.stringify(beside)}` : "";
      return `${process} :${ending} :${f} ${JSON.stringify(value)}${fields}`;
    },
  );
  const permits = type.name === "semaphore" ? ` of ${history.permits}` : "";
  const heading = `${type.name}${permits} (${breakage}), ${history.clients} clients`;
  return [heading, JSON.stringify(spelling.choices), JSON.stringify(spelling.reading), ...lines].join("\n");
}
