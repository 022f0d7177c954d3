import { firstAtLeast } from "../../../../model/ascending.ts";
import { insertByReturn } from "../operations.ts";

/** An answered call that has put or taken a value. Values are numbered from 0. */
export interface Transfer {
  readonly value: number;
  readonly call: number;
  readonly return: number;
}

/** A call with the first and the last place that it can have. */
interface Candidate extends Transfer {
  readonly first: number;
  readonly last: number;
  /** No other candidate for one of these places has the same. */
  readonly bit: number;
}

/** A set of candidates is a small integer. */
const candidatesMax = 30;

/**
 * The orders that concurrent calls allow, place by place. An order is followed from some place `start`, and is
 * known by the set of candidates that it has `placed` since. One that may lie before `start` is *optional*.
 */
export class Places {
  readonly calls: Float64Array;
  /** Ascending. So the call in a place has taken effect by the return with the same index. */
  readonly returns: Float64Array;
  /** For each place, in the order of their returns; undefined if there are too many. */
  readonly candidates: readonly (readonly Candidate[] | undefined)[];
  /** For each place, the set of the candidates for which it is the last one. */
  readonly ending: Int32Array;
  /** For each value, the turn in which `choices` last offered it; one more if that call was not optional. */
  readonly #offered: Int32Array;
  #turn = 0;

  /** The transfers are in call order. */
  constructor(transfers: readonly Transfer[], values: number) {
    this.calls = new Float64Array(transfers.map(({ call }) => call));
    this.returns = new Float64Array(transfers.map((transfer) => transfer.return)).sort();
    this.ending = new Int32Array(transfers.length);
    this.#offered = new Int32Array(values);
    let open: Candidate[] = [];
    let [begun, bits, crowdedUntil] = [0, 0, -1];
    this.candidates = transfers.map((_, first) => {
      open = open.filter(({ last }) => last >= first);
      for (; begun < transfers.length && this.calls[begun]! <= this.returns[first]!; begun++) {
        const { value, call, return: end } = transfers[begun]!;
        const [last, bit] = [firstAtLeast(this.calls, end + 1) - 1, ~bits & (bits + 1)];
        if (open.length === candidatesMax) crowdedUntil = Math.max(crowdedUntil, last);
        else {
          insertByReturn(open, { value, call, return: end, first, last, bit });
          this.ending[last]! |= bit;
          bits |= bit;
        }
      }
      bits &= ~this.ending[first]!;
      return first > crowdedUntil ? open : undefined;
    });
  }

  /**
   * The set of the candidates that can take a place by the rank `until`. Of equal calls, it has the one that returns
   * first, because any order can be rearranged that way. But an optional one cannot stand in for the others.
   */
  choices(place: number, start: number, placed: number, until: number): number {
    const turn = (this.#turn += 2);
    let deadline = Math.min(until, this.returns[place]!);
    let [choices, due] = [0, 0];
    for (const { value, call, return: end, first, last, bit } of this.candidates[place]!) {
      if ((placed & bit) !== 0) continue;
      const isOptional = first < start;
      if (!isOptional) deadline = Math.min(deadline, end);
      if (!isOptional && last === place) due |= bit;
      const offer = isOptional ? turn : turn + 1;
      if (call > deadline || this.#offered[value]! >= offer) continue;
      this.#offered[value] = offer;
      choices |= bit;
    }
    if (due === 0) return choices;
    // Only one call can have this place.
    return (due & (due - 1)) === 0 ? choices & due : 0;
  }
}
