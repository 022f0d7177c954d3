import { formatRule } from "../../builds/byteman.ts";

/*
 * Byteman rules with which a server records its blocking calls. They are injected into Java's library and name
 * no class of ZooKeeper, so they fit any build. Each call stack is recorded once, as a line of four fields:
 *
 *   send <TAB> THREAD <TAB> [CLASS@HASH, ...] <TAB> FRAME|FRAME|...
 */

/** Among a server's logs. */
export const blockingCallsFile = "blocking-calls.tsv";

/** The methods of Java's library in which a thread can wait for a peer, a name server or a disk, in this order. */
const methods = {
  connect: ["java.net.Socket connect(java.net.SocketAddress, int)"],
  // Java 13 has replaced the first class.
  send: [
    "java.net.SocketOutputStream socketWrite",
    "java.net.Socket$SocketOutputStream write(byte[], int, int)",
  ],
  close: ["java.net.Socket close"],
  lookup: ["java.net.InetAddress getAllByName(String)"],
  ping: ["java.net.InetAddress isReachable(int)"],
  write: ["java.io.FileOutputStream write", "sun.nio.ch.FileChannelImpl write"],
  fsync: ["sun.nio.ch.FileChannelImpl force"],
  delete: ["java.io.File delete", "java.nio.file.Files delete", "java.nio.file.Files deleteIfExists"],
} as const;

export type BlockingCallKind = keyof typeof methods;
export const blockingCallKinds = Object.keys(methods) as readonly BlockingCallKind[];

const framesMax = 40;
const linesMax = 5000;
/** With the usual 8 kB, the code that writes to a stream would seldom be the one that has to empty it. */
const streamBufferBytes = 256;

export function blockingCallRules(): string {
  const recorders = blockingCallKinds.flatMap((kind) => methods[kind].map((each) => recorder(kind, each)));
  // Since Java 21, the buffer has an initial and a greatest size, and each constructor ends in the second one.
  const smallBuffers = [["$2"], ["$2", "$3"]].map((sizes) =>
    formatRule({
      name: `blocking calls: small buffers ${sizes.length}`,
      className: "java.io.BufferedOutputStream",
      method: `<init>(java.io.OutputStream${", int".repeat(sizes.length)})`,
      location: "AT ENTRY",
      condition: `${sizes.at(-1)} > ${streamBufferBytes}`,
      actions: sizes.map((size) => `${size} = ${streamBufferBytes}`),
    }),
  );
  return [...recorders, ...smallBuffers].join("\n");
}

function recorder(kind: BlockingCallKind, classAndMethod: string): string {
  const [className, ...method] = classAndMethod.split(" ");
  const isOfServer = 'frames.contains("org.apache.zookeeper")';
  const isLogging = 'frames.contains("logback") || frames.contains("log4j")';
  const isNew = `flag("${kind} " + frames.hashCode()) && incrementCounter("blocking calls") <= ${linesMax}`;
  const fields = [
    `"${kind}"`,
    "Thread.currentThread().getName()",
    "java.util.Arrays.toString(thread.getLockedMonitors())",
    String.raw`frames.replace("\n", "|")`,
  ];
  return formatRule({
    name: `blocking calls: ${classAndMethod}`,
    className: className!,
    method: method.join(" "),
    location: "AT ENTRY",
    bindings: [
      // The rule writes a file itself.
      "isAlone : boolean = setTriggering(false)",
      `frames : String = formatStack("", ${framesMax})`,
      "ids = new long[1]",
      // Byteman cannot declare this type of array, but it can infer it.
      `threads = ${threadsWithMonitors("new long[0]")}`,
      "thread : java.lang.management.ThreadInfo = null",
    ],
    condition: `${isOfServer} && !(${isLogging}) && ${isNew}`,
    actions: [
      "ids[0] = Thread.currentThread().getId()",
      `threads = ${threadsWithMonitors("ids")}`,
      "thread = threads[0]",
      `traceOpen("blocking calls", "/logs/${blockingCallsFile}")`,
      `traceln("blocking calls", ${fields.join(String.raw` + "\t" + `)})`,
    ],
  });
}

function threadsWithMonitors(ids: string): string {
  return `java.lang.management.ManagementFactory.getThreadMXBean().getThreadInfo(${ids}, true, false)`;
}
