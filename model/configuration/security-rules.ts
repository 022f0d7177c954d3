import { type ReadSettings, nettyFactory, nioFactory } from "./known-settings.ts";
import {
  type ConfigProblem,
  type Problems,
  type Setting,
  hasParserBehavior,
  refused,
  suspect,
} from "./setting.ts";
import { isTrue } from "./values.ts";

/* The settings of TLS and SASL that need each other. A server opens its key stores only for a connection. */

const jaasProperty = "java.security.auth.login.config";

/** The system properties that these rules read. */
export const securityProperties: RegExp =
  /^zookeeper\.(ssl\.authProvider|enforce\.auth\.\w+|sessionRequireClientSASLAuth|authProvider\..*)$/;

/** A flag can also come from a service's definition. If none of its files was given, we only suspect its lack. */
export function lacksFlag(hasFlags: boolean, file: string, reason: string, flag: string): ConfigProblem {
  const remedy = `Start it with ${flag}, and show that in java.env`;
  return hasFlags ? refused(file, reason, remedy) : suspect(file, reason, remedy);
}

/** `secure` is the line that opens a secure client port. */
export function* problemsOfSecurePort(settings: ReadSettings, secure: Setting, hasFlags: boolean): Problems {
  const { properties, release } = settings;
  const factory = properties.get("zookeeper.serverCnxnFactory");
  const netty = `org.apache.zookeeper.${nettyFactory}`;
  const reason = `${secure.name} needs the serverCnxnFactory of Netty`;
  if (factory?.value.endsWith(nioFactory))
    yield refused(secure.file, reason, `Set ${factory.name} in ${factory.file} to ${netty}`);
  if (factory === undefined && !hasParserBehavior(release, "choosesNetty"))
    yield (hasFlags ? refused : suspect)(
      secure.file,
      reason,
      `Add serverCnxnFactory=${netty} to its zoo.cfg`,
    );

  const scheme = properties.get("zookeeper.ssl.authProvider");
  if (scheme === undefined || scheme.value === "x509") return;
  const provider = `zookeeper.authProvider.${scheme.value}`;
  if (!properties.has(provider))
    yield lacksFlag(hasFlags, scheme.file, `${scheme.name} names no provider`, `-D${provider}=CLASS`);
}

export function* problemsOfSecurity(settings: ReadSettings, hasFlags: boolean): Problems {
  const { lines, properties, isEnsemble, release } = settings;
  const ifOn = (setting: Setting | undefined): Setting | undefined =>
    isTrue(setting?.value) ? setting : undefined;
  for (const [name, needed] of [
    ["quorum.auth.learnerRequireSasl", "quorum.auth.enableSasl"],
    ["quorum.auth.serverRequireSasl", "quorum.auth.learnerRequireSasl"],
  ] as const) {
    const file = ifOn(lines.get(name))?.file;
    if (file !== undefined && ifOn(lines.get(needed)) === undefined)
      yield refused(file, `${name} is true, but ${needed} is not`, `Set ${needed}=true in ${file}`);
  }

  const sasl = isEnsemble ? ifOn(lines.get("quorum.auth.enableSasl")) : undefined;
  if (sasl !== undefined && !properties.has(jaasProperty))
    yield lacksFlag(hasFlags, sasl.file, `${sasl.name} needs a JAAS file`, `-D${jaasProperty}=FILE`);

  const external = [
    [properties.get(jaasProperty) ?? properties.get("zookeeper.sasl.serverconfig"), "a login with JAAS"],
    [ifOn(properties.get("zookeeper.kerberos.canonicalizeHostNames")), "the name service"],
    [isEnsemble ? ifOn(lines.get("sslQuorumReloadCertFiles")) : undefined, "the folders of its key stores"],
    [ifOn(properties.get("zookeeper.client.certReload")), "the folders of its key stores"],
  ] as const;
  for (const [setting, what] of external) {
    if (setting === undefined) continue;
    const reason = `with ${setting.name} it depends on ${what}, which zabcheck cannot examine`;
    yield { kind: "external", file: setting.file, reason };
  }
  if (hasParserBehavior(release, "enforcesSchemes")) yield* problemsOfSchemes(settings);
}

/** AuthenticationHelper. A member of an ensemble fails on these only after an election. */
function* problemsOfSchemes({ properties }: ReadSettings): Problems {
  const [sasl, enforced, listed] = [
    "sessionRequireClientSASLAuth",
    "enforce.auth.enabled",
    "enforce.auth.schemes",
  ].map((name) => properties.get(`zookeeper.${name}`));
  const setting = [sasl, enforced].find((each) => isTrue(each?.value));
  if (setting === undefined) return;
  const { file, name } = setting;
  const schemes = setting === sasl ? ["sasl"] : listed?.value.split(",").map((scheme) => scheme.trim());
  if (schemes === undefined)
    return yield suspect(file, `${name} needs enforce.auth.schemes`, "Add that setting to its zoo.cfg");

  const providers = [...properties].filter(([key]) => key.startsWith("zookeeper.authProvider."));
  const isProvided = (scheme: string): boolean =>
    ["ip", "digest"].includes(scheme) ||
    providers.some(([, { value }]) => value.toLowerCase().endsWith(`.${scheme}authenticationprovider`));
  if (!schemes.every(isProvided))
    yield suspect(file, `${name} needs a scheme for which no authProvider of ZooKeeper is set`);
}
