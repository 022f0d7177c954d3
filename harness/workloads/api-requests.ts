import {
  type Acl,
  type CheckRequest,
  type ClientRequest,
  type CreateRequest,
  type QueryRequest,
  Random,
  type ServerTraits,
  type SubRead,
  type SubRequest,
  type ZnodeResult,
  digestIdentity,
  openAcl,
  permission,
} from "../../model/index.ts";
import { type Alphabet, ascii } from "./api-texts.ts";
import { padToBytes, root, anyVersion } from "./workload.ts";

/*
 * Random requests for the workload `api`. Many are meant to fail, because errors are checked, too. Each part
 * of the API has its own znode in `rootPaths`:
 *
 *     tree      a few paths that all clients read, write and watch, so that their requests collide
 *     queue     sequential znodes, called *items*
 *     leases    containers and TTL znodes, which the leader deletes by itself
 *     counted   has a soft quota
 *     full      has a hard quota
 *     large     one large value
 *     ballast   znodes that only make the tree large
 */

export const apiRoot: string = `${root}/api`;

/** The znodes below which the workload `api` works. */
export const rootPaths: {
  readonly [name in "tree" | "queue" | "leases" | "counted" | "full" | "large" | "ballast"]: string;
} = {
  tree: `${apiRoot}/tree`,
  queue: `${apiRoot}/queue`,
  leases: `${apiRoot}/leases`,
  counted: `${apiRoot}/counted`,
  full: `${apiRoot}/full`,
  large: `${apiRoot}/large`,
  ballast: `${apiRoot}/ballast`,
};

/** The children of `rootPaths.queue` with this prefix are ephemeral. */
export const ephemeralPrefix = "multi-";

const ephemeralItem = {
  op: "create",
  path: `${rootPaths.queue}/${ephemeralPrefix}`,
  data: "",
  mode: "ephemeral-sequential",
} as const;

/** By path, in the format of StatsTrack. Releases before 3.7 read no hard limits from it. */
export function quotasIn({ ending }: Alphabet): { readonly [path: string]: string } {
  return {
    [rootPaths.counted + ending]: "count=3,bytes=100",
    [rootPaths.full + ending]: "count=-1,bytes=-1=;byteHardLimit=-1;countHardLimit=1",
  };
}

const anyone = { scheme: "world", id: "anyone" };
const { read, write, create, delete: remove, admin } = permission;
const allPermissions = read | write | create | remove | admin;

const createInRoot = { op: "create", path: `${root}-child`, data: "", mode: "persistent" } as const;

/** Changes "/" while it gets a child. The first create must be refused. */
export const writesOfRoot: readonly ClientRequest[] = [
  {
    op: "setACL",
    path: "/",
    acl: [{ ...anyone, permissions: allPermissions & ~create }],
    version: anyVersion,
  },
  createInRoot,
  { op: "setACL", path: "/", acl: openAcl, version: anyVersion },
  { op: "delete", path: createInRoot.path, version: anyVersion },
  { op: "multi", operations: [createInRoot, { op: "setData", path: "/", data: "", version: anyVersion }] },
  { op: "delete", path: createInRoot.path, version: anyVersion },
];

/** Restrictive ACLs. Whichever of them a znode gets, some client can still delete that znode's children. */
function aclsIn({ logins }: Alphabet): readonly (readonly Acl[])[] {
  const alice = digestIdentity(logins[0]);
  const bob = digestIdentity(logins[1]);
  return [
    [{ permissions: allPermissions, ...alice }],
    [
      { permissions: allPermissions, ...bob },
      { permissions: read, ...anyone },
    ],
    [
      { permissions: allPermissions, ...alice },
      { permissions: read | write, ...bob },
      { permissions: create, ...anyone },
    ],
    [
      { permissions: admin | remove, ...bob },
      { permissions: write | create, ...alice },
    ],
    // The scheme "auth" stands for the identities of the client that sets this ACL.
    [{ permissions: allPermissions, scheme: "auth", id: "" }],
    [{ permissions: allPermissions & ~write, scheme: "ip", id: "0.0.0.0/0" }],
    // This id is invalid, so a server must refuse the ACL.
    [{ permissions: allPermissions, scheme: "digest", id: "without a hash" }],
  ];
}

/**
 * The ACLs of a guest (see api.ts). Anybody may change them, so they cannot block the cleanup. "auth" would
 * copy the hash of the user's password into the history, and "ip" depends on the user's network.
 */
function guestAclsIn(alphabet: Alphabet): readonly (readonly Acl[])[] {
  return aclsIn(alphabet)
    .filter((acl) => acl.every(({ scheme }) => scheme !== "auth" && scheme !== "ip"))
    .map((acl) => [...acl, { permissions: admin, ...anyone }]);
}

/** A client that has more items than this deletes its oldest one. */
const itemsMax = 8;
/** A client uses only this many of its newest leases. */
const leasesMax = 4;

/** Draws the requests of one client, but only those that the servers' release and settings support. */
export class ApiRequests {
  readonly #random: Random;
  readonly #traits: ServerTraits;
  readonly #name: string;
  readonly #largeBytes: number;
  readonly #isGuest: boolean;
  readonly #alphabet: Alphabet;
  readonly #acls: readonly (readonly Acl[])[];
  /** The last version that this client has seen, by path. */
  readonly #versions = new Map<string, number>();
  /** The paths of its znodes below `rootPaths.queue` and `rootPaths.leases`, the oldest first. */
  readonly #items: string[] = [];
  readonly #leases: string[] = [];
  #uniqueCount = 0;

  constructor(
    random: Random,
    traits: ServerTraits,
    name: string,
    largeBytes: number,
    { isGuest = false, alphabet = ascii }: { readonly isGuest?: boolean; readonly alphabet?: Alphabet } = {},
  ) {
    this.#random = random;
    this.#traits = traits;
    this.#name = name;
    this.#largeBytes = largeBytes;
    this.#isGuest = isGuest;
    this.#alphabet = alphabet;
    this.#acls = isGuest ? guestAclsIn(alphabet) : aclsIn(alphabet);
  }

  /** Takes note of a successful response, so that later requests can name its version or its znode. */
  learn(request: ClientRequest, { path: created, stat }: ZnodeResult): void {
    if (!("path" in request)) return;
    if (request.path.startsWith(rootPaths.tree) && stat !== undefined)
      this.#versions.set(request.path, stat.version);
    if (request.op === "create" && created?.startsWith(rootPaths.queue) === true) this.#items.push(created);
  }

  draw(): ClientRequest {
    const random = this.#random;
    const path = this.#drawPath();
    const choice = this.#drawKind();
    switch (choice) {
      case "write":
        return this.#drawWrite(path);
      case "multi":
        return {
          op: "multi",
          operations: Array.from({ length: random.between(1, 4) }, () => this.#drawSubRequest()),
        };
      case "succeedingMulti": {
        // Most random multis with several parts fail, and so change nothing.
        const change = {
          op: "setData",
          path: rootPaths.tree,
          data: this.#unique(),
          version: anyVersion,
        } as const;
        return {
          op: "multi",
          operations: random.chance(0.5) ? [change, ephemeralItem] : [ephemeralItem, change],
        };
      }
      case "read":
        return {
          op: random.pick(["getData", "exists", "getChildren"] as const),
          path,
          watch: random.chance(0.4),
        };
      case "sync":
      case "getACL":
        return { op: choice, path };
      case "setACL":
        // All clients work below this root, so it keeps its open ACL.
        return path === rootPaths.tree
          ? { op: "getACL", path }
          : { op: choice, path, acl: random.pick([openAcl, ...this.#acls]), version: random.between(-1, 1) };
      case "queue":
        return this.#drawQueueRequest();
      case "quota":
        return this.#drawQuotaRequest();
      case "large":
        return this.drawLarge();
      case "lease":
        return this.#drawLeaseRequest();
      case "removeWatches":
      case "checkWatches":
        return { op: choice, path, kind: random.pick(["data", "children", "any"] as const) };
      case "addWatch":
        return { op: choice, path, mode: random.pick(["persistent", "persistent-recursive"] as const) };
      case "query":
        return this.#drawQuery(path);
      case "whoAmI":
        return { op: choice };
    }
  }

  /** The numbers are relative frequencies. Requests that the servers do not support get none. */
  #drawKind() {
    const { features, optimizedWatches } = this.#traits;
    const weightIf = (isSupported: boolean, weight: number): number => (isSupported ? weight : 0);
    return this.#random.weighted({
      write: 300,
      multi: 60,
      succeedingMulti: 20,
      read: 300,
      sync: 80,
      getACL: 20,
      setACL: 15,
      queue: 70,
      quota: weightIf(!this.#isGuest, 30),
      large: 0.5,
      lease: weightIf(features.extendedOperations, 30),
      removeWatches: weightIf(features.extendedOperations, 30),
      checkWatches: weightIf(features.extendedOperations, 15),
      addWatch: weightIf(features.persistentWatches && !optimizedWatches, 15),
      // These requests have no feature of their own, so one that came with the same release stands in.
      query: weightIf(features.persistentWatches, 40),
      // The history does not show the identities of `--credentials`.
      whoAmI: weightIf(features.hardQuotas && !this.#isGuest, 2),
    });
  }

  /** One create of an ephemeral znode, or none. The end of the run checks that such znodes are gone. */
  drawEphemerals(): readonly ClientRequest[] {
    return this.#random.chance(0.5) ? [ephemeralItem] : [];
  }

  /** Reads or writes the large value. */
  drawLarge(): ClientRequest {
    const path = rootPaths.large;
    if (this.#random.chance(0.5)) return { op: "getData", path };
    return { op: "setData", path, data: padToBytes(this.#unique(), this.#largeBytes), version: anyVersion };
  }

  /** One of 15 paths. */
  #drawPath(): string {
    const depth = this.#random.pick([0, 1, 1, 1, 2, 2, 2, 3, 3]);
    const names = Array.from({ length: depth }, () => this.#random.pick(this.#alphabet.names));
    return [rootPaths.tree, ...names].join("/");
  }

  #drawWrite(path: string): Exclude<SubRequest, CheckRequest> {
    const random = this.#random;
    const data = random.chance(0.05) ? null : this.#unique() + this.#alphabet.dataEnding;
    // The root must never be deleted, so only its data changes.
    const op = path === rootPaths.tree ? "setData" : random.weighted({ create: 4, delete: 3, setData: 4 });
    if (op === "delete") return { op, path, version: this.#drawVersion(path) };
    if (op === "setData") return { op, path, data, version: this.#drawVersion(path) };
    const mode = random.chance(0.25) ? "ephemeral" : "persistent";
    const request = { op, path, data, mode } as const;
    return random.chance(0.3) ? { ...request, acl: random.pick(this.#acls) } : request;
  }

  #drawSubRequest(): SubRequest {
    const path = this.#drawPath();
    switch (this.#random.weighted({ write: 6, check: 2, item: 1, counted: 1 })) {
      case "write":
        return this.#drawWrite(path);
      case "check":
        return { op: "check", path, version: this.#drawVersion(path) };
      case "item":
        return ephemeralItem;
      case "counted":
        return this.#drawWrite(`${rootPaths.counted}${this.#alphabet.ending}/a`);
    }
  }

  #drawVersion(path: string): number {
    return this.#random.chance(0.6) ? anyVersion : (this.#versions.get(path) ?? 0);
  }

  /**
   * Lists the queue, reads an item's ACL, creates and deletes a znode in one multi ("passing"), or adds or
   * removes an item ("change").
   */
  #drawQueueRequest(): ClientRequest {
    const items = this.#items;
    const random = this.#random;
    const op = random.weighted({ list: 1, getACL: items.length > 0 ? 1 : 0, passing: 3, change: 5 });
    if (op === "list") return { op: "getChildren", path: rootPaths.queue, watch: true };
    if (op === "getACL") return { op, path: random.pick(items) };

    const create = { op: "create", data: this.#unique(), acl: this.#newAcl() } as const;
    if (op === "passing") {
      // A znode that is created and deleted at once leaves a gap in the table of ACLs. A server that restarts
      // then numbers the later ones differently.
      const path = `${rootPaths.queue}/passing`;
      const remove = { op: "delete", path, version: anyVersion } as const;
      return { op: "multi", operations: [{ ...create, path, mode: "persistent" }, remove] };
    }

    if (items.length > itemsMax) return { op: "delete", path: items.shift()!, version: anyVersion };
    const mode = random.pick(["persistent-sequential", "ephemeral-sequential"] as const);
    return { ...create, path: `${rootPaths.queue}/item${this.#alphabet.ending}-`, mode };
  }

  #drawQuotaRequest(): ClientRequest {
    const random = this.#random;
    const { ending } = this.#alphabet;
    if (random.chance(0.3))
      return { op: "getData", path: `/zookeeper/quota${rootPaths.counted}${ending}/zookeeper_stats` };
    const parent = random.chance(0.2) ? rootPaths.full : rootPaths.counted;
    return this.#drawWrite(`${parent}${ending}/${random.pick(["a", "b", "a/a"])}`);
  }

  /** A *lease* is a container or a TTL znode, which the leader deletes by itself. */
  #drawLeaseRequest(): ClientRequest {
    const random = this.#random;
    if (this.#leases.length === 0 || random.chance(0.2)) return this.#drawNewLease();

    const path = random.pick(this.#leases);
    return random.pick<ClientRequest>([
      { op: "create", path: `${path}/child`, data: "", mode: "ephemeral" },
      { op: "delete", path: `${path}/child`, version: anyVersion },
      { op: "setData", path, data: this.#unique(), version: anyVersion },
      { op: "exists", path, watch: true },
    ]);
  }

  /** Each lease has a unique name, because the leader deletes by name what it has chosen earlier. */
  #drawNewLease(): ClientRequest {
    const random = this.#random;
    const path = `${rootPaths.leases}/${this.#unique()}`;
    this.#leases.push(path);
    if (this.#leases.length > leasesMax) this.#leases.shift();

    const lease: CreateRequest =
      this.#traits.extendedTypes && !this.#isGuest && random.chance(0.5)
        ? { op: "create", path, data: "", mode: "persistent-ttl", ttlMs: random.between(100, 3000) }
        : { op: "create", path, data: "", mode: "container" };
    const guarded = { ...lease, acl: this.#newAcl() };
    return random.chance(0.3) ? { op: "multi", operations: [guarded] } : guarded;
  }

  #drawQuery(path: string): QueryRequest {
    const random = this.#random;
    const one = (): SubRead => ({
      op: random.pick(["getData", "getChildren"] as const),
      path: this.#drawPath(),
    });
    const op = random.pick(["multiRead", "multiRead", "getEphemerals", "getAllChildrenNumber"] as const);
    if (op === "multiRead") return { op, operations: Array.from({ length: random.between(1, 4) }, one) };
    return op === "getEphemerals" ? { op, prefix: random.pick([path, "/"]) } : { op, path };
  }

  /** Allows everything. A server keeps a table of distinct ACLs, and this one is new to it. */
  #newAcl(): readonly Acl[] {
    // All znodes share that table, so a guest does not provoke its defects.
    if (this.#isGuest) return openAcl;
    return [...openAcl, { permissions: read, ...digestIdentity(`${this.#unique()}:new`) }];
  }

  #unique(): string {
    return `${this.#name}.${this.#uniqueCount++}${this.#alphabet.ending}`;
  }
}
