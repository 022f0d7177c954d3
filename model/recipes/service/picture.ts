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
import type { RecipeZnode } from "./tree.ts";
import { phaseOf } from "./words.ts";

type State = Now<ServiceState>;

/** A znode's name without its GUID and the zeros of its number: "candidate-2". */
export function shortName(path: string): string {
  const name = nodeName(path.startsWith("/") ? path : `/${path}`)
    .replace(/^<[^<>]+>\.\d+\+*-/, "")
    .replace(/0{1,9}(\d+)$/, "$1")
    .replaceAll(/[<>]/g, "");
  return /^\d/.test(name) ? `#${name}` : name;
}

/** The queues of znodes with their owners and watches, and what each client believes. */
export function servicePicture(now: State, earlier: readonly State[]): Picture {
  const { nodes } = now.tree;
  const isFolder = ({ path, data }: RecipeZnode): boolean => parentPath(path) === "/" && data === "";
  const folders = [...new Set(nodes.map((node) => (isFolder(node) ? node.path : parentPath(node.path))))];
  const rows = folders.map((folder) => ({
    label: folder,
    items: nodes
      .filter((node) => !isFolder(node) && parentPath(node.path) === folder)
      .map((node) => itemOf(now, node)),
  }));
  const paths = new Set(earlier.flatMap(({ tree }) => tree.nodes.map(({ path }) => path)));
  const gone = [...paths].filter((path) => !nodes.some((node) => node.path === path));
  if (gone.length > 0)
    rows.push({ label: "deleted", items: gone.map((path) => ({ text: shortName(path) })) });
  return [{ name: "ZooKeeper", rows }, ...clientsIn(now).map((client) => partOf(now, client))];
}

function itemOf(now: State, node: RecipeZnode): PictureItem {
  const watchers = clientsIn(now).filter((client) =>
    now.watches[client].some(({ path }) => path === node.path),
  );
  const owner = ownerOf(now, node);
  const notes = [owner === undefined ? "persistent" : `owner ${nameOf(owner)}`];
  if (node.version !== 0) notes.push(`version ${node.version}`);
  if (watchers.length > 0) notes.push(`watched by ${watchers.map(nameOf).join(", ")}`);
  return { text: shortName(node.path), notes };
}

const tones: { readonly [phase: string]: NonNullable<PicturePart["tone"]> } = {
  leading: "leads",
  holding: "leads",
  working: "leads",
  processing: "leads",
  waiting: "looks",
};

function partOf(now: State, client: Client): PicturePart {
  const role = phaseOf(now, client);
  const tone = tones[role ?? ""];
  const own = nodeOf(now, client);
  const request = now.request[client] as RecipeRequest | null;

  const facts: string[] = [];
  if (now.session[client] === "expired") facts.push("its session has expired, and it does not know");
  if (now.link[client] === "lost") facts.push("disconnected");
  if (own !== undefined) facts.push(`believes that its znode is ${shortName(own)}`);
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
  const both = inWords(marked);
  switch (property) {
    case "OneLeader":
      return { sentence: `${both} both lead`, marked };
    case "Exclusion":
      return { sentence: `${both} both hold the lock`, marked };
    case "EveryCandidateLeads":
    case "WhoWaitsHolds":
      return { sentence: `${both} waits forever`, marked };
    case "NoHerd": {
      const path = deletedPaths(before, now).find((each) => wokenBy(before, each).length > 1)!;
      const woken = wokenBy(before, path).map(nameOf);
      return {
        sentence: `The deletion of ${shortName(path)} wakes ${inWords(woken)} at once`,
        marked: [shortName(path), ...woken],
      };
    }
    case "SomebodyWillLead":
      return blocked(now, "Nobody can ever lead");
    case "SomebodyWillHold":
      return blocked(now, "Nobody can ever get the lock");
    case "AllWillBeThrough":
      return blocked(now, "Not every client can get through the barrier");
    default:
      return undefined;
  }
}

/** Names the znode that blocks a queue, if its owner does not know of it; or else the clients that wait. */
function blocked(now: State, what: string): BreachDescription {
  for (const node of now.tree.nodes) {
    const owner = ownerOf(now, node);
    const own = owner === undefined ? undefined : nodeOf(now, owner);
    if (owner === undefined || own === undefined || nodeName(node.path) === own) continue;
    const name = shortName(node.path);
    const sentence = `${what}: ${name} blocks the queue, and its owner ${nameOf(owner)} does not know of it`;
    return { sentence, marked: [name] };
  }
  const marked = clientsIn(now)
    .filter((client) => /wait/i.test(phaseOf(now, client) ?? ""))
    .map(nameOf);
  const waiting = `: ${inWords(marked)} ${marked.length === 1 ? "waits" : "wait"} forever`;
  return { sentence: what + (marked.length === 0 ? "" : waiting), marked };
}

function clientsIn({ session }: State): readonly Client[] {
  return Object.keys(session) as unknown as readonly Client[];
}

function ownerOf(now: State, { owner }: RecipeZnode): Client | undefined {
  return clientsIn(now).find((client) => owner.startsWith(`<${nameOf(client)}>`));
}

/** The name of the znode that a client takes for its own. */
function nodeOf(now: State, client: Client): string | undefined {
  const node = (now.client[client] as { readonly node?: unknown } | null)?.node;
  return typeof node === "string" && node !== "" ? node : undefined;
}
