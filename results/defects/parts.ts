import type { RunExcerpt } from "./excerpt.ts";
import type { QuotedCode } from "./report.ts";

/* The parts of a defect's report that its page and its Markdown file share. */

/** How to read an excerpt. */
export const legend =
  "L led when the steps began; A, B, ... are the others. The zxid 2:1 is 0x200000001: the first transaction of epoch 2.";

/** "Leader.java, line 1382, at release-3.9.5", and its address. */
export function placeOf({ file, release, line }: QuotedCode): {
  readonly title: string;
  readonly url: string;
} {
  const sources = "zookeeper-server/src/main/java/org/apache/zookeeper";
  return {
    title: `${file.slice(file.lastIndexOf("/") + 1)}.java, line ${line}, at release-${release}`,
    url: `https://github.com/apache/zookeeper/blob/release-${release}/${sources}/${file}.java#L${line}`,
  };
}

/** The lines with their numbers. An arrow points at the one that matters. */
export function numberedLines({ firstLine, line, lines }: QuotedCode): readonly string[] {
  return lines.map((text, i) =>
    `${firstLine + i === line ? ">" : " "} ${String(firstLine + i).padStart(4)}  ${text}`.trimEnd(),
  );
}

/** Steps stand at the left, and messages are indented. */
export function timelineLines({ timeline }: RunExcerpt): readonly string[] {
  return timeline.map(
    ({ seconds, link, text }) =>
      `${seconds.toFixed(2).padStart(6)} s  ${link === undefined ? happened(text) : `    ${link}  ${text}`}`,
  );
}

/** A step that waits has the time at which it ended. */
function happened(step: string): string {
  return step
    .replace(/^wait for answer (\d+)$/, "a client gets answer $1")
    .replace(/^wait for break/, "a thread gets to the breakpoint");
}

/** A table of the servers' disks. The first row has the titles. */
export function diskRows({ servers }: RunExcerpt): readonly (readonly string[])[] {
  return [
    ["server", "transaction log", "snapshots", "epochs"],
    ...servers.map(({ server, log, snapshots, epochs }) => [server, log, snapshots, epochs]),
  ];
}
