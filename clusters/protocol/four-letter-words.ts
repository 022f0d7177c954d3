import { createConnection } from "node:net";

import { servingRoles } from "../../model/index.ts";
import type { Endpoint, ServerStatus } from "../cluster-parts.ts";
import { withTls } from "./handshake.ts";

export type FourLetterWord =
  | "srvr"
  | "ruok"
  | "mntr"
  | "stat"
  | "conf"
  | "cons"
  | "isro"
  | "wchs"
  | "wchc"
  | "wchp"
  | "dirs"
  | "hash"
  | "crst"
  | "srst"
  | "dump"
  | "envi";

export interface FourLetterOptions {
  readonly host: string;
  readonly port: number;
  /** For a secureClientPort. */
  readonly tls?: Endpoint["tls"] | undefined;
  /** The time limit from the connection attempt to the last byte; 2,000 by default. */
  readonly timeoutMs?: number;
  /** 1 MiB by default. A longer reply is an error. */
  readonly replyBytesMax?: number;
}

export type FourLetterReply =
  | { readonly answered: true; readonly text: string }
  | { readonly answered: false; readonly reason: string };

/**
 * Sends a server one of its four-letter words, or lines of another text protocol. Never throws: it is normal
 * here that a server does not answer.
 */
export function askServer(
  word: FourLetterWord | `${string}\r\n` | Buffer,
  options: FourLetterOptions,
): Promise<FourLetterReply> {
  const asked = typeof word === "string" ? word : "a request";
  const timeoutMs = options.timeoutMs ?? 2_000;
  const replyBytesMax = options.replyBytesMax ?? 1024 * 1024;
  return new Promise((resolve) => {
    const { host, port, tls } = options;
    const socket = withTls(createConnection({ host, port }), host, tls);
    const chunks: Buffer[] = [];
    let received = 0;
    const finish = (reply: FourLetterReply): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(reply);
    };
    const timer = setTimeout(
      () => finish({ answered: false, reason: `no full response to ${asked} within ${timeoutMs} ms` }),
      timeoutMs,
    );
    socket.on(tls === undefined ? "connect" : "secureConnect", () => socket.write(word));
    socket.on("data", (chunk: Buffer) => {
      received += chunk.length;
      chunks.push(chunk);
      if (received > replyBytesMax) {
        finish({ answered: false, reason: `the response to ${asked} is longer than ${replyBytesMax} bytes` });
      }
    });
    socket.on("error", (error) => finish({ answered: false, reason: error.message }));
    socket.on("close", () => {
      if (received === 0) finish({ answered: false, reason: `an empty response to ${asked}` });
      else finish({ answered: true, text: Buffer.concat(chunks).toString("utf8") });
    });
  });
}

/**
 * Reads the response to `srvr` or `stat`. If the response says that the server has no quorum, the role is
 * "none".
 */
export function parseServerStatus(text: string): ServerStatus {
  const line = (label: string): string | undefined => new RegExp(`^${label}: *(\\S+)`, "m").exec(text)?.[1];
  const mode = line("Mode");
  const zxid = /^Zxid: *0x([0-9a-f]{1,14})\b/m.exec(text)?.[1];
  const release = line("Zookeeper version")?.replace(/[-,].*$/, "");
  return {
    role: servingRoles.find((role) => role === mode) ?? "none",
    zxid: zxid === undefined ? undefined : Number.parseInt(zxid, 16),
    release,
  };
}
