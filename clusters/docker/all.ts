/**
 * Runs `work` for all items at once. When all have ended, it throws the first failure, so that nothing
 * continues in the background.
 */
export async function inParallel<S, T>(each: readonly S[], work: (one: S) => Promise<T>): Promise<T[]> {
  const results = await Promise.allSettled(each.map(work));
  const failure = results.find((result) => result.status === "rejected");
  if (failure !== undefined) throw failure.reason;
  return results.map((result) => (result as PromiseFulfilledResult<T>).value);
}
