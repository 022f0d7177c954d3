import { appendFileSync } from "node:fs";
import { connect } from "node:net";
import { ExecutionData, dumpCommand, endsDump, header, splitBlocks } from "./execution-data.ts";

/*
 * Runs in a server's side container, with the agent's port and a file as its arguments. JaCoCo itself writes
 * only when its JVM exits, and we kill most JVMs. So this program keeps asking the agent, in each process of
 * the server, and appends what is new to the file.
 */

const [port = "", path = ""] = process.argv.slice(2);
/** A server that is killed loses what it has executed for the first time since the last dump. */
const pauseMs = 500;
const recorded = new ExecutionData();

function recordOneProcess(): void {
  const socket = connect(Number(port), "127.0.0.1", () => socket.write(Buffer.concat([header, dumpCommand])));
  let unread: Buffer = Buffer.alloc(0);
  socket.on("data", (bytes: Buffer) => {
    const { blocks, rest } = splitBlocks(Buffer.concat([unread, bytes]));
    unread = rest;
    const news = blocks.filter((block) => recorded.addBlock(block));
    if (news.length > 0) appendFileSync(path, Buffer.concat(news.map((block) => block.bytes)));
    if (blocks.some(endsDump)) setTimeout(() => socket.write(dumpCommand), pauseMs);
  });
  // The server is down. A JVM that exits by itself has sent its probes before.
  socket.on("error", () => undefined);
  socket.on("close", () => setTimeout(recordOneProcess, pauseMs));
}

appendFileSync(path, header);
recordOneProcess();
