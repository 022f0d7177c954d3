import { nodeName, parentPath } from "../../sequential/index.ts";
import { inWords } from "../../plural.ts";
import {
  nameOf,
  type Breach,
  type Client,
  type BreachDescription,
  type Now,
  type Picture,
  type PictureItem,
  type PicturePart,
} from "../../specification/index.ts";
import type { RecipeRequest } from "./requests.ts";
import { deletedPaths, wokenBy, type ServiceState } from "./service.ts";
import { phaseOf } from "./steps.ts";
import type { RecipeZnode } from "./tree.ts";

type State = Now<ServiceState>;

/** A command's tag at the start of a name: "<c1>.1-". A variant adds a "+" for each retry. */
const guidPrefix = /^<[^<>]+>\.\d+\+*-/;
/** A sequence number with its leading zeros: "0000000002". */
const paddedNumber = /0{1,9}(\d+)$/;

/** A znode's name without its GUID and the zeros of its number: "candidate-2", or "#2" for a bare number. */
export function shortName(path: string): string {
  const name = nodeName(path.startsWith("/") ? path : `/${path}`)
    .replace(guidPrefix, "")
    .replace(paddedNumber, "$1")
    // Strings in a state mention a client as "<c1>".
    .replaceAll(/[<>]/g, "");
  return /^\d/.test(name) ? `#${name}` : name;
}

/**
 * The znodes with their owners and watches, and what each client believes. `earlier` has the states before
 * `now`. A picture of an election has parts like these:
 *
 *     ZooKeeper   /election: candidate-1 (owner c2)
 *                 deleted: candidate-0
 *     c1          leading; its session has expired, and it does not know; ...
 *     c2          listing; believes that its znode is candidate-1; has sent getChildren
 */
export function servicePicture(now: State, earlier: readonly State[]): Picture {
  const { nodes } = now.tree;
  // A recipe's parent znode, such as /lock, labels a row and is not an item.
  const isFolder = ({ path, data }: RecipeZnode): boolean => parentPath(path) === "/" && data === "";
  const folders = [...new Set(nodes.map((node) => (isFolder(node) ? node.path : parentPath(node.path))))];
  const rows = folders.map((folder) => ({
    label: folder,
    items: nodes
      .filter((node) => !isFolder(node) && parentPath(node.path) === folder)
      .map((node) => znodeItem(now, node)),
  }));

  // Deleted znodes stay in the picture, because a finding or a client's belief may still name them.
  const earlierPaths = new Set(earlier.flatMap(({ tree }) => tree.nodes.map(({ path }) => path)));
  const gone = [...earlierPaths].filter((path) => !nodes.some((node) => node.path === path));
  if (gone.length > 0)
    rows.push({ label: "deleted", items: gone.map((path) => ({ text: shortName(path) })) });
  return [{ name: "ZooKeeper", rows }, ...clientsIn(now).map((client) => clientPicture(now, client))];
}

function znodeItem(now: State, node: RecipeZnode): PictureItem {
  const watchers = clientsIn(now).filter((client) =>
    now.watches[client].some(({ path }) => path === node.path),
  );
  const owner = ownerOf(now, node);
  const notes = [owner === undefined ? "persistent" : `owner ${nameOf(owner)}`];
  if (node.version !== 0) notes.push(`version ${node.version}`);
  if (watchers.length > 0) notes.push(`watched by ${watchers.map(nameOf).join(", ")}`);
  return { text: shortName(node.path), notes };
}

/** Clients are coloured like servers: one that has its turn like a leader, one that waits like a voter. */
const tones: { readonly [phase: string]: NonNullable<PicturePart["tone"]> } = {
  leading: "leads",
  holding: "leads",
  working: "leads",
  processing: "leads",
  waiting: "looks",
};

function clientPicture(now: State, client: Client): PicturePart {
  const role = phaseOf(now, client);
  const tone = role === undefined ? undefined : tones[role];
  const believedNode = nodeOf(now, client);
  const request = now.request[client] as RecipeRequest | null;

  const facts: string[] = [];
  if (now.session[client] === "expired") facts.push("its session has expired, and it does not know");
  if (now.link[client] === "lost") facts.push("disconnected");
  if (believedNode !== undefined) facts.push(`believes that its znode is ${shortName(believedNode)}`);
  for (const { kind, path } of now.watches[client])
    facts.push(kind === "children" ? `watches the children of ${path}` : `watches ${shortName(path)}`);
  if (request !== null) facts.push(`has sent ${request.op}`);
  return {
    name: nameOf(client),
    ...(role === undefined ? {} : { role }),
    ...(tone === undefined ? {} : { tone }),
    facts,
  };
}

/** What is wrong at the end of a counterexample, for the properties that several recipes share. */
export function serviceFinding({
  property,
  parameters,
  before,
  now,
}: Breach<State>): BreachDescription | undefined {
  const marked = (parameters as readonly Client[]).map(nameOf);
  const clients = inWords(marked);
  switch (property) {
    case "OneLeader":
      return { sentence: `${clients} both lead`, marked };
    case "Exclusion":
      return { sentence: `${clients} both hold the lock`, marked };
    case "EveryCandidateLeads":
    case "WhoWaitsHolds":
      return { sentence: `${clients} waits forever`, marked };
    case "NobodyGivesUp":
      return describeGivingUp(before, now);
    case "NoHerd": {
      // The last step has violated NoHerd, so it has deleted such a znode.
      const path = deletedPaths(before, now).find((each) => wokenBy(before, each).length > 1)!;
      const woken = wokenBy(before, path).map(nameOf);
      return {
        sentence: `The deletion of ${shortName(path)} wakes ${inWords(woken)} at once`,
        marked: [shortName(path), ...woken],
      };
    }
    case "SomebodyWillLead":
      return describeDeadlock(now, "Nobody can ever lead");
    case "SomebodyWillHold":
      return describeDeadlock(now, "Nobody can ever get the lock");
    case "AllWillBeThrough":
      return describeDeadlock(now, "Not every client can get through the barrier");
    default:
      return undefined;
  }
}

/** The last step has ended a client's part without a command, or a command has not begun or ended it. */
function describeGivingUp(before: State, now: State): BreachDescription {
  const moved = clientsIn(now).find((each) => phaseOf(now, each) !== phaseOf(before, each));
  const client =
    moved ?? clientsIn(now).find((each) => before.request[each] === null && now.request[each] !== null);
  if (client === undefined) return { sentence: "A client ignores the command of its user" };
  const problem =
    moved === undefined
      ? `is still ${phaseOf(now, client)} after the command of its user`
      : `goes from ${phaseOf(before, client)} to ${phaseOf(now, client)}, although its user has not asked for that`;
  return { sentence: `${nameOf(client)} ${problem}`, marked: [nameOf(client)] };
}

/** Names the znode that blocks a queue, if its owner does not know of it; or else the clients that wait. */
function describeDeadlock(now: State, problem: string): BreachDescription {
  for (const node of now.tree.nodes) {
    const owner = ownerOf(now, node);
    if (owner === undefined) continue;
    const believedNode = nodeOf(now, owner);
    // An orphan remains when a client repeats a create whose reply was lost, and knows only the second znode.
    const isOrphan = believedNode !== undefined && believedNode !== nodeName(node.path);
    if (!isOrphan) continue;
    const name = shortName(node.path);
    const sentence = `${problem}: ${name} blocks the queue, and its owner ${nameOf(owner)} does not know of it`;
    return { sentence, marked: [name] };
  }
  const marked = clientsIn(now)
    .filter((client) => isWaitingPhase(phaseOf(now, client)))
    .map(nameOf);
  if (marked.length === 0) return { sentence: problem, marked };
  const verb = marked.length === 1 ? "waits" : "wait";
  return { sentence: `${problem}: ${inWords(marked)} ${verb} forever`, marked };
}

/** The phases in which a client waits for a watch event. Only the barrier has the second one. */
function isWaitingPhase(phase: string | undefined): boolean {
  return phase === "waiting" || phase === "waiting for others";
}

/** `session` has one key for each client. `Object.keys` types them as strings. */
function clientsIn({ session }: State): readonly Client[] {
  return Object.keys(session) as unknown as readonly Client[];
}

/** The client of the session that owns an ephemeral znode. Sessions are named "<c1>" or "<c1>/2". */
function ownerOf(now: State, { owner }: RecipeZnode): Client | undefined {
  return clientsIn(now).find((client) => owner.startsWith(`<${nameOf(client)}>`));
}

/** The name of the znode that a client believes to be its own. Only elections and locks have this `node`. */
function nodeOf(now: State, client: Client): string | undefined {
  const node = (now.client[client] as { readonly node?: unknown } | null)?.node;
  return typeof node === "string" && node !== "" ? node : undefined;
}
