import type { DiskFailure, ServerName } from "../../../model/index.ts";
import type { Endpoint } from "../../cluster.ts";
import { type FailpointOptions, type FailpointSite, breakpointAt, isInputOutput } from "../../failpoints.ts";

/*
 * The rules decide nothing. A thread connects to zabcheck, says where it is, and waits for the reply.
 *
 *   request  writeUTF of "THREAD SERVER SITE\n" and the call stack
 *   reply    two bytes: the position of a disk failure in `failures`; 1 to stop here again without a rest
 *
 * Byteman has no `if` statement, so rules chain calls with `&&` and `||`. `>= 0` turns a call that is made
 * only for its effect into `true`. `createTimer` is true if the timer is new, `clear` if the flag was set.
 */

export const failures: readonly (DiskFailure | undefined)[] = [undefined, "at once", "after a short write"];

/** Enough to reach the `run` of a thread. */
const framesMax = 24;

const thread = "Thread.currentThread().getId()";

/** The Byteman rules of one server. Its threads report to `listener`, and name each site by its position. */
export function failpointRules(
  sites: readonly FailpointSite[],
  server: ServerName,
  listener: Endpoint,
  periodMs: FailpointOptions["periodMs"],
): string {
  const rules = sites.map((site, number) => siteRule(site, `${server} ${number}`, listener, periodMs(site)));
  return [...rules, ...failureRules].join("\n");
}

/** A condition that is true the first time for each key, and then at most once in `ms`. */
function onceIn(ms: number, key: string): string {
  return `(createTimer(${key}) || (getElapsedTimeFromTimer(${key}) > ${ms} && resetTimer(${key}) >= 0))`;
}

/**
 * A condition that picks the calls whose stack is looked at, because that is too slow for all. Each thread's
 * first few writes after a rest are picked, since a handshake uses the same site several times. Locks and
 * hand-overs are picked at random, so that a loop is not always stopped in its first round.
 */
function isSampled(site: FailpointSite, name: string): string {
  if (!isInputOutput(site)) return `Math.random() < 0.1 && ${onceIn(100, `"${name}"`)}`;
  const key = `"${name} " + ${thread}`;
  return `((${onceIn(250, key)} && readCounter(${key}, true) >= 0) || incrementCounter(${key}) < 4)`;
}

function siteRule(site: FailpointSite, name: string, { host, port }: Endpoint, periodMs: number): string {
  const side = breakpointAt(site).at.startsWith("after") ? "AFTER" : "AT";
  return `RULE failpoint ${name}
CLASS ${site.className}
METHOD ${site.method}
${site.call === "synchronized" ? "AT SYNCHRONIZE" : `${side} INVOKE ${site.call}`} ALL
BIND request : String = (${isSampled(site, name)}) ? formatStack("${name}\\n", ${framesMax}) : "";
     socket : java.net.Socket = null
IF !request.isEmpty() && ${onceIn(periodMs, "request")}
DO socket = new java.net.Socket("${host}", ${port});
   (new java.io.DataOutputStream(socket.getOutputStream())).writeUTF("" + ${thread} + " " + request);
   flag("failure " + socket.getInputStream().read() + " " + ${thread});
   socket.getInputStream().read() == 1 && deleteTimer(request) && deleteTimer("${name}");
   socket.close()
ENDRULE
`;
}

const isDue = (failure: DiskFailure): string => `clear("failure ${failures.indexOf(failure)} " + ${thread})`;
const isEitherDue = `${isDue("at once")} || ${isDue("after a short write")}`;
const isFile = "$0.getFD() != java.io.FileDescriptor.out && $0.getFD() != java.io.FileDescriptor.err";
const fail = 'throw new java.io.IOException("No space left on device")';
/** A file system gives a new file a whole block or none, so it does not tear a header. */
const writeHalf = "$0.write($1, $2, $0.getChannel().size() == 0 ? 0 : $3 / 2)";
const streamWrite = { className: "java.io.FileOutputStream", method: "write(byte[], int, int)" };
const fileChannel = "sun.nio.ch.FileChannelImpl";

/**
 * Java's library raises the error. A rule that threw at the site would bypass the `catch` and `finally`
 * around the call.
 */
const failureRules = [
  { ...streamWrite, condition: `${isFile} && ${isDue("at once")}`, action: fail },
  {
    ...streamWrite,
    condition: `${isFile} && ${isDue("after a short write")}`,
    action: `${writeHalf}; ${fail}`,
  },
  { className: fileChannel, method: "write", condition: isEitherDue, action: fail },
  { className: fileChannel, method: "force", condition: isEitherDue, action: fail },
].map(
  ({ className, method, condition, action }, number) => `RULE disk failure ${number}
CLASS ${className}
METHOD ${method}
AT ENTRY
IF ${condition}
DO ${action}
ENDRULE
`,
);
