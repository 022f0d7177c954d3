import { type Event, HistoryBuilder, type Json, type Stat } from "../../../../model/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";

type Fields = { readonly [name: string]: Json };

/** The client of an operation, and its server. Without a `session` or `server`, the events have none. */
export interface Caller {
  readonly process: number;
  readonly session?: string;
  readonly server?: string;
}

/** A client with its own session. The number is its process. */
export function client(process: number, server = "s1"): Caller {
  return { process, session: `0x${process + 1}`, server };
}

/** A history as a test writes it, with one operation on each line. Events are 1 ms apart. */
export class SmallHistory {
  readonly #builder = new HistoryBuilder();
  #ms = 0;

  get events(): readonly Event[] {
    return this.#builder.events;
  }

  invoke({ process, ...evidence }: Caller, f: string, value: Fields): this {
    this.#builder.at(++this.#ms * 1e6).invoke(process, f, value, evidence);
    return this;
  }

  ok({ process, ...evidence }: Caller, f: string, value: Fields, zxid: number, response: Fields = {}): this {
    this.invoke({ process, ...evidence }, f, value);
    this.#builder.at(++this.#ms * 1e6).ok(process, { ...value, ...response }, { ...evidence, zxid });
    return this;
  }

  fail({ process, ...evidence }: Caller, f: string, value: Fields, zxid: number, error: string): this {
    this.invoke({ process, ...evidence }, f, value);
    this.#builder.at(++this.#ms * 1e6).fail(process, value, { ...evidence, zxid, error });
    return this;
  }

  /** An operation without a response. */
  lost({ process, ...evidence }: Caller, f: string, value: Fields): this {
    this.invoke({ process, ...evidence }, f, value);
    this.#builder.at(++this.#ms * 1e6).info(process, value, { ...evidence, error: "connection lost" });
    return this;
  }
}

/** The Stat of a node that was created at a zxid and not changed since. `others` overrides fields. */
export function statAt(czxid: number, others: Partial<Stat> = {}): { readonly stat: Json } {
  const stat: Stat = {
    czxid,
    mzxid: czxid,
    pzxid: czxid,
    ctime: czxid,
    mtime: others.mzxid ?? czxid,
    version: 0,
    cversion: 0,
    aversion: 0,
    ephemeralOwner: "0x0",
    dataLength: 0,
    numChildren: 0,
    ...others,
  };
  return { stat: stat as unknown as Json };
}

/** The findings of the verdicts that are not "holds", by name. */
export function brokenIn(verdicts: readonly Verdict[]): { readonly [name: string]: Verdict["findings"] } {
  const broken = verdicts.filter(({ verdict }) => verdict !== "holds");
  return Object.fromEntries(broken.map(({ name, findings }) => [name, findings]));
}
