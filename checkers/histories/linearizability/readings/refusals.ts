/* Which responses mean that a call did nothing? That shows only in how the other calls were answered. */
import { InputError } from "../../../../model/errors.ts";
import { type CallForms, type Json, isRecord, lockFunction } from "../../../../model/index.ts";
import { canonicalJson } from "../../../../model/key-order.ts";
import { isNamedAs } from "./field-names.ts";
import { roleOf } from "./functions.ts";
import type { Likelihood, Responses } from "./reading.ts";

const timeoutWord = /^:?timed?[-_ ]?out$/i;
const refusalWord =
  /^:?(?:false|no|fail(?:ed|ure)?|busy|denied|refused|rejected|unavailable|full|in-use|already-(?:held|taken|locked)|not-(?:acquired|held|owner))$/i;
const emptyWord = /^:?empty$/i;
const wordCharactersMax = 20;

/** With this many calls, it is no chance that just the writes of `false` were answered `false`. */
const callsToProveEcho = 20;

/** If more calls of a function all have one response, it does not refuse them. */
const callsRefusedByChanceMax = 3;

/** A call that gave up waiting for a lock or a barrier was refused. Any other may still take effect. */
export function isTimeout(response: Json): boolean {
  return typeof response === "string" && timeoutWord.test(response);
}

/** True if the response is one of these, or has all fields of one. */
export function isAmong(response: Json, refusals: readonly Json[]): boolean {
  return refusals.some((refusal) =>
    isRecord(refusal) && isRecord(response)
      ? Object.entries(refusal).every(([name, value]) => name in response && isSame(response[name]!, value))
      : isSame(response, refusal),
  );
}

function isSame(one: Json, other: Json): boolean {
  return one === other || (typeof one === "object" && canonicalJson(one) === canonicalJson(other));
}

/** The part of a value that sounds like a refusal; undefined if none does. */
function soundOfRefusal(value: Json): Json | undefined {
  if (typeof value === "string")
    return value.length <= wordCharactersMax &&
      (refusalWord.test(value) || timeoutWord.test(value) || emptyWord.test(value))
      ? value
      : undefined;
  if (!isRecord(value)) return value === false ? value : undefined;
  const field = Object.keys(value).find((name) => value[name] === false && isNamedAs("success", name));
  return field === undefined ? undefined : { [field]: false };
}

/** A response that sounds like a refusal. It *echoes* if it repeats the argument of its call. */
interface Suspect {
  readonly response: Json;
  echoes: number;
  others: number;
}

/** What the calls of one function were answered. */
class Tally {
  /** By their JSON. */
  readonly suspects = new Map<string, Suspect>();
  /** The responses null, true, "OK", 0 and 1, unless they echo. */
  readonly flags = new Set<Json>();
  /** The responses 0 and 1 that echo. */
  readonly echoedBits = new Set<Json>();
  echoesOnlyBits = true;
  calls = 0;
  /** These two are about the responses that are no suspects. */
  echoesValues = false;
  hasOwnResponses = false;
  hasOtherNumbers = false;

  add(argument: Json, result: Json): void {
    this.calls++;
    const suspect = typeof result === "number" ? undefined : soundOfRefusal(result);
    const echoes = result === argument || (suspect !== undefined && isSame(result, argument));
    if (suspect !== undefined) {
      const counts = this.suspects.getOrInsert(JSON.stringify(suspect), {
        response: suspect,
        echoes: 0,
        others: 0,
      });
      counts[echoes ? "echoes" : "others"]++;
    } else if (echoes && result !== null) {
      this.echoesValues ||= result !== true;
      if (result === 0 || result === 1) this.echoedBits.add(result);
      else this.echoesOnlyBits = false;
    } else {
      this.hasOwnResponses ||= typeof result !== "object" || typeof argument !== "object";
      if (result === null || result === true || result === "OK" || result === 0 || result === 1)
        this.flags.add(result);
      else this.hasOtherNumbers ||= typeof result === "number";
    }
  }
}

/** Counts the responses of a history, without their keys. */
export class ResponseTallies {
  readonly #tallies = new Map<string, Tally>();
  /** The same. `acquire-read` and `acquire-write` answer alike, so they share one. */
  readonly #byAction = new Map<string, Tally>();
  /** The arguments that sound like refusals, as JSON. A container may rightly give those back. */
  readonly #arguments = new Set<string>();

  add(f: string, argument: Json, result: Json | undefined): void {
    const sound = typeof argument === "number" ? undefined : soundOfRefusal(argument);
    if (sound !== undefined) this.#arguments.add(JSON.stringify(sound));
    if (result === undefined) return;
    if (!this.#tallies.has(f))
      this.#tallies.set(f, this.#byAction.getOrInsertComputed(lockFunction(f)?.action ?? f, newTally));
    this.#tallies.get(f)!.add(argument, result);
  }

  /** The ways to read them, the likeliest first. Throws InputError if one response has two meanings. */
  readings(forms: CallForms): readonly (Responses & { readonly likelihood: Likelihood })[] {
    const sure = new Map<string, Json[]>();
    const doubtful = new Map<string, Json[]>();
    let doubt: Likelihood = "likely";
    let empty: Json | undefined;
    for (const [f, tally] of this.#tallies) {
      const role = roleOf(f);
      const [certain, possible] = [sure.getOrInsert(f, []), doubtful.getOrInsert(f, [])];
      for (const [text, suspect] of tally.suspects) {
        const { response } = suspect;
        const isEmpty = typeof response === "string" && emptyWord.test(response);
        if (role === "take" && isEmpty && !this.#arguments.has(text)) empty = response;
        if (isEmpty || (response === false && (role === "compare" || answersChanges(tally, forms)))) continue;
        if (role === "take" ? !this.#arguments.has(text) : isRefusal(f, suspect, tally))
          certain.push(response);
        else if (role === "update" && !tally.echoesValues && tally.calls < callsToProveEcho)
          possible.push(response);
      }
      if (role !== "update") continue;
      if (answersChanges(tally, forms)) {
        possible.push(false);
        doubt = "weaker";
      } else if (forms.isLock) this.#addFlagsOfLock(tally, certain, possible);
      else if (hasNilBesideYes(tally)) possible.push(null);
    }
    // If false refuses a write, it does not show that a cas has found another value.
    if (sure.get("write")?.includes(false)) sure.get("cas")?.push(false);

    const likeliest = { refusals: withoutEmpty(sure), empty, likelihood: "likely" } as const;
    const all = new Map([...sure].map(([f, certain]) => [f, [...certain, ...doubtful.get(f)!]]));
    return [
      likeliest,
      ...(withoutEmpty(doubtful).size > 0 ? [{ refusals: withoutEmpty(all), empty, likelihood: doubt }] : []),
      ...(likeliest.refusals.size > 0 ? [{ refusals: new Map(), likelihood: "unlikely" } as const] : []),
    ];
  }

  /** Redis answers nil beside "OK", and 0 beside 1. All acquires or releases may have been refused, so both count. */
  #addFlagsOfLock(tally: Tally, certain: Json[], possible: Json[]): void {
    const all = [...this.#byAction.values()];
    const hasBits = all.some(({ flags }) => flags.has(0) || flags.has(1));
    const answers = ({ flags, echoedBits }: Tally, flag: Json): boolean =>
      flags.has(flag) || (hasBits && echoedBits.has(flag));
    const isAnswered = (flag: Json): boolean => all.some((each) => answers(each, flag));

    if (hasNilBesideYes(tally)) certain.push(null);
    else if (tally.flags.has(null) && tally.calls <= callsRefusedByChanceMax && isAnswered("OK"))
      possible.push(null);
    const mayHideBits = all.every(
      (each) => each.echoesOnlyBits && !each.hasOwnResponses && each.calls < callsToProveEcho,
    );
    if (mayHideBits && tally.echoedBits.has(0)) possible.push(0);
    if (!answers(tally, 0) || !(isAnswered(1) || isAnswered("OK"))) return;
    // Fencing tokens may begin with 0.
    const isCertain = isAnswered(1) && !all.some(({ hasOtherNumbers }) => hasOtherNumbers);
    (isCertain ? certain : possible).push(0);
  }
}

const newTally = (): Tally => new Tally();

function withoutEmpty(refusals: ReadonlyMap<string, readonly Json[]>): ReadonlyMap<string, readonly Json[]> {
  return new Map([...refusals].filter(([, responses]) => responses.length > 0));
}

/** A set may answer whether it has changed. It then answers nothing but true and false. */
function answersChanges(tally: Tally, { tellsChanges }: CallForms): boolean {
  if (tellsChanges !== true) return false;
  return (
    tally.flags.has(true) || (tally.suspects.has("false") && !tally.echoesValues && !tally.hasOwnResponses)
  );
}

function isRefusal(f: string, { response, echoes, others }: Suspect, { hasOwnResponses }: Tally): boolean {
  if (echoes === 0 || hasOwnResponses) return true;
  if (others === 0) return false;
  const text = JSON.stringify(response);
  throw new InputError(
    `${f} ${text} answers ${text}, which may repeat its value or refuse it, as it refuses other values`,
    "record a refused call with the type fail, or say what it means with --refusal",
  );
}

function hasNilBesideYes({ flags }: Tally): boolean {
  return flags.has(null) && (flags.has(true) || flags.has("OK"));
}

/** A stated refusal applies to every function that cannot have it as its result. */
export function statedResponses(functions: readonly string[], refusals: readonly Json[]): Responses {
  const byFunction = functions.map(
    (f) =>
      [
        f,
        f === "contains" || roleOf(f) === "read"
          ? refusals.filter((each) => each !== false && each !== null)
          : refusals,
      ] as const,
  );
  return { refusals: withoutEmpty(new Map(byFunction)) };
}
