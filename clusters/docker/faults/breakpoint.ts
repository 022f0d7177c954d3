import { type Breakpoint, type Fault, OperationError, assert, placeOf } from "../../../model/index.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { formatRule } from "../../builds/byteman.ts";
import type { DockerEnsemble, FaultEntry } from "./effect.ts";
import { oneLine } from "../../host-tools/tool.ts";

/*
 * Each breakpoint has a Byteman rule in every server, and a folder on the volume that the server shares with
 * its side container. The rule does nothing until that folder has the file `armed`. The first thread that
 * gets there renames the file to `reached`, which only one thread can do. It then opens the named pipe
 * `gate`, and so waits until the side container opens it, too. The files outlive the server's process, so a
 * breakpoint can be set in a dead server.
 */

const armScript = [
  "rm -f reached",
  // Make `gate` a named pipe, unless it is one. `releaseScript` leaves an ordinary file there.
  "{ [ -p gate ] || { rm -f gate && mkfifo -m 666 gate; }; }",
  // `: >FILE` creates an empty file.
  ": >armed",
].join(" && ");

const releaseScript = [
  "rm -f armed",
  // `3<>gate` opens the pipe, which wakes the waiting thread. Meanwhile, an ordinary file replaces the pipe,
  // so that a thread that is still on its way there does not wait.
  "{ : >open && mv open gate; } 3<>gate",
].join(" && ");

export const breakpoint: FaultEntry = {
  how: "Byteman makes one thread wait at a line, or gives it the error of a full disk",
  mechanisms: [],
  needs: "breakpoints",
  inject: (fault, ensemble) => runInFolders(fault, ensemble, armScript),
  revert: (fault, ensemble) => runInFolders(fault, ensemble, releaseScript),
};

/** The Byteman rules of these breakpoints. */
export function breakpointRules(breakpoints: readonly Breakpoint[]): string {
  return [...new Set(breakpoints.map(ruleOf))].join("\n");
}

/** Whether a thread of the server has got to the breakpoint since it was set. */
export async function hasReached(member: DockerServer, wantedBreakpoint: Breakpoint): Promise<boolean> {
  return (await member.side.run(`[ -e ${folderOf(wantedBreakpoint)}/reached ]`)).code === 0;
}

async function runInFolders(fault: Fault, ensemble: DockerEnsemble, command: string): Promise<void> {
  assert(fault.kind === "breakpoint", "a breakpoint");
  const folder = folderOf(fault);
  for (const server of fault.servers) {
    const { code, output } = await ensemble
      .member(server)
      .side.run(`(mkdir -p -m 777 ${folder} && cd ${folder} && ${command})`);
    if (code !== 0)
      throw new OperationError("shell", `a breakpoint of ${server} failed: ${oneLine(output)}`, "");
  }
}

function nameOf(point: Breakpoint): string {
  return `${placeOf(point)} ${point.fails === undefined ? "waits" : `fails ${point.fails}`}`;
}

function folderOf(point: Breakpoint): string {
  return `/logs/.${nameOf(point).replaceAll(/[^\w.]/g, "-")}`;
}

/** `at` is "before flush", "after flush" or "line 42". */
function bytemanLocation(at: Breakpoint["at"]): string {
  if (at === undefined) return "AT ENTRY";
  const [position, target] = at.split(" ");
  if (position === "line") return `AT LINE ${target}`;
  return `${position === "after" ? "AFTER" : "AT"} INVOKE ${target} ALL`;
}

function ruleOf(point: Breakpoint): string {
  const [className, method] = point.method.split(".");
  const bindFile = (name: string): string =>
    `${name} : java.io.File = new java.io.File("${folderOf(point)}/${name}")`;
  const logHit = `traceln("zabcheck: ${nameOf(point)} in the thread " + Thread.currentThread().getName())`;
  return formatRule({
    name: nameOf(point),
    className: className!,
    method: method!,
    location: bytemanLocation(point.at),
    bindings: ["armed", "reached", "gate"].map(bindFile),
    condition: "armed.renameTo(reached)",
    actions: [logHit, ...actionsAt(point)],
  });
}

/** What the thread that has reached the breakpoint does, in Java. */
function actionsAt({ fails }: Breakpoint): readonly string[] {
  const waitAtGate = "new java.io.FileInputStream(gate)";
  if (fails === undefined) return [waitAtGate];

  const throwDiskFull = 'throw new java.io.IOException("No space left on device")';
  // $0 is the FileTxnLog, `fos` its file, and `logStream` the BufferedOutputStream in front of that file.
  // As after a real failure, the buffer keeps all of its bytes, also those that have reached the file.
  const writeHalfOfBuffer = "$0.fos.write($0.logStream.buf, 0, $0.logStream.count / 2)";
  return fails === "after a short write" ? [writeHalfOfBuffer, throwDiskFull] : [throwDiskFull];
}
