import type { Token } from "../../../model/recipes/index.ts";
import type { NamedNode } from "../nodes/node.ts";

/** What the copies of one client say: that they lead, or hold the lock. Each change goes into the history. */
export class Claim {
  readonly #node: NamedNode;
  #isHeld = false;
  #hasSteppedDown = false;
  #reliesOnFencing = false;

  constructor(node: NamedNode) {
    this.#node = node;
  }

  get isHeld(): boolean {
    return this.#isHeld;
  }

  /** True once any copy has reported the end of a claim. */
  get hasSteppedDown(): boolean {
    return this.#hasSteppedDown;
  }

  get reliesOnFencing(): boolean {
    return this.#reliesOnFencing;
  }

  relyOnFencing(): void {
    this.#reliesOnFencing = true;
    this.#node.recordEvent("fences");
  }

  /** `isLost`: a lock has ended before its release. */
  set(isHeld: boolean, token?: Token, isLost: boolean = false): void {
    // A lock may be announced first, and get its token with the response.
    const hasToken = isHeld && token !== undefined;
    if (isHeld === this.#isHeld && !hasToken) return;
    this.#isHeld = isHeld;
    this.#hasSteppedDown ||= !isHeld;
    if (isHeld) this.#node.recordEvent("believes", hasToken ? { token } : null);
    else this.#node.recordEvent("believes-no-more", isLost ? { isLost } : null);
  }

  /** The copy has died. The event of its death ends its claim. */
  forget(): void {
    this.#isHeld = false;
  }
}
