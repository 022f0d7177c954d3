import { type Acl, isPermitted, permission, requestedNames } from "../../../model/sequential/znodes/index.ts";
import { noIdentities } from "./steps.ts";

/**
 * The paths at which a client has asked for an ACL that does not let everybody read. A server may hide their
 * events.
 */
export class UnreadablePaths {
  readonly #paths = new Set<string>();
  /** Of sequential creates. */
  readonly #prefixes = new Set<string>();

  note(path: string, acl: readonly Acl[] | undefined, isSequential: boolean): void {
    if (acl === undefined || isPermitted(acl, permission.read, noIdentities)) return;
    (isSequential ? this.#prefixes : this.#paths).add(path);
  }

  has(path: string): boolean {
    return (
      this.#paths.has(path) ||
      (this.#prefixes.size > 0 && requestedNames(path).some((name) => this.#prefixes.has(name)))
    );
  }
}
