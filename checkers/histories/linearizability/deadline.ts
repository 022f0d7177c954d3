/** Reading the clock takes longer than most steps of a loop. */
const stepsPerClockReading = 256;

/** True if `performance.now()` has passed the deadline. Only some steps look, and none of the first ones. */
export function isOverdue(step: number, deadline: number): boolean {
  return step % stepsPerClockReading === stepsPerClockReading - 1 && performance.now() > deadline;
}
