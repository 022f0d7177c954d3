/* The options that say what the values of a history mean, and the line that says how it was read. */
import { type Command, InvalidArgumentError } from "commander";
import type {
  Agreement,
  CheckedReading,
  Field,
  KeySource,
  OwnerSource,
  StatedReading,
} from "../../../checkers/index.ts";
import { InputError } from "../../../model/errors.ts";
import type { Json } from "../../../model/json.ts";
import { inWords, plural } from "../../../model/plural.ts";

export interface ReadingFlags {
  readonly key?: KeySource;
  readonly owner?: OwnerSource;
  readonly value?: Field;
  readonly refusal?: readonly string[];
  readonly independentKeys?: boolean;
}

/** One of the words, or else a field. Its colon is needed only if it has the name of a word. */
function wordOrField<Word extends string>(words: readonly Word[]): (text: string) => Word | Field {
  return (text) => {
    if (text === "" || text === ":") throw new InvalidArgumentError("expected the name of a field");
    return words.find((word) => word === text) ?? `:${text.replace(/^:/, "")}`;
  };
}

export function addReadingOptions(command: Command): void {
  command
    .optionsGroup("What the values mean (default: what the history shows; see docs/histories.md):")
    .option(
      "--key <source>",
      "what names the object: none, pair for [key value], value, or a field such as :lock",
      wordOrField(["none", "pair", "value"]),
    )
    .option("--independent-keys", "the same as --key pair, as with jepsen.independent")
    .option(
      "--owner <source>",
      "what names the owner of a lock: process, client, session, value, or a field",
      wordOrField(["process", "client", "session", "value"]),
    )
    .option("--value <field>", "the field that has the value which is written or read", wordOrField([]))
    .option(
      "--refusal <response>",
      "a response which means that a call did nothing, in JSON or EDN, or none; may be repeated",
      (text: string, before: readonly string[] | undefined) => [...(before ?? []), text],
    );
}

/** Throws InputError for options that contradict each other, and for a response that is no value. */
export async function statedIn({
  key,
  owner,
  value,
  refusal,
  independentKeys,
}: ReadingFlags): Promise<StatedReading> {
  if (independentKeys === true && (key ?? "pair") !== "pair")
    throw new InputError(`--independent-keys contradicts --key ${key}`, "leave one of them out");
  if (refusal?.includes("none") && refusal.length > 1)
    throw new InputError("--refusal none contradicts the other --refusal", "leave one of them out");
  const responses = refusal?.filter((text) => text !== "none");
  return {
    key: independentKeys === true ? "pair" : key,
    owner,
    value,
    refusals: responses && (await Promise.all(responses.map(parseResponse))),
  };
}

async function parseResponse(text: string): Promise<Json> {
  const { parseValue } = await import("./initial-value.ts");
  return parseValue("--refusal", text);
}

/** How a history was read. */
export interface ReadingSummary extends StatedReading {
  /** The parts that no option has stated. */
  readonly assumed: readonly (keyof StatedReading)[];
  /** How many other readings fit, and have the same verdict. */
  readonly others: number;
}

export function summaryOfReading(
  { reading, others }: Agreement<CheckedReading>,
  stated: StatedReading,
): ReadingSummary {
  const { key, owner, value } = reading;
  const distinct = new Map(
    [...reading.refusals.values()].flat().map((response) => [JSON.stringify(response), response]),
  );
  const parts = { key, owner, value, refusals: distinct.size === 0 ? undefined : [...distinct.values()] };
  const names = (["key", "owner", "value", "refusals"] as const).filter((name) => parts[name] !== undefined);
  return { ...parts, assumed: names.filter((name) => stated[name] === undefined), others };
}

const keyWords = { none: "one object", pair: "each value is [key value]", value: "the value names the lock" };
const ownerWords = {
  process: "each process is an owner",
  client: "each process is an owner, and a new one continues one that timed out",
  session: "each session is an owner",
  value: "the value names the owner",
};
const optionOf = { key: "--key", owner: "--owner", value: "--value", refusals: "--refusal" };

/** "read as: one object; the value names the owner; assumed, set it with --key or --owner" */
export function readingLine({
  key = "none",
  owner,
  value,
  refusals = [],
  assumed,
  others,
}: ReadingSummary): string {
  const parts = [
    key.startsWith(":") ? `${key} names the object` : keyWords[key as keyof typeof keyWords],
    owner &&
      (owner.startsWith(":") ? `${owner} names the owner` : ownerWords[owner as keyof typeof ownerWords]),
    value && `${value} has the value`,
    refusals.length > 0 &&
      `${inWords(refusals.map((response) => JSON.stringify(response)))} ${refusals.length === 1 ? "is a refusal" : "are refusals"}`,
  ];
  const options = assumed.map((name) => optionOf[name]).join(", ");
  const remarks = [
    assumed.length > 0 && `assumed; set it with ${options}`,
    others > 0 && `${plural(others, "other reading")} ${others === 1 ? "does" : "do"} not contradict it`,
  ].filter(Boolean);
  return `read as: ${parts.filter(Boolean).join("; ")}${remarks.length === 0 ? "" : ` (${remarks.join("; ")})`}`;
}
