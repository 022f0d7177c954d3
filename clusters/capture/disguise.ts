import { hash, randomBytes } from "node:crypto";
import { type Acl, byteLength, digestIdentity } from "../../model/sequential/znodes/index.ts";

/** Replaces a text by its hash. The empty text stays. */
export type Disguise = (text: string) => string;

/** Each disguise has its own random key, so nobody can find a short secret by hashing guesses. */
export function newDisguise(): Disguise {
  const key = randomBytes(16).toString("hex");
  return (text) => (text === "" ? "" : `#${hash("sha256", key + text, "base64url").slice(0, 16)}`);
}

/** A disguise for the data of znodes. It keeps their length, which every Stat shows anyway: "#HASH:17". */
export function newDataDisguise(): Disguise {
  const disguise = newDisguise();
  return (data) => (data === "" ? "" : `${disguise(data)}:${byteLength(data)}`);
}

/**
 * A made-up "user:password" in place of a real one. Checkers must still see which login opens which ACL.
 * ZooKeeper decides that by the digest id of the login, and an ACL has only that id. So the made-up login is
 * derived from the id, and `disguisedEntry` can derive the same one:
 *
 *     real login --digest--> real id --loginOf--> made-up login --digest--> id in the disguised ACL
 */
export function disguisedAuth(auth: string, disguise: Disguise): string {
  return loginOf(digestIdentity(auth).id, disguise);
}

/** The user is hashed too, because a token without a colon counts as a user's name. */
function loginOf(id: string, disguise: Disguise): string {
  return `${disguise(id.split(":")[0]!)}:${disguise(id)}`;
}

/** An entry without its secret. Only ids that cannot hold one stay, and an invalid id stays invalid. */
export function disguisedEntry(entry: Acl, disguise: Disguise): Acl {
  const { scheme, id } = entry;
  // "world:anyone", or an address such as "ip:10.0.0.0/8".
  if (/^(?:world:anyone|ip:[\d./]*)$/.test(`${scheme}:${id}`)) return entry;
  // A server shows this form to a client without the permission ADMIN.
  if (/^[^:]*:x$/.test(id)) return { ...entry, id: `${disguise(id.slice(0, -2))}:x` };
  // A valid digest id is "user:hash", possibly with colons at its end.
  const isDigest = scheme === "digest" && /^[^:]*:[^:]+:*$/.test(id);
  return { ...entry, id: isDigest ? digestIdentity(loginOf(id, disguise)).id : disguise(id) };
}

/** The names that mean something to a server: "", ".", "..", and those of its quota and config znodes. */
const ownName = /^(?:\.{0,2}|zookeeper(?:_stats|_limits)?|quota|config)$/;

/**
 * Dashes and sequence numbers at the end of a name: "-0000000007" of "lock-0000000007". After an overflow, a
 * number has a minus and nine digits. Any other ten digits there stay readable, too. The bound keeps the
 * search linear.
 */
const sequenceSuffix = /(?:\d{10}|-\d{9}|-){0,16}$/;

/** Hashes each name in a path. Checks need ZooKeeper's own names, and the numbers that a server appends. */
export function disguisedPath(path: string, disguise: Disguise): string {
  return path.replaceAll(/[^/]+/g, (name) => {
    const end = name.search(sequenceSuffix);
    const stem = name.slice(0, end);
    // The last character keeps a hash from ending like a sequence number.
    return ownName.test(stem) ? name : `${disguise(stem)}#${name.slice(end)}`;
  });
}
