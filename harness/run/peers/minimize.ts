import type { Episode } from "../../../model/peers/index.ts";

/**
 * Leaves out moves for as long as the episode keeps what is wanted. `keeps` returns the moves that were really
 * taken up to that point: without one move, many later ones are not possible, and go with it. That is why
 * this takes far fewer trials than ddmin.
 */
export async function minimize(
  episode: Episode,
  keeps: (candidate: Episode) => Promise<Episode | undefined>,
  isOver: () => boolean = () => false,
): Promise<Episode> {
  let best = episode;
  const attempt = async (candidate: Episode): Promise<void> => {
    if (!isOver()) best = (await keeps(candidate)) ?? best;
  };
  for (let before = Infinity; best.moves.length < before;) {
    before = best.moves.length;
    for (let size = before >> 1; size >= 1; size = size > 8 ? size >> 1 : size - 1) {
      const stride = size > 8 ? size >> 1 : 1;
      for (let at = best.moves.length - size; at >= 0; at = Math.min(at - stride, best.moves.length - size))
        await attempt({ setup: best.setup, moves: best.moves.toSpliced(at, size) });
    }
  }
  for (const name of [
    "commitLogCount",
    "snapCount",
    "snapshotSizeFactor",
    "isOld",
    "reconfigEnabled",
  ] as const) {
    const { [name]: value, ...setup } = best.setup;
    if (value !== undefined) await attempt({ setup, moves: best.moves });
  }
  return best;
}
