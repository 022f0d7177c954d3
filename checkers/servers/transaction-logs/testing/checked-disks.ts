import * as fc from "fast-check";
import { type Event, type LoggedTransaction, type ServerDisk, serverName } from "../../../../model/index.ts";
import { outcomeOf as outcomeOfAll } from "../../../verdicts/verdict.ts";
import { checkTransactionLogs } from "../check.ts";
import { type Choose, DefectFreeEnsemble, disk, record, zxidOf } from "./server-disks.ts";

/** The names of the checks that these disks violate. */
export function violatedChecks(disks: readonly ServerDisk[], history?: Event[]): string[] {
  return checkTransactionLogs(disks, history === undefined ? {} : { history })
    .filter(({ verdict }) => verdict === "violated")
    .map(({ name }) => name);
}

export function outcomeOf(disks: readonly ServerDisk[]): string {
  return outcomeOfAll(checkTransactionLogs(disks));
}

/** The disks of three servers with these logs. */
export const three = (...logs: readonly (readonly LoggedTransaction[])[]): ServerDisk[] =>
  logs.map((log, index) => disk(serverName(index + 1), log));

/** A logged transaction whose epoch and counter are one digit each. */
export const at = (digits: number, data = ""): LoggedTransaction =>
  record(zxidOf(Math.floor(digits / 10), digits % 10), {
    body: { type: "setData", path: "/a", data, version: digits },
  });

/** The disks of an ensemble without defects. fast-check prints it by its parameters. */
export class Ensemble extends DefectFreeEnsemble {
  constructor(parameters: {
    readonly size: number;
    readonly epochs: number;
    readonly seed: number;
    readonly choices?: readonly number[];
  }) {
    super(parameters.size, choosing(parameters.seed, parameters.choices ?? []));
    Object.defineProperty(this, fc.toStringMethod, { value: () => JSON.stringify(parameters) });
    for (let epoch = 0; epoch < parameters.epochs; epoch += 1) this.epoch();
  }
}

export const ensembles: fc.Arbitrary<Ensemble> = fc
  .record({
    size: fc.constantFrom(3, 5),
    epochs: fc.integer({ min: 1, max: 6 }),
    choices: fc.noBias(fc.array(fc.nat(999), { maxLength: 600, size: "max" })),
  })
  .map((parameters) => new Ensemble({ ...parameters, seed: 1 }));

/**
 * Takes the given choices, which fast-check can shrink, and then those of a linear congruential generator.
 */
function choosing(seed: number, choices: readonly number[]): Choose {
  let [state, at] = [seed, 0];
  return (bound) => {
    if (at < choices.length) return choices[at++]! % bound;
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}
