import type { Event, Json, JsonObject, Random } from "../../../model/index.ts";

/* How programs write the same events: Jepsen, its tests of etcd, Maelstrom, and exporters in other languages. */

export type Notation = "edn" | "json";

export interface Layout {
  /** The fields of an event. Strings that begin with a colon are keywords. */
  readonly fields: (event: Event) => JsonObject;
  /** A nemesis reports a fault after this many events. */
  readonly nemesisEvery: number;
  /** In EDN, it stands before each map. */
  readonly tag: string;
  /** Between two fields. */
  readonly separator: string;
  /** Before all maps, between two of them, and after all. */
  readonly frame: readonly [string, string, string];
}

const plain: Layout = {
  fields: ({ index, time, type, process, f, value }) => ({
    index,
    time,
    type: `:${type}`,
    process: typeof process === "string" ? `:${process}` : process,
    f: `:${f}`,
    value,
  }),
  nemesisEvery: Infinity,
  tag: "",
  separator: ", ",
  frame: ["", "\n", "\n"],
};

type Change = (layout: Layout, random: Random) => Layout;

function changingFields(draw: (random: Random) => (fields: JsonObject, event: Event) => JsonObject): Change {
  return (layout, random) => {
    const change = draw(random);
    return { ...layout, fields: (event) => change(layout.fields(event), event) };
  };
}

const furtherFields: readonly ((event: Event) => JsonObject)[] = [
  ({ index }) => ({ node: `n${(index % 5) + 1}` }),
  ({ type, time }) => (type === "invoke" ? {} : { latency: (time % 9973) / 8, "final?": false }),
  ({ type, index }) =>
    type === "ok" ? { debug: { header: { "raft-term": 2, revision: index }, succeeded: true } } : {},
];

const errors: readonly ((event: Event) => JsonObject)[] = [
  () => ({ error: ":precondition-failed" }),
  ({ index }) => ({ error: [":precondition-failed", `expected ${index % 5}, but had "${index % 7}"`] }),
  ({ index }) => ({ error: `indeterminate: request ${index} timed out`, exception: { via: [{ at: [1] }] } }),
];

const changes: Readonly<Record<string, Change>> = {
  "further fields": changingFields((random) => {
    const chosen = furtherFields.filter((_, at) => at === 0 || random.chance(0.5));
    return (fields, event) => Object.assign({}, fields, ...chosen.map((each) => each(event))) as JsonObject;
  }),
  errors: changingFields((random) => {
    const errorOf = random.pick(errors);
    return (fields, event) => (/fail|info/.test(event.type) ? { ...fields, ...errorOf(event) } : fields);
  }),
  "long times": changingFields((random) => {
    const originNs = BigInt(random.between(1_600_000, 1_900_000)) * 10n ** 12n + 1n;
    return (fields, { time }) => ({ ...fields, time: `=${originNs + BigInt(time)}` });
  }),
  // Clojure orders the fields of a large map by their hashes, so each set of fields has an order of its own.
  "other orders": changingFields((random) => {
    const ranks = new Map<string, number>();
    return (fields, { type }) => {
      const rankOf = (name: string): number => ranks.getOrInsertComputed(type + name, () => random.next());
      return Object.fromEntries(Object.entries(fields).sort(([one], [other]) => rankOf(one) - rankOf(other)));
    };
  }),
  "nemesis lines": (layout, random) => ({ ...layout, nemesisEvery: random.between(50, 500) }),
  "tags and spacing": (layout, random) => ({
    ...layout,
    tag: "#jepsen.history.Op",
    separator: random.pick([",", ",  ", ",\n "]),
  }),
  "one line": (layout) => ({ ...layout, frame: ["[", ",", "]"] }),
};

/** Each oddity alone, and a random half of them together. */
export const layouts: Readonly<Record<string, (random: Random) => Layout>> = {
  plain: () => plain,
  ...Object.fromEntries(
    Object.entries(changes).map(([name, change]) => [name, (random: Random) => change(plain, random)]),
  ),
  mixed: (random) =>
    Object.values(changes).reduce(
      (layout, change) => (random.chance(0.5) ? change(layout, random) : layout),
      plain,
    ),
};

/** A string that begins with `=` stands for the digits after it. */
function textOf(value: Json, notation: Notation, separator: string = ", "): string {
  const isEdn = notation === "edn";
  if (value === null) return isEdn ? "nil" : "null";
  if (typeof value === "string" && value.startsWith("=")) return value.slice(1);
  if (typeof value === "string" && value.startsWith(":")) return isEdn ? value : `"${value.slice(1)}"`;
  if (typeof value !== "object") return JSON.stringify(value);
  if (Array.isArray(value))
    return `[${value.map((item: Json) => textOf(item, notation)).join(isEdn ? " " : ",")}]`;
  const fields = Object.entries(value).map(
    ([name, field]) => (isEdn ? `:${name} ` : `"${name}":`) + textOf(field, notation),
  );
  return `{${fields.join(separator)}}`;
}

const partition: Json = [":isolated", { n1: ["n2", "n3"], n2: ["n1"], n3: ["n1"] }];

/** The text of a history, piece by piece. */
export function* piecesOf(events: readonly Event[], notation: Notation, layout: Layout): Generator<string> {
  const { fields, nemesisEvery, tag, separator, frame } = layout;
  let index = 0;
  const pieceOf = (event: Event): string =>
    frame[index === 0 ? 0 : 1] +
    (notation === "edn" ? tag : "") +
    textOf(fields({ ...event, index: index++ }), notation, separator);
  for (const event of events) {
    yield pieceOf(event);
    if ((event.index + 1) % nemesisEvery === 0)
      yield pieceOf({ ...event, process: "nemesis", type: "info", f: "start-partition", value: partition });
  }
  yield frame[2];
}
