/*
 * Finds secrets in two ways. Patterns recognize a secret by its context, as in `password=x`, `--token x` or
 * `https://user:x@host`. And `learnSecrets` remembers the secrets in the options, which are then replaced
 * wherever they appear, even without a context.
 */

/** Stands for a secret in everything that zabcheck stores or prints. It needs no quotes in a shell. */
export const redactionMark = "REDACTED";

// The names of secrets. These strings are pieces of the regular expressions in `patterns`, which ignore case.
// A `secretName` marks a secret whatever its value is. A `likelyName` does so only before a `likelyValue`.

const secretWord =
  "(?:password|passwd|passphrase|(?:store|key|db)pass|secret|superDigest|(?:api|access|private)[-_.]?key)";
/** `password` or `secretKey`, but not `passwordFile`, which only says where the secret is. */
const secretName = String.raw`${secretWord}[\w.-]{0,40}(?<!path|file|location|name|stdin)`;
/** The end of a longer name, as in `awsCredentials`; or the word alone, if `user:password` follows it. */
const credentialsName = "[a-z_.]credentials|credentials(?=[ =][^ ]{1,64}:)";
/** `db_auth` and `SSHPASS`, but not `clientAuth`, `bypass` or `OLDPWD`. */
const shortName = "(?<![a-z])auth|(?<!by|com)pass|(?<!old)pwd";
/** Names that often have harmless values. For example, `token=42` is the fencing token of a lock. */
const likelyName = `(?:token|credential|${credentialsName}|${shortName})`;

// Their values. Lengths are bounded, because some texts are untrusted.

/** Looks ahead for six characters of a word, perhaps after a quote. An object or a list does not count. */
const hasSixCharacters = String.raw`(?=["']?[^\s"'{[]{6})`;
/** Refuses a word of only digits, such as a fencing token. */
const isNotNumber = String.raw`(?!\d+(?![^\s,;)"]))`;
/** Holds before `a1b2c3`, but not before `true` or `4294967297`. It consumes nothing. */
const likelyValue = hasSixCharacters + isNotNumber;
/**
 * A double quote that begins a value. In `["password=","x"]`, the quote after `=` ends a JSON string instead,
 * and replacing it would break the JSON. So a quote before a comma, a colon or a closing bracket is refused.
 */
const openingQuote = String.raw`"(?![,:}\]])`;
/** The text up to the next double quote that is not escaped. */
const inQuotes = String.raw`(?:\\.|[^"\\\n]){1,8192}`;
/** `'a b'`. It must not contain the end of a JSON string, such as `",`, for the same reason. */
const singleQuoted = String.raw`'(?:(?!"[,}\]])[^'\n]){1,8192}'`;
/** A word without the punctuation after it. */
const bareWord = String.raw`(?:\\.|[^\s"'\\]){1,8192}(?<![;,)])`;
/** A value as a shell or a configuration file has it: `"a b"`, `'a b'` or `ab`. */
const valueToken = `(?:${openingQuote}${inQuotes}"|${singleQuoted}|${bareWord})`;

/** A secret after one of these prefixes, unless it is redacted. Group 1 is the prefix, group 2 the secret. */
function secretAfter(prefixes: readonly string[], secret: string): RegExp {
  return new RegExp(`(${prefixes.join("|")})(?!${redactionMark})(${secret})`, "gi");
}

/** In the examples, X is the secret. */
const patterns: readonly RegExp[] = [
  // Settings.
  secretAfter(
    [
      `${secretName}(?:=| = | set to )`, // password=X
      `(?<!/)${secretWord}: ?`, // password: X, but not /etc/passwd: ...
      `${likelyName}=${likelyValue}`, // token=X
    ],
    valueToken,
  ),
  // Options: --password X, unless X is the next option or a <placeholder>.
  secretAfter(
    [String.raw`(?<![\w-])--?[\w.-]{0,40}(?:${secretName} +|${likelyName} +${likelyValue})(?![-<])`],
    valueToken,
  ),
  // JSON within JSON, and Python's dictionaries: \"password\":\"X\" and 'password': 'X'.
  secretAfter([String.raw`${secretName}(?:\\" ?: ?\\"|' ?: ?')`], String.raw`[^"'\\\n]{1,8192}`),
  // ZooKeeper's JAAS files: user_admin="X".
  secretAfter([String.raw`\buser_\w{1,64}=${openingQuote}`], inQuotes),
  // JSON: "password": "X", and the id in an ACL of the scheme auth.
  secretAfter([`(?:${secretName}|"auth|token)" ?: ?"`, `"scheme":"auth","id":"`], inQuotes),
  // HTTP headers, and the user:password of curl and addauth.
  secretAfter(
    [
      String.raw`\bBearer `, // Bearer X
      String.raw`Authorization: \w+ `, // Authorization: Basic X
      String.raw`(?:\b(?:auth|digest)[:= ]| -u | --user )[a-z][\w.-]*:`, // digest admin:X
    ],
    valueToken,
  ),
  // URLs: https://X@host, but not file:///a@b, https://host/a@b or ssh://git@host.
  secretAfter(
    [String.raw`://(?!/|[\w.-]+(?::\d+)?[/?]|(?<=ssh://)[\w.-]+@)`],
    String.raw`[^\s"]{1,512}(?=@)`,
  ),
  // An address whose scheme is missing or malformed: admin:X@host, but not image:tag@sha256:...
  secretAfter(
    [String.raw`(?<![^\s"'=])[\w./-]{0,64}:(?!//)`],
    String.raw`[^\s"]{1,512}(?=@(?!sha256:)(?:[a-z[]|\d+\.))`,
  ),
  // A digest id: admin:X, with 20 or 32 bytes in Base64. It has no salt, so it gives a weak password away.
  // Those are 27 or 27 + 16 characters, and one "=".
  secretAfter([":"], "[a-z0-9+/]{27}(?:[a-z0-9+/]{16})?=(?![\\w=])"),
];

/** A text that begins with a secret setting: `ssl.keyStore.password=X`. */
const secretSetting = new RegExp(String.raw`^[\w.-]*(?:${secretName}=.|${likelyName}=${likelyValue})`, "i");
/** `$TOKEN`, `"${token}"` and `$(cat file)` only refer to a secret. */
const shellVariable = /^"?\$(?:\{?(?:[A-Z_][A-Z_\d]*|[a-z_]+)\}?"?$|\([a-z]+(?: |$))/;
/**
 * Secrets that `learn` ignores: up to five characters, a short plain word, or a number. To replace
 * "zookeeper" or "2181" everywhere would damage the logs that checks read.
 */
const tooCommon = /^(?:.{0,5}|[A-Z]?[a-z]{1,11}|ZooKeeper|\d+)$/;

/**
 * The secrets that this process was given. The longest comes first: if "abc123" were replaced before
 * "abc123xyz", the "xyz" would stay visible.
 */
let knownSecrets: readonly string[] = [];

/** The text without the secrets that their surroundings reveal, and without those of `learnSecrets`. */
export function redact(text: string): string {
  const hide = (match: string, prefix: string, secret: string): string =>
    shellVariable.test(secret) ? match : prefix + redactionMark;
  let redacted = text;
  // Known secrets go first. A pattern may replace only the first word of one, and the rest would not match.
  for (const secret of knownSecrets) redacted = redacted.replaceAll(secret, redactionMark);
  for (const pattern of patterns) redacted = redacted.replace(pattern, hide);
  return redacted;
}

/** A copy of JSON data with each text redacted, and without the values whose keys name a secret. */
export function redactData<Data extends object>(data: Data): Data {
  const text = JSON.stringify(data, (name, value: unknown) => {
    if (isSecret(name, value)) return redactionMark;
    return typeof value === "string" ? redact(value) : value;
  });
  return JSON.parse(text) as Data;
}

/**
 * Adds the secrets in options to `knownSecrets`, so that `redact` also finds them where a program prints them
 * bare. It walks through nested objects and lists; `name` is the key under which it has found `value`.
 */
export function learnSecrets(value: unknown, name: string = ""): void {
  if (isSecret(name, value)) learn(String(value));
  else if (typeof value === "object" && value !== null)
    for (const [key, each] of Object.entries(value)) learnSecrets(each, key);
  else if (typeof value === "string") learnFromText(value);
}

function learnFromText(text: string): void {
  // In "password=a b", the secret is all of "a b", although the patterns stop at the space. A name in
  // capitals is left to the patterns, because in "PASSWORD=a ./run" a command follows the value.
  const [, name, value] = /^([\w.-]+)=(.+)$/.exec(text) ?? [];
  if (name !== undefined && value !== undefined) {
    const hasLowerCase = /[a-z]/.test(name);
    if (hasLowerCase && isSecret(name, value)) learn(value);
  }

  for (const pattern of patterns) {
    // The second group of every pattern is the secret (`secretAfter`).
    for (const [, , secret] of text.matchAll(pattern)) learn(unquote(secret!));
  }
}

function unquote(text: string): string {
  return text.replace(/^(["'])(.*)\1$/, "$2");
}

/** Whether the setting `name=value` is a secret as a whole, as `{ password: "x" }` is. */
function isSecret(name: string, value: unknown): boolean {
  // A number is a secret under a `secretName` (`password: 1234`), but not under a `likelyName`, such as
  // `token`. Testing 0 in its place makes that distinction, because 0 is never a `likelyValue`.
  if (typeof value === "number") return secretSetting.test(`${name}=0`);
  return typeof value === "string" && secretSetting.test(`${name}=${value}`);
}

function learn(secret: string): void {
  if (tooCommon.test(secret) || shellVariable.test(secret) || knownSecrets.includes(secret)) return;
  // A program may print the password of "user:password" alone.
  if (secret.includes(":")) learn(secret.slice(secret.lastIndexOf(":") + 1));
  // Within JSON, the secret appears with its quotes and backslashes escaped.
  const escaped = JSON.stringify(secret).slice(1, -1);
  knownSecrets = [...new Set([...knownSecrets, secret, escaped])].toSorted((a, b) => b.length - a.length);
}
