import { type DiskFailure, type ServerName, placeOf } from "../../../model/index.ts";
import type { Endpoint } from "../../cluster-parts.ts";
import { type FailpointOptions, type FailpointSite, breakpointAt, isInputOutput } from "../../failpoints.ts";
import { toolText } from "../data-files.ts";
import { formatRule } from "../../builds/byteman.ts";

/*
 * Writes the Byteman rules that stop a server's threads at failpoints. Byteman is a Java agent. It injects a
 * rule into a method, where the rule sets its variables (BIND), tests a condition (IF) and then acts (DO).
 *
 * Each *site*, a call in the server's code, gets one rule. The rule chooses no fault. It only makes the
 * thread connect to zabcheck (listener.ts), say where it is, and wait for the reply:
 *
 *   request  writeUTF of "THREAD SERVER SITE\n" and the call stack
 *   reply    byte 1: the position of a disk failure in `failures`
 *            byte 2: 1 for a *recall*, which asks to stop at this call stack again before its period is over
 *
 * This is the rule for site 7 of server s1, with the long expressions abbreviated as <...>:
 *
 *   RULE failpoint s1 7
 *   CLASS org.apache.zookeeper.server.persistence.FileTxnLog
 *   METHOD commit
 *   AT INVOKE FileChannel.force ALL
 *   BIND request : String = (<this call is sampled>) ? formatStack("s1 7\n", 24) : "";
 *        socket : java.net.Socket = null
 *   IF !request.isEmpty() && <this call stack was not reported within its period>
 *   DO <connect>; <send the request>; <read byte 1>; <read byte 2>; socket.close()
 *   ENDRULE
 *
 * Between calls, rules can remember things in Byteman's timers, counters and flags. Each of these has a key,
 * and all threads share them. Byteman has no `if` statement, so `a && b` stands for "if a, then do b".
 */

/** The meanings of a reply's first byte. With 0, nothing fails. */
export const failures: readonly (DiskFailure | undefined)[] = [undefined, "at once", "after a short write"];

/** Enough to reach the `run` of a thread. */
const framesMax = 24;

/** At an I/O site, each thread's first `calls` calls in each window are sampled. */
const burstSampling = { calls: 4, windowMs: 250 };

/** At any other site, a call is sampled with this probability, but at most one call in each window. */
const randomSampling = { probability: 0.1, windowMs: 100 };

const threadId = "Thread.currentThread().getId()";

/** The three kinds of timer, as Java expressions for their keys. A site's name is like "s1 7". */
const timerKey = {
  /** Measures the window of `randomSampling`. */
  ofSite: (siteName: string): string => `"${siteName}"`,
  /** Measures the window of `burstSampling`. A counter with the same key counts the calls in the window. */
  ofSiteAndThread: (siteName: string): string => `"${siteName} " + ${threadId}`,
  /** Measures the period between two reports. The variable `request` has the site's name and the stack. */
  ofCallStack: "request",
};

/** The Byteman rules of one server. Its threads report to `listener`, and name each site by its position. */
export function failpointRules(
  sites: readonly FailpointSite[],
  server: ServerName,
  listener: Endpoint,
  periodMs: FailpointOptions["periodMs"],
): string {
  const rules = sites.map((site, number) => siteRule(site, `${server} ${number}`, listener, periodMs(site)));
  return [...rules, ...diskFailureRules()].join("\n");
}

function siteRule(site: FailpointSite, siteName: string, listener: Endpoint, periodMs: number): string {
  const nameAndStack = `formatStack("${siteName}\\n", ${framesMax})`;
  return formatRule({
    name: `failpoint ${siteName}`,
    className: site.className,
    method: site.method,
    location: locationOf(site),
    bindings: [
      // The request stays empty if this call is not sampled.
      `request : String = (${isSampled(site, siteName)}) ? ${nameAndStack} : ""`,
      // Only declared here, because bindings are evaluated even if the condition is false.
      "socket : java.net.Socket = null",
    ],
    condition: `!request.isEmpty() && ${atMostOnceIn(periodMs, timerKey.ofCallStack)}`,
    actions: reportAndWait(siteName, listener),
  });
}

/** A process copies its data at most once in this time at each call stack, and at most this often in all. */
const copying = { periodMs: 12_000, copiesMax: 1000 };

/** The rules that copy a server's data at the sites that touch its disk (crash-states.ts). */
export function crashStateRules(sites: readonly FailpointSite[]): string {
  const onDisk = sites.filter((site) => isInputOutput(site) && site.kind !== "send");
  const rules = onDisk.map((site, number) => {
    const name = `copy ${number}`;
    const isDue = `!request.isEmpty() && ${atMostOnceIn(copying.periodMs, timerKey.ofCallStack)}`;
    const words = `System.currentTimeMillis() + " " + linked("acknowledged") + " ${placeOf(breakpointAt(site))}"`;
    // Unlike `waitFor`, this read ignores an interrupt.
    const copy = `Runtime.getRuntime().exec("sh /${copyScriptFile} " + ${words}).getInputStream().read() < 0`;
    return formatRule({
      name,
      className: site.className,
      method: site.method,
      location: locationOf(site),
      bindings: [
        `request : String = (${isSampled(site, name)}) ? formatStack("${name}", ${framesMax}) : ""`,
        'lock : java.util.concurrent.locks.ReentrantLock = linked("copy lock")',
      ],
      condition: "lock != null",
      actions: [
        "lock.lock()",
        `${isDue} && incrementCounter("copies") <= ${copying.copiesMax} && ${copy}`,
        "lock.unlock()",
      ],
    });
  });
  return [toolText("acknowledged.btm"), ...rules].join("\n");
}

export const copyScriptFile = "opt/zabcheck/copy-data.sh";

/** `ALL` means every such call in the method, and not only the first. */
function locationOf(site: FailpointSite): string {
  if (site.call === "synchronized") return "AT SYNCHRONIZE ALL";
  const stopsAfterCall = breakpointAt(site).at.startsWith("after");
  return `${stopsAfterCall ? "AFTER" : "AT"} INVOKE ${site.call} ALL`;
}

/** A condition that picks the calls whose stack is formatted, because that is too slow for all calls. */
function isSampled(site: FailpointSite, siteName: string): string {
  if (!isInputOutput(site)) {
    // The choice is random, so that a loop is not always stopped in its first round.
    const { probability, windowMs } = randomSampling;
    return `Math.random() < ${probability} && ${atMostOnceIn(windowMs, timerKey.ofSite(siteName))}`;
  }

  // Several calls in a row are picked, because a handshake uses the same site several times.
  const key = timerKey.ofSiteAndThread(siteName);
  const beginsWindow = atMostOnceIn(burstSampling.windowMs, key);
  // With `true` as its second argument, `readCounter` also sets the counter to 0.
  const resetCounter = alwaysTrue(`readCounter(${key}, true)`);
  const isEarlyInWindow = `incrementCounter(${key}) < ${burstSampling.calls}`;
  return `((${beginsWindow} && ${resetCounter}) || ${isEarlyInWindow})`;
}

/** A condition that is true the first time for each key, and then at most once in `ms`. */
function atMostOnceIn(ms: number, key: string): string {
  // `createTimer` returns false if the key already has a timer.
  const isNewTimer = `createTimer(${key})`;
  const hasExpired = `getElapsedTimeFromTimer(${key}) > ${ms}`;
  const restartTimer = alwaysTrue(`resetTimer(${key})`);
  return `(${isNewTimer} || (${hasExpired} && ${restartTimer}))`;
}

/** Lets a condition make a call only for its effect. The call must return a number that is not negative. */
function alwaysTrue(call: string): string {
  return `${call} >= 0`;
}

function reportAndWait(siteName: string, { host, port }: Endpoint): readonly string[] {
  const readByte = "socket.getInputStream().read()";
  return [
    `socket = new java.net.Socket("${host}", ${port})`,
    `(new java.io.DataOutputStream(socket.getOutputStream())).writeUTF("" + ${threadId} + " " + request)`,
    // The thread waits in this read. Then it sets the flag "failure BYTE THREAD" for `takeFailureFlag`.
    `flag("failure " + ${readByte} + " " + ${threadId})`,
    // A recall deletes these timers, so the next call counts as the first. `burstSampling` still applies.
    `${readByte} == 1 && deleteTimer(${timerKey.ofCallStack}) && deleteTimer(${timerKey.ofSite(siteName)})`,
    "socket.close()",
  ];
}

/**
 * The rules that fail a thread's next write or sync after a reply has asked for that. They are injected into
 * Java's library, because a rule that threw at the site would bypass the `catch` and `finally` around the
 * call.
 */
function diskFailureRules(): readonly string[] {
  const failsAtOnce = takeFailureFlag("at once");
  const failsHalfway = takeFailureFlag("after a short write");
  const failsEitherWay = `${failsAtOnce} || ${failsHalfway}`;
  const throwDiskFull = 'throw new java.io.IOException("No space left on device")';

  // In this method, $0 is the stream, and $1, $2 and $3 are the bytes, the offset and the length.
  const streamWrite = { className: "java.io.FileOutputStream", method: "write(byte[], int, int)" };
  const isFile = "$0.getFD() != java.io.FileDescriptor.out && $0.getFD() != java.io.FileDescriptor.err";
  // An empty file gets nothing: a file system gives it a whole block or none, so it never tears a header.
  const writeHalf = "$0.write($1, $2, $0.getChannel().size() == 0 ? 0 : $3 / 2)";

  const fileChannel = "sun.nio.ch.FileChannelImpl";
  const rules = [
    { ...streamWrite, condition: `${isFile} && ${failsAtOnce}`, actions: [throwDiskFull] },
    { ...streamWrite, condition: `${isFile} && ${failsHalfway}`, actions: [writeHalf, throwDiskFull] },
    { className: fileChannel, method: "write", condition: failsEitherWay, actions: [throwDiskFull] },
    { className: fileChannel, method: "force", condition: failsEitherWay, actions: [throwDiskFull] },
  ];
  return rules.map((rule, number) =>
    formatRule({ ...rule, name: `disk failure ${number}`, location: "AT ENTRY" }),
  );
}

/** A condition that is true if the thread has this failure's flag. It clears the flag, so one call fails. */
function takeFailureFlag(failure: DiskFailure): string {
  return `clear("failure ${failures.indexOf(failure)} " + ${threadId})`;
}
