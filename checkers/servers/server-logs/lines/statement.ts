import type { LogSignature } from "../../../../model/defects/index.ts";
import { type Cause, causeOf } from "./cause-table.ts";
import { type LoggedRefusal, eventsIn, refusalTable } from "./event-table.ts";
import type { Said } from "./events.ts";
import { type LogPattern, type Signature, knownExceptions, signatures } from "./signatures.ts";
import { type Occasion, clientCode, occasionTable } from "./warning-table.ts";

/** What a message or an exception says. */
export interface Statement {
  /** Its text, only to show it and to tell it from others. */
  readonly quote: string;
  readonly says: Said;
  readonly signature: Signature | undefined;
  readonly knownException: LogSignature | undefined;
  readonly userPattern: LogPattern | undefined;
  /** Why a stock server may log it as an error. */
  readonly cause: Cause | undefined;
  /** When a correct server logs it as a warning. */
  readonly occasions: readonly Occasion[];
  /** True if it becomes more frequent with more clients and requests. */
  readonly growsWithLoad: boolean;
  /** What it means if the server exits with it. */
  readonly refusal: LoggedRefusal | undefined;
}

/** Most lines are no warning, error or exception. For those, `isTrouble` spares the tables about trouble. */
export function statementOf(
  quote: string,
  userPattern: LogPattern | undefined,
  isTrouble: boolean,
): Statement {
  const says = eventsIn(quote);
  const signature = signatures.find(({ pattern }) => pattern.test(quote));
  const mayEnd = says.fails !== undefined || says.jvmDies !== undefined;
  const needsCause = isTrouble || mayEnd;
  const occasions = needsCause ? occasionTable.matches(quote).map(([occasion]) => occasion) : [];
  const knownException = isTrouble ? knownExceptions.find(({ pattern }) => pattern.test(quote)) : undefined;
  return {
    quote,
    says,
    signature,
    knownException,
    userPattern,
    cause: needsCause ? (knownException?.toleratedAs ?? causeOf(quote)) : undefined,
    occasions,
    growsWithLoad: needsCause && (occasions.includes("load") || clientCode.test(quote)),
    refusal: needsCause ? refusalTable.keyOf(quote) : undefined,
  };
}
