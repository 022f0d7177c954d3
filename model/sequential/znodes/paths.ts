/**
 * The parent's path: "/a/b" → "/a", "/a" → "/". PrepRequestProcessor takes the text before the last slash.
 */
export function parentPath(path: string): string {
  const slash = path.lastIndexOf("/");
  return slash <= 0 ? "/" : path.slice(0, slash);
}

/** The last part of a path: "/a/b" → "b". */
export function nodeName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** The path of a child: ("/", "a") → "/a". */
export function childPath(parent: string, name: string): string {
  return parent === "/" ? `/${name}` : `${parent}/${name}`;
}

/**
 * The suffix of a sequential node: the parent's count of creates as Java's `%010d` prints a 32-bit integer,
 * in ten characters or more. After 2147483647 comes -2147483648 (see counters.ts).
 */
export function sequenceSuffix(creates: number): string {
  const value = creates | 0;
  // The minus sign counts towards the ten characters: -5 is "-000000005".
  return value < 0 ? `-${String(-value).padStart(9, "0")}` : String(value).padStart(10, "0");
}

/**
 * The number at the end of a sequential node's name or path; undefined where there is none. `requested` is
 * the name that the client asked for. Without it "n-1073741825" is taken to be number 1073741825 of "n-", not
 * -1073741825 of "n".
 */
export function sequenceNumber(name: string, requested?: string): number | undefined {
  for (const text of sequencesIn(name))
    if (requested === undefined || name === requested + text) return Number(text);
  return undefined;
}

/** The names that a client may have asked for when this sequential node was created. */
export function requestedNames(name: string): readonly string[] {
  return sequencesIn(name).map((text) => name.slice(0, -text.length));
}

const noSequences: readonly string[] = [];

/** The possible numbers at the end of a name, the likelier first. */
function sequencesIn(name: string): readonly string[] {
  // Every suffix ends in at least nine digits, so this rules out most names at once.
  if (!/\d{9}$/.test(name)) return noSequences;
  // A suffix has ten characters, or eleven for a negative number of ten digits.
  const ten = name.slice(-10);
  const eleven = name.slice(-11);
  // Requested names often end in a hyphen. So in "n-1073741825" the hyphen is probably part of the name,
  // and in "n--1073741825" the second one is probably a minus sign.
  const hasDoubleHyphen = name.at(-12) === "-";
  const texts = hasDoubleHyphen ? [eleven, ten] : [ten, eleven];
  // A candidate counts only if a server would print its number in exactly this way.
  return texts.filter((text) => /^-?\d+$/.test(text) && sequenceSuffix(Number(text)) === text);
}

/** A shortcut for the usual paths. All of them would also pass the full rules. */
const plainPathPattern = /^(?:\/[A-Za-z0-9_-]+)+$/;

/** Whether the server accepts the path (PathUtils.validatePath). */
export function isValidPath(path: string): boolean {
  if (plainPathPattern.test(path) || path === "/") return true;
  if (!path.startsWith("/") || path.endsWith("/") || hasForbiddenUnit(path)) return false;
  return path
    .slice(1)
    .split("/")
    .every((part) => part !== "" && part !== "." && part !== "..");
}

/** ZooKeeper's own nodes, which cannot be deleted. */
export function isSpecialPath(path: string): boolean {
  return path === "/" || path === "/zookeeper" || path === "/zookeeper/quota" || path === "/zookeeper/config";
}

/** Control characters, surrogates, the private use area and the last sixteen of the plane. */
function hasForbiddenUnit(path: string): boolean {
  for (let i = 0; i < path.length; i++) {
    const unit = path.charCodeAt(i);
    if (unit <= 0x1f || (unit >= 0x7f && unit <= 0x9f)) return true;
    if ((unit >= 0xd800 && unit <= 0xf8ff) || unit >= 0xfff0) return true;
  }
  return false;
}
