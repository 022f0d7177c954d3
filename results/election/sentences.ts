import { type Event, fieldsOf, formatZxid, nodeName, watchesProcess } from "../../model/index.ts";
import { isWaiting } from "../../model/recipes/index.ts";

/** What one event means for the reader, without the name of the client: "creates n-1". */
export interface Narration {
  readonly text: string;
  readonly isFault?: boolean;
}

/** What a client does while it believes that it has won: it leads an election, or holds a lock. */
export type WinnerRole = "leading" | "holding";

/** A sentence shows this many children of a znode, and this many characters from the end of its data. */
const namesMax = 6;
const dataLengthMax = 24;

/** "0000000007" at the end of a name. The group is "7". */
const paddedNumber = /0{0,9}(\d{1,10})$/;
/** A long random id, such as Curator's "_c_3fa2b1c4-5d6e-4f70-8a9b-0c1d2e3f4a5b-". The group is "3fa2". */
const guid = /(?:_c_)?(?=[\da-f-]{16}|[\dA-Z]{16})(\w{4})[\da-fA-Z-]{11,}[-_]+/;

/** A znode's name without the zeros of its number, and with the start of its GUID: "3fa2…lock-7". */
export function shortName(path: string): string {
  // This also accepts a bare name. Paths from a model mention a client as "<c1>".
  const name = nodeName(`/${path}`).replaceAll(/[<>]/g, "");
  // The "#" keeps the number apart from a GUID. It stays unless a non-digit precedes it: "n-7", but "c1#7".
  return name
    .replace(paddedNumber, "#$1")
    .replace(guid, "$1…")
    .replace(/(?<=\D)#/, "");
}

const eventsOfClients: { readonly [f: string]: Narration } = {
  "believes-no-more": { text: "steps down" },
  "session-ended": { text: "loses its session, and does not know it yet", isFault: true },
  "session-expired": { text: "learns that its session has expired", isFault: true },
  disconnect: { text: "is disconnected" },
  frozen: { text: "is frozen", isFault: true },
  awake: { text: "runs again" },
  cut: { text: "is partitioned from the servers", isFault: true },
  mended: { text: "can reach the servers again" },
  exited: { text: "ends its own process" },
  killed: { text: "dies", isFault: true },
};

/** Undefined for an event that a reader need not see. */
export function narrationOf(event: Event, role: WinnerRole): Narration | undefined {
  const { process, type, f, value } = event;
  const { path, resumed, token } = fieldsOf(value);
  // Numbered processes send requests to ZooKeeper. A request is described once, at its completion.
  const isRequest = typeof process === "number";
  if (isRequest) return type === "invoke" ? undefined : describeCompletion(event);
  if (process === watchesProcess) return { text: `receives ${f} for ${shortName(String(path))}` };
  // The rest is what a client is asked to do, what it claims, and what happens to it.
  if (type === "invoke")
    return f === "start" ? undefined : { text: `is asked to ${f === "lead" ? "join" : f}` };
  if (isWaiting(f) && type === "fail") return { text: "has stopped waiting" };
  if (f === "believes")
    return {
      text: `is now ${role}${typeof token === "number" || typeof token === "string" ? `, with token ${token}` : ""}`,
    };
  if (f === "connect")
    return { text: resumed === true ? "reconnects with the same session" : "opens a session" };
  // `f` comes from a file, and could be a name such as "constructor".
  return Object.hasOwn(eventsOfClients, f) ? eventsOfClients[f] : undefined;
}

function describeCompletion(event: Event): Narration {
  const { type, f, value, error } = event;
  const { path, watch } = fieldsOf(value);
  const request = [f, typeof path === "string" && shortName(path), watch === true && "with a watch"]
    .filter(Boolean)
    .join(" ");
  if (type === "info") return { text: `sends ${request}, and gets no reply`, isFault: true };
  if (type === "fail") return { text: `sends ${request}, and gets ${error}` };
  return { text: describeSuccess(event) ?? `sends ${request}` };
}

/** Undefined for an operation that has no sentence of its own. */
function describeSuccess({ f, value, server, zxid = 0 }: Event): string | undefined {
  const { path, watch, children, mode, data } = fieldsOf(value);
  const name = shortName(String(path));
  const watches = watch === true ? ", and watches it" : "";
  const contents = JSON.stringify(String(data ?? "").slice(-dataLengthMax));
  switch (f.replace("sync+", "")) {
    case "create":
      return `creates ${name}${String(mode).startsWith("ephemeral") ? "" : `, which is ${String(mode)}`}`;
    case "delete":
      return `deletes ${name}`;
    case "exists":
      return `sees that ${name} exists${watches}`;
    case "getData":
      return `reads ${contents} from ${name}${watches}`;
    case "setData":
      return `writes ${contents} to ${name}`;
    case "getChildren":
      return `reads the list${watches}: ${formatChildren(Array.isArray(children) ? children.map(String) : [])}`;
    case "ping":
      return `is still served by ${server}, at zxid ${formatZxid(zxid)}`;
    case "setWatches":
      return "sets its watches again";
    case "closeSession":
      return "closes its session";
    default:
      return undefined;
  }
}

/** In the server's order, because a program may forget to sort. */
function formatChildren(names: readonly string[]): string {
  const more = names.length > namesMax ? ` and ${names.length - namesMax} more` : "";
  return names.length === 0 ? "it is empty" : names.slice(0, namesMax).map(shortName).join(", ") + more;
}
