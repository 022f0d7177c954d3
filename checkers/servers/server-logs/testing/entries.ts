import { type ReadServerLog, type ServerLogOptions, readServerLines } from "../read-server-log.ts";

/** Entry n has the time n s. One that begins with "!" is an error. */
export async function read(
  entries: readonly string[],
  options: Partial<ServerLogOptions> = {},
): Promise<ReadServerLog> {
  const lines = entries.flatMap((text, at) =>
    `${new Date(1000 * (at + 1)).toISOString()} ${text.startsWith("!") ? "ERROR" : "INFO"} X - ${text.replace(/^!/, "")}`.split(
      "\n",
    ),
  );
  const patterns = [
    { pattern: /forbidden/, verdict: "violated" },
    { pattern: /odd/, verdict: "unknown", summary: "Odd." },
  ] as const;
  return (await readServerLines(lines, { server: "s1", patterns, explains: () => true, ...options }))!;
}

export const thrown = (what: string, frame = "X.run"): string =>
  `x\njava.${what}\n\tat org.apache.zookeeper.${frame}(X.java:1)`;

export const hole: string = "!Committed proposal cached out of order";

export const diskFull: string = thrown("io.IOException: No space left on device");

export const closedAt = (frame: string): string => thrown("net.SocketException", frame);
