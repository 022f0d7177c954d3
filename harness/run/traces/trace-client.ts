import { isDeepStrictEqual } from "node:util";
import type { Value } from "../../../model/index.ts";
import {
  claimDraft,
  clientProcess,
  clientSessionDraft,
  type Decisions,
  type Recipe,
  type RecipeResponse,
  type RecipeResult,
  type RecipeEvent,
  type RecipeRequest,
} from "../../../model/recipes/index.ts";
import { resultOf, znodeRequest } from "../../clients/recipe-requests.ts";
import type { TraceService } from "./trace-service.ts";
import { OffScript, type SteppedRequest, type SteppedSession } from "./stepped-session.ts";

/** What the clients of a script share. */
export interface TraceClientContext {
  readonly service: TraceService;
  readonly role: Recipe["role"];
  /** The real czxids, by those of the model. */
  readonly czxids: Map<number, number>;
  /** Where a znode of the model is on the servers. */
  readonly realPath: (path: string) => string;
  newSession(client: number): SteppedSession;
}

/**
 * One client of a script. The recipe's own code decides what it sends and claims, from the servers' replies.
 *
 * A script is a path of the recipe's model, as moves (model/recipes/script.ts). It sets only the timing. A
 * request that the recipe decides on is held until the move `serve`, and its reply until the move `learn`. If
 * the servers do something other than the model, the client throws OffScript.
 */
export class TraceClient {
  readonly #context: TraceClientContext;
  readonly #number: number;
  readonly #decisions: Decisions<Value>;
  readonly #sessions: SteppedSession[] = [];
  #state: Value;
  /** The request of the recipe's last decision; null if that decision sends nothing. */
  #request: RecipeRequest | null = null;

  constructor(context: TraceClientContext, number: number, decisions: Decisions<Value>) {
    this.#context = context;
    this.#number = number;
    this.#decisions = decisions;
    this.#state = decisions.start;
  }

  get session(): SteppedSession {
    return this.#sessions.at(-1)!;
  }

  async openSession(): Promise<void> {
    this.#sessions.push(this.#context.newSession(this.#number));
    await this.session.connect();
    this.#context.service.record(clientSessionDraft(this.#number, "session", this.session.id));
  }

  /**
   * `ordinal` counts this client's sessions from 0. One that it has given up can end after the next began.
   */
  async endSession(ordinal: number): Promise<void> {
    const session = this.#sessions[ordinal]!;
    this.#context.service.record(clientSessionDraft(this.#number, "session-ended", session.id));
    await session.end();
  }

  async serve(): Promise<void> {
    if (this.#request === null) throw new OffScript(`c${this.#number} has no request to send`);
    await this.session.serve(this.#toWireRequest(this.#request));
  }

  /**
   * Delivers the event that the client receives in the model. Throws OffScript if the servers have sent
   * something else.
   */
  async learn(event: RecipeEvent): Promise<void> {
    switch (event.type) {
      case "command":
        return this.#decide(event);
      case "response":
        return this.#decide({ ...event, response: this.#takeResponse(event.response) });
      case "event":
        await this.session.takeEvent(event.event.type, this.#context.realPath(event.event.path));
        return this.#decide(event);
      case "disconnected":
        // If the request was not served yet, it is lost on its way. The history must still show it as sent.
        if (this.#request !== null) this.session.send(this.#toWireRequest(this.#request));
        this.session.disconnect("the connection was lost");
        return this.#decide(event);
      case "expired":
        await this.session.giveUp();
        this.#decide(event);
        return this.openSession();
    }
  }

  #toWireRequest(request: RecipeRequest): SteppedRequest {
    const moved = <R extends { readonly path: string }>(each: R): R => ({
      ...each,
      path: this.#context.realPath(each.path),
    });
    const real =
      request.op === "multi" ? { ...request, operations: request.operations.map(moved) } : moved(request);
    return { request: znodeRequest(real), synced: "sync" in request && request.sync };
  }

  /**
   * Takes the server's reply, converts it to the recipe's form, and adds its czxid to the shared `czxids`.
   * Throws OffScript if the reply differs from the model's.
   */
  #takeResponse(expected: RecipeResponse): RecipeResponse {
    const reply = this.session.takeReply();
    const isSameError = reply.error !== null && reply.error === expected.error;
    if (isSameError) return expected;
    if (reply.error !== null || expected.error !== null) throw this.#unexpectedReply(expected);

    const real = resultOf(reply.result);
    if (this.#request?.op === "multi") return real;
    if (!this.#agreesWithModel(real, expected)) throw this.#unexpectedReply(expected);
    this.#context.czxids.set(expected.czxid, real.czxid);
    // The recipe works with the model's paths, which `#toWireRequest` translates again.
    return { ...real, path: expected.path };
  }

  /** Compares two successful responses. Real czxids differ from the model's, so they are not compared. */
  #agreesWithModel(real: RecipeResult, expected: RecipeResult): boolean {
    // An empty path and the version -1 mean that the model's response has no such field.
    return (
      (expected.path === "" || real.path === this.#context.realPath(expected.path)) &&
      (expected.version === -1 || real.version === expected.version) &&
      real.data === expected.data &&
      isDeepStrictEqual(real.children.toSorted(), expected.children.toSorted())
    );
  }

  #unexpectedReply(expected: RecipeResponse): OffScript {
    return new OffScript(`c${this.#number} got another reply than ${JSON.stringify(expected)}`);
  }

  #decide(event: RecipeEvent): void {
    const before = this.#state;
    const { state, request } = this.#decisions.decide(before, event);
    this.#state = state;
    this.#request = request;
    this.#recordRoleChange(before);
  }

  /**
   * Records a changed claim. It also records the wait for the role as an operation. That operation succeeds
   * if the wait ends with a claim.
   */
  #recordRoleChange(before: Value): void {
    const { role, service } = this.#context;
    if (role === undefined) return;
    const oldWait = role.waiting(before);
    const newWait = role.waiting(this.#state);
    const oldClaim = role.claim(before);
    const claim = role.claim(this.#state);
    const process = clientProcess(this.#number);
    if (!isDeepStrictEqual(oldClaim, claim)) service.record(claimDraft(this.#number, claim));
    if (newWait && !oldWait) service.record({ process, type: "invoke", ...newWait });
    if (oldWait && !newWait) {
      if (claim) service.record({ process, type: "ok", ...oldWait, session: this.session.id });
      else service.record({ process, type: "info", ...oldWait, error: "it stopped waiting" });
    }
  }
}
