import { defaultRelease } from "../../../../model/releases.ts";
import {
  type Acl,
  isPermitted,
  latestFeatures,
  resolveAcl,
  type ServerFeatures,
  type ServerTraits,
  serverTraits,
} from "../../../../model/sequential/znodes/index.ts";
import type { EnsembleFacts } from "../history/ensemble-facts.ts";
import type { ZnodeCall } from "../history/calls.ts";

/** Yes, no, or undefined if the evidence does not say. */
export type Known = boolean | undefined;

/** What all items agree on; undefined if they differ, or if there are none. */
export function agreed<Item>(items: readonly Item[], answerOf: (item: Item) => Known): Known {
  const first = items.length === 0 ? undefined : answerOf(items[0]!);
  for (let at = 1; at < items.length; at++) if (answerOf(items[at]!) !== first) return undefined;
  return first;
}

/** Between them, these releases have each feature and lack it. */
const anyRelease = ["3.9.6", "3.4.13", defaultRelease].map((release) => serverTraits(release));

/** These errors are about the session, the connection or the load. They say nothing about the tree. */
export const sessionErrors: ReadonlySet<string> = new Set([
  "AuthFailed",
  "ConnectionLoss",
  "EphemeralOnLocalSession",
  "NotReadOnly",
  "OperationTimeout",
  "RequestTimeout",
  "SessionClosedRequireSaslAuth",
  "SessionExpired",
  "SessionMoved",
  "ThrottledOp",
  "UnknownSession",
]);

/** What is known of the servers' releases and settings, and of what they let a client do. */
export class KnownServers {
  /** The releases that may have answered. */
  readonly releases: readonly ServerTraits[];
  /** Undefined if the settings are unknown. */
  readonly settings: ServerTraits | undefined;
  /** Traffic shows neither passwords nor certificates, so the clients of a partial history may be anybody. */
  readonly knowsClients: boolean;
  readonly #checksAcls: Known;
  readonly #digestUser: string | undefined;

  constructor(traits: readonly ServerTraits[] | undefined, knowsClients: boolean, facts: EnsembleFacts) {
    this.#checksAcls = traits?.at(-1)?.checksAcls ?? facts.checksAcls;
    this.#digestUser = facts.digestUser;
    this.releases = traits ?? anyRelease;
    this.settings = traits?.at(-1);
    this.knowsClients = knowsClients;
  }

  /** Our own clients ask for every Stat, and our own servers have no hidden settings. */
  get areOurs(): boolean {
    return this.knowsClients && this.settings !== undefined;
  }

  have(feature: Exclude<keyof ServerFeatures, "version">): Known {
    return agreed(this.releases, ({ features }) => features[feature]);
  }

  /** True if the server may have refused this request without looking at its tree. */
  mayRefuse({
    op,
    error = "",
    isWrite,
  }: Pick<ZnodeCall, "op" | "isWrite"> & { error?: string | undefined }): boolean {
    // No history shows the limits on the number of reads and on the size of the response.
    if (op === "multiRead" && error === "BadArguments") return this.have("validatesMore") !== false;
    return this.mayRefuseWith(error, isWrite);
  }

  /** True if the cause of this error lies outside the tree and the known settings. */
  mayRefuseWith(error: string, isWrite: boolean = true): boolean {
    if (sessionErrors.has(error)) return this.settings?.disabledErrors.includes(error) !== true;
    if (this.settings !== undefined) return false;
    return (
      error === "Unimplemented" || (isWrite && (error === "QuotaExceeded" || error === "MarshallingError"))
    );
  }

  /** Whether a call's client has one of the permissions in `wanted`, on a znode with one of these ACLs. */
  permit(acls: readonly (readonly Acl[])[] | undefined, wanted: number, call: ZnodeCall): Known {
    if (this.#checksAcls === false) return true;
    return acls && agreed(acls, (acl) => this.#permit(acl, wanted, call));
  }

  #permit(acl: readonly Acl[], wanted: number, call: ZnodeCall): Known {
    if (isPermitted(acl, wanted, call.identities)) return true;
    if (this.#checksAcls === undefined || !this.#knowsLoginsOf(call)) return undefined;
    // A history has no addresses and no principals, nor the password of the clients' common login.
    const mayApply = ({ scheme, id }: Acl): boolean =>
      scheme !== "digest" || id.split(":")[0] === this.#digestUser;
    const others = acl.filter((entry) => mayApply(entry) && entry.permissions & wanted);
    if (others.some(({ scheme, id }) => scheme === "ip" && id === "0.0.0.0/0")) return true;
    return others.length === 0 ? false : undefined;
  }

  knowsIdentitiesOf(call: ZnodeCall): boolean {
    return this.#knowsLoginsOf(call) && this.#digestUser === undefined;
  }

  #knowsLoginsOf(call: ZnodeCall): boolean {
    return this.knowsClients && !call.mayHaveMoreIdentities;
  }

  /** True if the znode model can tell whether a server accepts this ACL. */
  canValidate(acl: readonly Acl[] | undefined, call: ZnodeCall): boolean {
    return (acl ?? []).every(({ scheme, id }) => {
      if (scheme === "auth") return this.#canResolveAuth(call);
      // The model knows only IPv4. A capture hashes other addresses.
      return scheme === "ip" ? !/[:#]/.test(id) : scheme === "world" || scheme === "digest";
    });
  }

  /** The ACL that a server stores if it accepts this one; undefined if that is unknown. */
  storedAcl(acl: readonly Acl[] | undefined, call: ZnodeCall): readonly Acl[] | undefined {
    if (acl?.some(({ scheme }) => scheme === "auth") !== true)
      return this.canValidate(acl, call) ? resolveAcl(acl, [], latestFeatures) : acl;
    // A stranger may also have a principal or a certificate, which no history shows.
    const isKnown = this.areOurs && this.canValidate(acl, call);
    return isKnown ? resolveAcl(acl, call.identities, latestFeatures) : undefined;
  }

  /** The scheme "auth" stands for the caller. A stranger without a digest may have logged in with SASL. */
  #canResolveAuth(call: ZnodeCall): boolean {
    return this.knowsIdentitiesOf(call) && (this.settings !== undefined || call.identities.length > 0);
  }
}
