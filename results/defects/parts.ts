import type { RunExcerpt } from "./excerpt.ts";
import type { SourcePlace } from "./report.ts";

/* The parts of a defect's report that its page and its Markdown file share. */

/** An excerpt stores a server with its letter in the schedule: "L (s3)". */
const withLetter = /^([A-Z]) \((.+)\)$/;

/** The server that each letter stands for. */
function serversOf({ servers }: RunExcerpt): ReadonlyMap<string, string> {
  const names = new Map<string, string>();
  for (const { server } of servers) {
    const [, letter, name] = withLetter.exec(server) ?? [];
    if (letter !== undefined && name !== undefined) names.set(letter, name);
  }
  return names;
}

/** How to read an excerpt. */
export function legendOf(excerpt: RunExcerpt): string {
  const parts = [...serversOf(excerpt)].map(([letter, name]) => `${letter} is ${name}`);
  const here = parts.length === 0 ? "" : ` In this run, ${parts.join(", ")}.`;
  return `A schedule calls its first leader L, and the others A, B, ...${here} The zxid 2:1 is 0x200000001: the first transaction of epoch 2.`;
}

/** "Leader.java, line 1382, in startForwarding, at release-3.9.5", and its address. */
export function placeOf({ file, method, release, line }: SourcePlace): {
  readonly title: string;
  readonly url: string;
} {
  const sources = "zookeeper-server/src/main/java/org/apache/zookeeper";
  return {
    title: `${file.slice(file.lastIndexOf("/") + 1)}.java, line ${line}, in ${method}, at release-${release}`,
    url: `https://github.com/apache/zookeeper/blob/release-${release}/${sources}/${file}.java#L${line}`,
  };
}

/**
 * One line for each step and each message, with the names of servers in place of their letters. Messages are
 * indented:
 *
 *       1.20 s  a client gets answer 1
 *       1.25 s      s3 → s1  COMMIT 1:2
 */
export function timelineLines(excerpt: RunExcerpt): readonly string[] {
  const servers = serversOf(excerpt);
  const withServerNames = (text: string): string =>
    text.replaceAll(/\b[A-Z]\b/g, (letter) => servers.get(letter) ?? letter);
  return excerpt.timeline.map(({ seconds, link, text }) => {
    const time = `${seconds.toFixed(2).padStart(6)} s`;
    const isStep = link === undefined;
    if (isStep) return `${time}  ${withServerNames(describeEndOfWait(text))}`;
    return `${time}      ${withServerNames(link)}  ${text}`;
  });
}

/** A step that waits is listed at the time when the wait ended. So its line says what happened then. */
function describeEndOfWait(step: string): string {
  return step
    .replace(/^wait for answer (\d+)$/, "a client gets answer $1")
    .replace(/^wait for break/, "a thread gets to the breakpoint");
}

/** A table of the servers' disks. The first row has the titles. */
export function diskRows({ servers }: RunExcerpt): readonly (readonly string[])[] {
  return [
    ["server", "transaction log", "snapshots", "epochs"],
    ...servers.map(({ server, log, snapshots, epochs }) => [
      server.replace(withLetter, "$2"),
      log,
      snapshots,
      epochs,
    ]),
  ];
}
