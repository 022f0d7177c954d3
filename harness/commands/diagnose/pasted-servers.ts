/*
 * People paste the lines of several servers into one text: one log after the other, or merged by time. Only
 * the myid in a line tells them apart, and since 3.8 many lines lack it.
 */
import { outlineOf } from "../../../checkers/index.ts";

/** Consecutive lines of one server. They end where the next block begins. */
export interface Block {
  readonly id: number;
  /** From 0. */
  readonly firstLine: number;
}

/** The threads of one server can log out of order by this much. */
const disorderMsMax = 1000;

/** Splits a text where its myid changes. Undefined if it is the log of one server. */
export async function blocksIn(lines: AsyncIterable<string>): Promise<readonly Block[] | undefined> {
  const blocks: Block[] = [];
  let isOneServer = true;
  let previousMs = -Infinity;
  // A log begins with lines without a myid. These are the signs of a beginning since the last line with one.
  let signs: { goesBack?: number; starts?: number } = {};
  let line = -1;
  for await (const raw of lines) {
    line++;
    const { timeMs = previousMs, isStart, id } = outlineOf(raw);
    if (timeMs < previousMs - disorderMsMax) signs.goesBack ??= line;
    if (isStart) signs.starts ??= line;
    previousMs = timeMs;

    if (id === undefined) continue;
    if (blocks.length === 0) blocks.push({ id, firstLine: 0 });
    if (id !== blocks.at(-1)!.id) {
      blocks.push({ id, firstLine: signs.goesBack ?? signs.starts ?? line });
      // One server can restart with another myid.
      isOneServer &&= signs.starts !== undefined && signs.goesBack === undefined;
    }
    signs = {};
  }
  return isOneServer ? undefined : blocks;
}

/**
 * The lines of one server. If the logs are merged, an entry without a myid may be anybody's, and could fake a
 * restart or a loss. So it is left out, unless it is a warning, which must not be hidden.
 */
export async function* linesOfServer(
  lines: AsyncIterable<string>,
  blocks: readonly Block[],
  id: number,
): AsyncGenerator<string> {
  const isMerged = new Set(blocks.map((block) => block.id)).size < blocks.length;
  let block = 0;
  let line = 0;
  for await (const raw of lines) {
    if (blocks[block + 1]?.firstLine === line++) block++;
    if (blocks[block]!.id !== id) continue;
    const outline = isMerged ? outlineOf(raw) : undefined;
    const isAnybodys = outline?.level === "INFO" && outline.id === undefined;
    if (!isAnybodys) yield raw;
  }
}
