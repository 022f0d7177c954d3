import { FiniteSet, isCollection, mapCollection, type Value } from "../../../model/specification/index.ts";
import { ValueTexts, type Fields } from "./plain-values.ts";

/** A cache in the model can make any number of long-lived objects. */
const constantsMax = 1000;

/**
 * The long-lived objects that a model's actions put into states, such as `const none = []`. The engine may keep an equal object
 * instead. Then `now.sent === none` is false in the engine and in every copy, but true in plain JavaScript.
 */
export class Constants {
  readonly #byText: Map<string, Value> = new Map();

  get size(): number {
    return this.#byText.size;
  }

  /** `declared`: the initial states and the fixed parameters, whose objects the model may compare with, too. */
  constructor(declared: readonly Value[]) {
    const texts = new ValueTexts();
    try {
      for (const value of declared.slice(0, constantsMax)) texts.of(value);
    } catch {
      // These are not values. The engine will say so.
    }
    this.learn(texts.known, texts.known);
  }

  /** Takes the objects in the results of two runs on separate copies. Those that occur in both are constants. */
  learn(one: ReadonlyMap<object, unknown>, other: ReadonlyMap<object, unknown>): void {
    const texts = new ValueTexts();
    for (const object of one.keys()) {
      if (other.has(object) && this.size < constantsMax)
        this.#byText.set(texts.of(object as Value), object as Value);
    }
  }

  /** The state with constants in place of equal objects; the state itself if it has no such objects. */
  putInto(state: Fields): Fields {
    if (this.size === 0) return state;
    const texts = new ValueTexts();
    const done = new Map<Value, Value>();
    const put = (value: Value): Value => {
      if (typeof value !== "object" || value === null) return value;
      if (!done.has(value)) done.set(value, replaced(value));
      return done.get(value)!;
    };
    const replaced = (value: Value & object): Value => {
      const constant = this.#byText.get(texts.of(value));
      // The order of fields is another question.
      if (constant === value || (constant !== undefined && spelling(constant) === spelling(value)))
        return constant;
      if (isCollection(value)) return mapCollection(value, put);
      const isRecord = !Array.isArray(value) && !(value instanceof FiniteSet);
      const parts = isRecord ? (Object.values(value) as Value[]) : [...(value as Iterable<Value>)];
      const others = parts.map(put);
      if (others.every((part, i) => Object.is(part, parts[i]))) return value;
      if (isRecord) return Object.fromEntries(Object.keys(value).map((key, i) => [key, others[i] as Value]));
      return Array.isArray(value) ? others : new FiniteSet(others);
    };
    return put(state) as Fields;
  }
}

/** A text that shows the order of a value's fields. */
function spelling(value: Value): string {
  return JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === "bigint") return String(part);
    return part instanceof Map ? [...part] : (part ?? null);
  });
}
