import { type Json, type JsonObject, type Stat, fieldsOf } from "../../../model/index.ts";
import type { Random } from "../../../model/random.ts";
import type {
  Acl,
  AuthId,
  ReadResult,
  SubResult,
  ZnodeResult,
} from "../../../model/sequential/znodes/index.ts";
import { type Keys, type Site, offByOne, otherText, pickOther, withField } from "./corruption.ts";
import { type AnsweredRequest, partsOf } from "./exchanges.ts";

/*
 * Corrupts one field of a response. The tables are typed by the protocol's types, so the compiler asks for a
 * row when the protocol gets another operation or field.
 */

type Changer<Value> = (old: Value, random: Random) => Value;
type Changers<Fields> = { readonly [name in keyof Fields]-?: Changer<Exclude<Fields[name], undefined>> };
type KeysOfAny<Union> = Union extends unknown ? keyof Union : never;

/** The fields that the server sends. The other fields of a response's value repeat the request. */
export const resultFields: Readonly<Record<AnsweredRequest["op"], readonly (keyof ZnodeResult)[]>> = {
  create: ["path", "stat"],
  delete: [],
  setData: ["stat"],
  check: [],
  exists: ["stat"],
  getData: ["data", "stat"],
  getChildren: ["children", "stat"],
  getACL: ["acl", "stat"],
  setACL: ["stat"],
  sync: ["path"],
  multi: ["results"],
  addWatch: [],
  removeWatches: [],
  setWatches: [],
  addAuth: [],
  reconfig: ["data", "stat"],
  closeSession: [],
  multiRead: ["reads"],
  getEphemerals: ["ephemerals"],
  getAllChildrenNumber: ["count"],
  checkWatches: [],
  whoAmI: ["identities"],
  ping: [],
};

const statChangers: Changers<Stat> = {
  czxid: offByOne,
  mzxid: offByOne,
  pzxid: offByOne,
  ctime: offByOne,
  mtime: offByOne,
  version: offByOne,
  cversion: offByOne,
  aversion: offByOne,
  ephemeralOwner: otherText,
  dataLength: offByOne,
  numChildren: offByOne,
};

const otherIdentity = oneFieldOf<AuthId>({ scheme: otherText, id: otherText });
const otherAclEntry = oneFieldOf<Acl>({
  permissions: (bits, random) => bits ^ (1 << random.below(5)),
  scheme: otherText,
  id: otherText,
});

/** `fieldsIn` descends into the three fields that are left out. */
const resultChangers: Changers<Omit<ZnodeResult, "stat" | "results" | "reads">> = {
  path: otherText,
  data: otherText,
  children: oneItemOf<string>(otherText, "extra"),
  acl: oneItemOf(otherAclEntry, { permissions: 1, scheme: "ip", id: "192.0.2.1" }),
  ephemerals: oneItemOf<string>(otherText, "/extra"),
  count: offByOne,
  identities: oneItemOf(otherIdentity, { scheme: "digest", id: "extra" }),
};

/** The fields that only the parts of a multi or multiRead have. `otherPart` changes them. */
const partOutcomeFields: Record<Exclude<KeysOfAny<SubResult | ReadResult>, keyof ZnodeResult>, true> = {
  op: true,
  error: true,
};

/** The kinds that the recordings must offer. */
export const fieldKinds: readonly string[] = [
  ...Object.keys(resultChangers),
  ...Object.keys(statChangers).map((name) => `stat.${name}`),
];

function oneFieldOf<Fields extends object>(changers: Changers<Fields>): Changer<Fields> {
  return (old, random) => {
    const name = random.pick(Object.keys(changers)) as keyof Fields;
    return { ...old, [name]: changers[name](old[name] as never, random) };
  };
}

/** Adds, removes or changes one item of a list. */
function oneItemOf<Item>(change: Changer<Item>, extra: Item): Changer<readonly Item[]> {
  return (old, random) => {
    if (old.length === 0 || random.chance(1 / 3)) return [...old, extra];
    const position = random.below(old.length);
    if (random.chance(0.5)) return old.toSpliced(position, 1);
    return old.with(position, change(old[position]!, random));
  };
}

/** Where a value stands in a response. */
interface Place extends Pick<Site, "message" | "event"> {
  readonly keys: Keys;
  /** The request that the value answers, which may be a part of a multi. */
  readonly request: JsonObject;
}

interface Field extends Place {
  readonly kind: string;
  readonly value: Json;
  readonly change: (old: never, random: Random) => unknown;
}

function fieldsOfResponse({ op, request, response }: AnsweredRequest): readonly Field[] {
  const place = { message: op, event: response, request, keys: ["value"] };
  const hasBody = response.type === "ok" || op === "multi";
  return [
    { ...place, keys: ["zxid"], kind: "header zxid", value: response.zxid!, change: offByOne },
    ...fieldsIn(fieldsOf(response.value), hasBody ? resultFields[op] : [], place),
  ];
}

function fieldsIn(result: JsonObject, names: readonly (keyof ZnodeResult)[], outer: Place): readonly Field[] {
  return names.flatMap((name): readonly Field[] => {
    const value = result[name];
    if (value === undefined) return [];
    const place = { ...outer, keys: [...outer.keys, name] };
    if (name === "results" || name === "reads")
      return (value as readonly JsonObject[]).flatMap((part, position) =>
        fieldsOfPart(part, position, place),
      );
    if (name !== "stat") return [{ ...place, kind: name, value, change: resultChangers[name] }];
    return Object.entries(statChangers).map(([statName, change]) => ({
      ...place,
      keys: [...place.keys, statName],
      kind: `stat.${statName}`,
      value: fieldsOf(value)[statName]!,
      change,
    }));
  });
}

function fieldsOfPart(part: JsonObject, position: number, outer: Place): readonly Field[] {
  const request = partsOf(outer.request)[position]!;
  const message = `${outer.message}/${String(request["op"])}`;
  const place = { event: outer.event, request, message, keys: [...outer.keys, position] };
  const names = Object.keys(part).filter((name) => !(name in partOutcomeFields));
  const fields = fieldsIn(part, names as (keyof ZnodeResult)[], place);
  const change = otherPart(part, outer.message);
  return change === undefined ? fields : [...fields, { ...place, kind: "part outcome", value: part, change }];
}

/** Undefined if another outcome of this part would change that of the multi; see outcome-sites.ts. */
function otherPart({ op, error }: JsonObject, message: string): Field["change"] | undefined {
  if (message === "multiRead")
    return (_, random) => ({ op: "error", error: pickOther(["NoNode", "NoAuth"], error, random) });
  if (op === "delete") return () => ({ op: "check" });
  if (op === "check") return () => ({ op: "delete" });
  if (error === "RuntimeInconsistency") return () => ({ op: "error", error: "ok" });
  return undefined;
}

/** The new value is the smallest change, or else an earlier value of this field at the same path. */
export function fieldSites(exchanges: readonly AnsweredRequest[]): readonly Site[] {
  const fields = exchanges.flatMap(fieldsOfResponse);
  return fields.map((field) => {
    const { kind, message, event, keys, value } = field;
    return {
      kind,
      message,
      event,
      corrupt(random) {
        const mayBeStale = kind !== "part outcome" && random.chance(0.5);
        const stale = mayBeStale ? fields.findLast((other) => isEarlierValue(other, field)) : undefined;
        const after = stale === undefined ? (field.change(value as never, random) as Json) : stale.value;
        const edits = [{ replaced: event, by: [withField(event, keys, after)] }];
        return { field: keys.join("."), before: value, after, edits };
      },
    };
  });
}

function isEarlierValue(other: Field, field: Field): boolean {
  return (
    other.kind === field.kind &&
    other.event.index < field.event.index &&
    other.request["path"] === field.request["path"] &&
    unordered(other.value) !== unordered(field.value)
  );
}

/** The order of a list of children means nothing. */
function unordered(value: Json): string {
  return JSON.stringify(Array.isArray(value) ? value.toSorted() : value);
}
