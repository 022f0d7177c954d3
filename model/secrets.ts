/*
 * Finds secrets in two ways. Patterns recognize a secret by its context, as in `password=x`, `--token x` or
 * `https://user:x@host`. And `learnSecrets` remembers the secrets in the options, which are then replaced
 * wherever they appear, even without a context.
 */

/** Stands for a secret in everything that zabcheck stores or prints. It needs no quotes in a shell. */
export const redactionMark = "REDACTED";

const secretWord =
  "(?:password|passwd|passphrase|(?:store|key|db)pass|secret|superDigest|(?:api|access|private)[-_.]?key)";
/** A name such as `passwordFile` only says where the secret is. */
const secretName = String.raw`${secretWord}[\w.-]{0,40}(?<!path|file|location|name|stdin)`;
/**
 * Models and locks have tokens too, so these names count only with a value of some length that is no number.
 */
const likelyName =
  "(?:token|credential|[a-z_.]credentials|credentials(?=[ =][^ ]{1,64}:)|(?<![a-z])(?:auth|pass|pwd))";
const likelyValue = String.raw`(?=["']?[^\s"'{[]{6})(?!\d+(?![^\s,;)"]))`;
const inQuotes = String.raw`(?:\\.|[^"\\\n]){1,8192}`;
const bareWord = String.raw`(?:\\.|[^\s"'\\]){1,8192}(?<![;,)])`;
/** A quote before a comma or a bracket ends a text in JSON, which must stay valid. */
const valueToken = String.raw`(?:"(?![,:}\]])${inQuotes}"|'(?:(?!"[,}\]])[^'\n]){1,8192}'|${bareWord})`;

/** Pairs of a prefix and the secret after it. Lengths are bounded, because some texts are untrusted. */
const patterns: readonly RegExp[] = [
  // Settings: name=value.
  [`${secretName}(?:=| = | set to )|(?<!/)${secretWord}: ?|${likelyName}=${likelyValue}`, valueToken],
  // Options: --name value.
  [
    String.raw`(?<![\w-])--?[\w.-]{0,40}(?:${secretName} +|${likelyName} +${likelyValue})(?![-<])`,
    valueToken,
  ],
  // JSON within JSON, and Python's dictionaries.
  [String.raw`${secretName}(?:\\" ?: ?\\"|' ?: ?')`, String.raw`[^"'\\\n]{1,8192}`],
  // ZooKeeper's JAAS files have user_NAME="password".
  [String.raw`\buser_\w{1,64}="(?![,:}\]])`, inQuotes],
  // JSON.
  [`(?:${secretName}|"auth|token)" ?: ?"|"scheme":"auth","id":"`, inQuotes],
  // HTTP headers, and the user:password of curl and addauth.
  [
    String.raw`\bBearer |Authorization: \w+ |(?:\b(?:auth|digest)[:= ]| -u | --user )[a-z][\w.-]*:`,
    valueToken,
  ],
  // The user and password of a URL, and of an address whose scheme is missing or malformed.
  [String.raw`://(?!/|[\w.-]+(?::\d+)?[/?]|(?<=ssh://)[\w.-]+@)`, String.raw`[^\s"]{1,512}(?=@)`],
  [String.raw`(?<![^\s"'=])[\w./-]{0,64}:(?!//)`, String.raw`[^\s"]{1,512}(?=@(?!sha256:)(?:[a-z[]|\d+\.))`],
  // The hash in a digest id has no salt, so it gives a weak password away.
  [":", "[a-z0-9+/]{27}(?:[a-z0-9+/]{16})?=(?![\\w=])"],
].map(([before, secret]) => new RegExp(`(${before})(?!${redactionMark})(${secret})`, "gi"));

const secretSetting = new RegExp(String.raw`^[\w.-]*(?:${secretName}=.|${likelyName}=${likelyValue})`, "i");
const shellVariable = /^"?\$(?:\{?(?:[A-Z_][A-Z_\d]*|[a-z_]+)\}?"?$|\([a-z]+(?: |$))/;
/** To replace "zookeeper" or "2181" everywhere would damage the logs that checks read. */
const tooCommon = /^(?:.{0,5}|[A-Z]?[a-z]{1,11}|ZooKeeper|\d+)$/;

/** The secrets that this process was given, the longest first. */
let knownSecrets: readonly string[] = [];

/** The text without the secrets that their surroundings reveal, and without those of `learnSecrets`. */
export function redact(text: string): string {
  const hide = (all: string, before: string, secret: string): string =>
    shellVariable.test(secret) ? all : before + redactionMark;
  const rest = knownSecrets.reduce((left, secret) => left.replaceAll(secret, redactionMark), text);
  return patterns.reduce((left, pattern) => left.replace(pattern, hide), rest);
}

/** A copy of JSON data with each text redacted, and without the values whose keys name a secret. */
export function redactData<Data extends object>(data: Data): Data {
  const text = JSON.stringify(data, (name, value: unknown) => {
    if (isSecret(name, value)) return redactionMark;
    return typeof value === "string" ? redact(value) : value;
  });
  return JSON.parse(text) as Data;
}

/** Notes the secrets in options, so that `redact` also finds them where a program prints them bare. */
export function learnSecrets(value: unknown, name: string = ""): void {
  if (isSecret(name, value)) learn(String(value));
  else if (typeof value === "object" && value !== null)
    for (const [key, each] of Object.entries(value)) learnSecrets(each, key);
  else if (typeof value === "string") {
    // The value of a setting may have spaces. A name in capitals is a variable before a command.
    const [, setting = "", rest] = /^([\w.-]+)=(.+)$/.exec(value) ?? [];
    if (/[a-z]/.test(setting) && isSecret(setting, rest)) learn(rest!);
    for (const pattern of patterns)
      for (const [, , secret] of value.matchAll(pattern)) learn(secret!.replace(/^(["'])(.*)\1$/, "$2"));
  }
}

function isSecret(name: string, value: unknown): boolean {
  if (typeof value === "number") return secretSetting.test(`${name}=0`);
  return typeof value === "string" && secretSetting.test(`${name}=${value}`);
}

function learn(secret: string): void {
  if (tooCommon.test(secret) || shellVariable.test(secret) || knownSecrets.includes(secret)) return;
  // A program may print the password of "user:password" alone.
  if (secret.includes(":")) learn(secret.slice(secret.lastIndexOf(":") + 1));
  const escaped = JSON.stringify(secret).slice(1, -1);
  knownSecrets = [...new Set([...knownSecrets, secret, escaped])].toSorted((a, b) => b.length - a.length);
}
