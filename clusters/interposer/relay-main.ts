/**
 * The program that runs beside each server: `node relay.mjs OPTIONS`. It must work with the Node of the tools
 * image, which is 18.
 *
 * It reads a RelayCommand from each line of its input. It prints "ready", then a line for each event, and
 * "rules ID" when a table is in force. When its input ends, everything passes unrecorded, so that the
 * ensemble outlives its observer.
 */
import { createInterface } from "node:readline";
import { formatMessageLine } from "../../model/quorum/index.ts";
import { Relay, type RelayCommand, type RelayOptions } from "./relay.ts";

/**
 * Lines are written in batches, because the Engine spends more on a write than the relay spends on a message.
 */
const batchMs = 20;
/** The lines that are not written yet. */
let batch = "";
/** False once zabcheck has closed our input or output. */
let isWatched = true;

/** Adds a line to the batch. An urgent line has the batch written as soon as the current callback returns. */
function print(line: string, isUrgent: boolean): void {
  if (!isWatched) return;
  if (batch === "") setTimeout(flush, batchMs);
  if (isUrgent) queueMicrotask(flush);
  batch += `${line}\n`;
}

function flush(): void {
  if (batch !== "") process.stdout.write(batch);
  batch = "";
}

function letEverythingPass(): void {
  isWatched = false;
  batch = "";
  relay.execute({ do: "set rules", id: 0, rules: [] });
}

const relay = new Relay(JSON.parse(process.argv[2]!) as RelayOptions, (event, isUrgent) =>
  print(formatMessageLine(event), isUrgent),
);
// iptables sends the connections for the quorum and election ports to these two (redirection.ts).
await Promise.all([relay.listen(2888, 12_888), relay.listen(3888, 13_888)]);
process.stdout.on("error", letEverythingPass);
createInterface(process.stdin)
  .on("close", letEverythingPass)
  .on("line", (line) => {
    const command = JSON.parse(line) as RelayCommand;
    // The line leaves with the batch, which is written only after `execute` has put the table in force.
    if (command.do === "set rules") print(`rules ${command.id}`, true);
    relay.execute(command);
  });
print("ready", true);
