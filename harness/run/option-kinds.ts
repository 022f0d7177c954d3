import { InvalidArgumentError } from "commander";
import { z } from "zod";
import type { Json } from "../../model/index.ts";
import type { RunManifest } from "../../results/index.ts";
import type { Schedule } from "../schedules/schedule.ts";
import { parsedText } from "../io/files/json-file.ts";
import { formatDuration, oneOf, parseZnodePath, parseDurationMs } from "../io/terminal/command-line.ts";

export type ClusterKind = RunManifest["cluster"]["kind"];

/**
 * One option of a run. `Value` is what the run uses, such as 60000. `Written` is what plans, manifests and
 * programs give, such as "60s".
 */
export interface RunOption<Value, Written = NonNullable<Value>> {
  /** The heading in `--help`. */
  readonly group: "Faults" | "Clients" | "Your system" | "Servers" | "Your own ensemble" | "Evidence";
  /** The name of its value in `--help`; absent for a switch. */
  readonly placeholder?: string;
  readonly help: string;
  /** Present if the option has no flag. Plans have no key for one that a dimension sets. */
  readonly setBy?: "plan" | "dimension";
  /** No value names code, a file or an address, so a stored run may set it without the user's consent. */
  readonly isHarmless?: true | ((value: unknown) => boolean);
  /** `replay` and `shrink` have its flag, so that the user can supply what was redacted. */
  readonly mayHoldSecret?: true;
  /** The kinds of cluster to which it applies; all by default. A kind of run may have its own list. */
  readonly clusters?: readonly ClusterKind[];
  readonly default?: Written | DerivedDefault<Written>;
  readonly schema: z.ZodType<NonNullable<Value>>;
  /** The inverse of `schema`: turns 60000 back into a form such as "60s". */
  write(value: NonNullable<Value>): Written & Json;
  /**
   * The written form of an argument on the command line; by default, the text. `before` is from earlier
   * arguments.
   */
  fromText?(text: string, before: Written | undefined): unknown;
  /** The argument that stands for a written value, if that is not obvious. */
  toText?(this: void, written: Json): string;
}

/**
 * A default that depends on the given options, and on the defaults of the options that the table lists
 * earlier.
 */
export interface DerivedDefault<Written> {
  /** For `--help`. */
  readonly described: string;
  derive(spec: DecidingOptions, kind: ClusterKind): Written | undefined;
}

/** The options on which defaults depend. */
export interface DecidingOptions {
  readonly seed: number;
  readonly faults: string;
  readonly schedule: Schedule | undefined;
  readonly [other: string]: unknown;
}

export type Kind<Value, Written = Value> = Pick<
  RunOption<Value, Written>,
  "placeholder" | "schema" | "write" | "fromText" | "toText"
>;

const identity = <T>(value: T): T => value;

export function text(placeholder: string, schema: z.ZodType<string> = z.string().min(1)): Kind<string> {
  return { placeholder, schema, write: identity };
}

export function word<const Word extends string>(placeholder: string, words: readonly Word[]): Kind<Word> {
  return { placeholder, schema: parsedText(oneOf(placeholder, words)) as z.ZodType<Word>, write: identity };
}

export function wholeNumber(min: number, max: number, placeholder: string = "number"): Kind<number> {
  const error = `expected a whole number from ${min} to ${max}`;
  const schema = z.int({ error }).min(min, { error }).max(max, { error });
  return {
    placeholder,
    schema,
    write: identity,
    fromText: (given) => (/^-?\d+$/.test(given) ? Number(given) : given),
  };
}

export function wholeNumberOf(numbers: readonly number[], placeholder: string): Kind<number> {
  const schema = z.literal(numbers, { error: `expected one of ${numbers.join(", ")}` });
  return { ...wholeNumber(0, 0, placeholder), schema };
}

/** In ms. */
export const timeSpan: Kind<number, string> = {
  placeholder: "duration",
  schema: parsedText(parseDurationMs),
  write: formatDuration,
};

export const onOrOff: Kind<boolean> = { schema: z.boolean(), write: identity };

/** Any number of words. */
export function repeated(
  placeholder: string,
  item: z.ZodType<string> = z.string().regex(/^\S+$/, "expected one word"),
): Kind<readonly string[]> {
  const schema = z.array(item);
  return { placeholder, schema, write: identity, fromText: (given, before = []) => [...before, given] };
}

export const znodePath: z.ZodType<string> = parsedText(parseZnodePath);

export type Assignments<Value> = { readonly [name: string]: Value };

/** Any number of `name=value`. */
export const assignments: Kind<Assignments<string>, Assignments<string | number | boolean>> = {
  placeholder: "name=value",
  schema: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]).transform(String)),
  write: identity,
  fromText(given, before) {
    const index = given.indexOf("=");
    if (index < 1) throw new InvalidArgumentError("expected name=value");
    return { ...before, [given.slice(0, index)]: given.slice(index + 1) };
  },
};

/** These name something else in schedules, or in a run's directory. */
export const reservedNames: readonly string[] = ["leader", "all", "app", "verify"];

/** A text for each of some nodes: `n1,n2=text`. */
export function byNode(placeholder: string): Kind<Assignments<string>> {
  const isName = (name: string): boolean => /^[a-z][\w-]{0,31}$/i.test(name) && !reservedNames.includes(name);
  return {
    placeholder: `names=${placeholder}`,
    schema: z
      .record(z.string(), z.string().regex(/\S/, `expected names=${placeholder}`))
      .refine((texts) => Object.keys(texts).length > 0, "expected at least one node")
      .refine(
        (texts) => Object.keys(texts).every(isName),
        `expected names such as n1, of a letter and up to 31 letters, digits or hyphens, but not ${reservedNames.join(", ")}`,
      ),
    write: identity,
    fromText(given, before = {}) {
      const [, list, value] = /^([^=]+)=(.*)$/s.exec(given) ?? [];
      if (list === undefined) throw new InvalidArgumentError(`expected names=${placeholder}`);
      const entries = [...Object.entries(before), ...list.split(",").map((name) => [name.trim(), value])];
      const texts: unknown = Object.fromEntries(entries);
      if (Object.keys(texts as object).length < entries.length)
        throw new InvalidArgumentError("a node is named twice");
      return texts;
    },
  };
}

/**
 * A list, or a file with it. It is written as the list, because the file may change before the run is
 * repeated, and a worker on another host does not have it.
 */
export function listOrFile<Value extends object, List extends readonly Json[]>(
  read: (given: unknown) => Value,
  write: (value: Value) => List,
): Kind<Value, List | string> {
  return { placeholder: "file", schema: z.unknown().transform(read), write };
}

/** A compose file, and the names of the nodes that it gives. Readers of a manifest do not have the file. */
export type ComposeOption = { readonly file: string; readonly services: readonly string[] };

/** The kinds of cluster for an option of real servers that we start. */
export const zookeeperInDocker = ["docker"] as const;
