import { createHash } from "node:crypto";
import type { Acl, AuthId, ClientRequest, SubRequest } from "./operations.ts";
import type { ServerFeatures } from "./server-version.ts";

/** The bits of `Acl.permissions`, as in ZooDefs.Perms. */
export const permission = { read: 1, write: 2, create: 4, delete: 8, admin: 16 } as const;
const allPermissions =
  permission.read | permission.write | permission.create | permission.delete | permission.admin;

export const openAcl: readonly Acl[] = [{ permissions: allPermissions, scheme: "world", id: "anyone" }];
export const readAcl: readonly Acl[] = [{ permissions: permission.read, scheme: "world", id: "anyone" }];

/** The identity that `addAuth digest user:password` gives: user:base64(SHA-1(user:password)). */
export function digestIdentity(userAndPassword: string): AuthId {
  const [user = ""] = userAndPassword.split(":", 1);
  const hash = createHash("sha1").update(userAndPassword, "utf8").digest("base64");
  return { scheme: "digest", id: `${user}:${hash}` };
}

/**
 * Whether one of the identities has a permission in `wanted` (ZooKeeperServer.checkACL). One bit is enough:
 * `read | admin` asks for either.
 */
export function isPermitted(acl: readonly Acl[], wanted: number, identities: readonly AuthId[]): boolean {
  if (acl === openAcl || acl.length === 0) return true;
  for (const entry of acl) {
    if ((entry.permissions & wanted) !== 0 && appliesTo(entry, identities)) return true;
  }
  return identities.some((identity) => identity.scheme === "super");
}

function appliesTo({ scheme, id }: Acl, identities: readonly AuthId[]): boolean {
  if (scheme === "world" && id === "anyone") return true;
  for (const identity of identities) {
    if (identity.scheme !== scheme) continue;
    const matches = scheme === "ip" ? addressMatches(identity.id, id) : identity.id === id;
    if (matches) return true;
  }
  return false;
}

/**
 * The list as it is stored: duplicates gone, `auth` replaced by the caller's identities; undefined where the
 * server answers InvalidACL (PrepRequestProcessor.fixupACL).
 *
 * Differs: a request can name only world, auth, digest and ip (IPv4), which a server has by default.
 */
export function resolveAcl(
  acl: readonly Acl[] | undefined,
  identities: readonly AuthId[],
  features: ServerFeatures,
): readonly Acl[] | undefined {
  if (acl === undefined || acl === openAcl) return openAcl;
  if (acl.length === 0) return undefined;
  if (!features.addressBlocks && namesAddressBlock(acl)) return undefined;

  const resolved: Acl[] = [];
  const unique = acl.filter((entry, i) => acl.findIndex((other) => sameEntry(entry, other)) === i);
  for (const entry of unique) {
    const entries = resolveEntry(entry, identities);
    if (entries.length === 0) return undefined;
    resolved.push(...entries);
  }
  // `isPermitted` recognises the shared `openAcl` by identity, and then skips its loop.
  return sameAcl(resolved, openAcl) ? openAcl : resolved;
}

/** The schemes that `auth` stands for (AuthenticationProvider.isAuthenticated). */
const loginSchemes = ["digest", "sasl", "x509"];

/** Returns the entries that are stored for one requested entry, or none if it is invalid. */
function resolveEntry(entry: Acl, identities: readonly AuthId[]): readonly Acl[] {
  // The tree keeps a copy, because a client in the same process may change its own.
  if (entry.scheme !== "auth") return isValidEntry(entry) ? [{ ...entry }] : [];

  const entries = identities
    .filter(({ scheme }) => loginSchemes.includes(scheme))
    .map(({ scheme, id }) => ({ permissions: entry.permissions, scheme, id }));
  // A connection that authenticates twice in the same way has that identity once.
  return entries.filter((one, i) => entries.findIndex((other) => sameEntry(one, other)) === i);
}

/** The list as getACL shows it to someone without ADMIN: the digests' hashes hidden. */
export function maskedAcl(acl: readonly Acl[]): readonly Acl[] {
  return acl.map((entry) =>
    entry.scheme === "digest" ? { ...entry, id: entry.id.replace(/:.*/g, ":x") } : entry,
  );
}

/** A request as a workload's history has it. Digest ids stay, because checks compare them with the disks. */
export function withoutPasswords<Request extends ClientRequest | SubRequest>(request: Request): Request {
  if (request.op === "addAuth") {
    if (request.scheme !== "digest") return { ...request, auth: "" };
    return { ...request, auth: "", id: digestIdentity(request.auth).id };
  }
  if (request.op === "multi") return { ...request, operations: request.operations.map(withoutPasswords) };
  if (!("acl" in request) || request.acl?.some(({ scheme }) => scheme === "auth") !== true) return request;
  // A server ignores the id of this scheme, yet people write "user:password" there.
  return {
    ...request,
    acl: request.acl.map((acl) => (acl.scheme === "auth" ? { ...acl, id: "" } : acl)),
  };
}

/** True if the lists have the same entries in the same order. */
export function sameAcl(a: readonly Acl[], b: readonly Acl[]): boolean {
  return a.length === b.length && a.every((entry, i) => sameEntry(entry, b[i]!));
}

function sameEntry(a: Acl, b: Acl): boolean {
  return a.permissions === b.permissions && a.scheme === b.scheme && a.id === b.id;
}

function isValidEntry(entry: Acl): boolean {
  if (entry.scheme === "world") return entry.id === "anyone";
  // "user:hash". Colons may follow, because Java's `split` drops empty parts at the end.
  if (entry.scheme === "digest") return /^[^:]*:[^:]+:*$/.test(entry.id);
  if (entry.scheme === "ip") return parseBlock(entry.id) !== undefined;
  return false;
}

const addressBits = 32;

/** The IPv4 addresses that share their first `prefixBits` with `address`. */
interface AddressBlock {
  readonly address: number;
  readonly prefixBits: number;
}

/** Reads "10.0.0.0/8", or a single address such as "10.0.0.1". */
function parseBlock(text: string): AddressBlock | undefined {
  const parts = /^(?<address>\d{1,3}(?:\.\d{1,3}){3})(?:\/(?<prefix>\d{1,2}))?$/.exec(text)?.groups;
  if (parts === undefined) return undefined;

  const octets = parts["address"]!.split(".").map(Number);
  const prefixBits = Number(parts["prefix"] ?? addressBits);
  if (octets.some((octet) => octet > 255) || prefixBits > addressBits) return undefined;
  return { address: octets.reduce((sum, octet) => sum * 256 + octet, 0), prefixBits };
}

function addressMatches(address: string, block: string): boolean {
  const ownBlock = parseBlock(address);
  const allowed = parseBlock(block);
  if (ownBlock === undefined || allowed === undefined) return false;
  // Dividing by the size of the block drops the bits after the prefix.
  const blockSize = 2 ** (addressBits - allowed.prefixBits);
  return Math.floor(ownBlock.address / blockSize) === Math.floor(allowed.address / blockSize);
}

/** True if an entry is for a block of addresses, such as ip:10.0.0.0/8. */
export function namesAddressBlock(acl: readonly Acl[]): boolean {
  return acl.some(({ scheme, id }) => scheme === "ip" && id.includes("/"));
}
