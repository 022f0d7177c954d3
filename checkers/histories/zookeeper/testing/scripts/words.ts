import {
  type Acl,
  type ClientRequest,
  type Zxid,
  authenticate,
  openAcl,
} from "../../../../../model/index.ts";

/** A part of a step: its plain words in order, and those of the form `name=value`. */
export interface ScriptWords {
  readonly plain: readonly string[];
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Splits text at spaces. The name of a field decides the type of its value. */
export function parseWords(text: string): ScriptWords {
  const words = text.split(" ").filter((word) => word !== "");
  const pairs = words.map((word) => /^([\w.]+)=(.*)$/.exec(word));
  return {
    plain: words.filter((_, at) => pairs[at] === null),
    fields: Object.fromEntries(
      pairs.filter((pair) => pair !== null).map(([, name, value]) => [name, parseValue(name!, value!)]),
    ),
  };
}

/** "3" is 1:3. */
export function parseScriptZxid(text: string): Zxid {
  const [counter = 0, epoch = 1] = text.split(":").map(Number).reverse();
  return epoch * 2 ** 32 + counter;
}

const acls: Readonly<Record<string, readonly Acl[]>> = {
  open: openAcl,
  block: [{ scheme: "ip", id: "10.0.0.0/8", permissions: 31 }],
  private: [{ permissions: 31, ...authenticate("digest", "me:secret")! }],
  shared: [
    { permissions: 31, ...authenticate("digest", "me:secret")! },
    { permissions: 1, scheme: "world", id: "anyone" },
  ],
  twofold: [
    { permissions: 31, ...authenticate("digest", "me:secret")! },
    { permissions: 31, scheme: "sasl", id: "me" },
  ],
  readonly: [{ permissions: 1, scheme: "world", id: "anyone" }],
  creator: [{ permissions: 31, scheme: "auth", id: "" }],
  ip: [{ permissions: 31, scheme: "ip", id: "127.0.0.0/8" }],
  sasl: [{ permissions: 31, scheme: "sasl", id: "me" }],
};

function parseValue(name: string, text: string): unknown {
  const list = text === "" ? [] : text.split(",");
  if (text === "none") return undefined;
  if (text === "null") return null;
  if (name === "localSessions" || name === "checksAcls") return text === "true";
  if (/zxid$|^at$/i.test(name)) return parseScriptZxid(text);
  if (name === "without") return list.map(parseScriptZxid);
  if (name === "identities") return list.map((scheme) => ({ scheme, id: "me" }));
  if (name.endsWith("acl")) return acls[text];
  if (/(children|paths|ephemerals|^no)$/.test(name)) return list;
  return /^-?\d+$/.test(text) ? Number(text) : text;
}

/** "setData /a x version=1". */
export function parseRequest(text: string): ClientRequest {
  const { plain, fields } = parseWords(text);
  const [op = "", path, ...rest] = plain;
  if (op.startsWith("multi"))
    return { op, operations: text.slice(op.length).split(", ").map(parseRequest) } as ClientRequest;
  if (op === "setWatches") {
    const lists = ["data", "exists", "children", "persistent", "persistentRecursive"].map((name) => [
      name,
      fields[name]?.toString().split(",") ?? [],
    ]);
    return { op, relativeZxid: fields["zxid"], ...Object.fromEntries(lists) } as ClientRequest;
  }
  const mode = rest.find((word) => /^(persistent|ephemeral|container)/.test(word)) ?? "persistent";
  const data = rest.find((word) => word !== mode) ?? "";
  const defaults: Readonly<Record<string, object>> = {
    create: { data, mode },
    setData: { data, version: -1 },
    delete: { version: -1 },
    check: { version: -1 },
    setACL: { version: -1 },
    addWatch: { mode },
    removeWatches: { kind: "any" },
    checkWatches: { kind: "any" },
    getEphemerals: { prefix: "/" },
    addAuth: { scheme: "digest", auth: "me:secret" },
    reconfig: { joining: null, leaving: "3", members: null, version: -1 },
  };
  return withFields(
    { op, ...defaults[op] },
    { path, watch: rest.includes("watch") || undefined, ...fields },
  ) as ClientRequest;
}

/** A copy with other fields. "stat.version" names a nested one, and undefined removes a field. */
export function withFields<Value extends object>(value: Value, fields: ScriptWords["fields"]): Value {
  const copy = JSON.parse(JSON.stringify(value)) as Record<string, unknown>;
  for (const [place, field] of Object.entries(fields)) {
    const names = place.split(".");
    const last = names.pop()!;
    const parent = names.reduce((outer, name) => outer[name] as typeof copy, copy);
    if (field === undefined) delete parent[last];
    else parent[last] = field;
  }
  return copy as Value;
}
