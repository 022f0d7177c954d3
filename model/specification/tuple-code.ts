/** The code of a list that is too long, or that contains anything but small integers. */
export const noCode = -1;

const lengthMax = 3;
const digitBits = 10;
/** The digit of the integer 0. The digit 0 stands for a missing element. */
const zero = 1 << (digitBits - 1);

/**
 * Packs a short list of small integers, such as a zxid or a pair of coordinates, into one number from 0 to 2^30. Codes are in the
 * lexicographic order of their lists, and different lists have different codes. Sets use them because V8 reads the elements of
 * frozen arrays slowly.
 */
export function tupleCode(list: readonly unknown[]): number {
  if (list.length > lengthMax) return noCode;
  let code = 0;
  for (let i = 0; i < list.length; i++) {
    const element = list[i];
    if (typeof element !== "number" || (element | 0) !== element || element <= -zero || element >= zero)
      return noCode;
    code = (code << digitBits) | (element + zero);
  }
  return code << (digitBits * (lengthMax - list.length));
}
