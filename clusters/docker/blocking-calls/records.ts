import { type BlockingCallKind, blockingCallKinds } from "./rules.ts";

/** A call into Java's library that a server has made. Its names are without packages. */
export interface BlockingCall {
  readonly kind: BlockingCallKind;
  /** The thread's name without its numbers and addresses: "LearnerHandler". */
  readonly thread: string;
  /** The classes of the objects on which the thread was synchronized. */
  readonly monitors: readonly string[];
  /** The frames of ZooKeeper's own code, the innermost first. */
  readonly frames: readonly CallFrame[];
}

interface CallFrame {
  /** "DataTree.serialize". */
  readonly method: string;
  /** 0 if the build has no lines. */
  readonly line: number;
  /** The name of the method that it was calling. */
  readonly callee: string;
}

/** As failpoints name it: "DataTree.serialize:1345". */
export function formatFrame({ method, line }: CallFrame): string {
  return line === 0 ? method : `${method}:${line}`;
}

const nameLengthMax = 120;

/** Streams and sockets lock themselves. That says nothing about the server's code. */
const ofInputOutput = /^(java\.(io|net|nio|util\.zip)|javax|sun|jdk)\./;

/** So do logging libraries, and a build may bring another one than its release. */
const ofLogging = /^(org\.slf4j|ch\.qos\.logback|org\.apache\.(log4j|logging)|java\.util\.logging)\./;

/** The generated records only pass a call on. */
const ownClass = /^org\.apache\.zookeeper\.(?!data\.|proto\.|txn\.)/;

/** Reads what the rules have written. It skips lines that it does not understand, such as a torn one. */
export function parseBlockingCalls(text: string): readonly BlockingCall[] {
  return text
    .split("\n")
    .slice(0, -1)
    .flatMap((line) => {
      const [word, thread = "", monitors = "", stack = "", ...more] = line.split("\t");
      const kind = blockingCallKinds.find((each) => each === word);
      const frames = framesIn(stack);
      if (kind === undefined || frames.length === 0 || more.length > 0) return [];
      const classes = [...monitors.matchAll(/[[ ]([\w.$]+)@/g)].map((match) => match[1]!);
      const held = classes
        .filter((name) => !ofInputOutput.test(name) && !ofLogging.test(name))
        .map(withoutPackage);
      return { kind, thread: threadName(thread), monitors: [...new Set(held)], frames };
    });
}

function framesIn(stack: string): readonly CallFrame[] {
  const all = stack.split("|").map((frame) => /^([\w.$]+)\.([\w$<>]+)\([^:)]*(?::(\d{1,9}))?/.exec(frame));
  return all.flatMap((frame, at) => {
    const [, className = "", name, line = 0] = frame ?? [];
    if (!ownClass.test(className)) return [];
    const method = `${withoutPackage(className)}.${name}`.slice(0, nameLengthMax);
    return { method, line: Number(line), callee: all[at - 1]?.[2]?.slice(0, nameLengthMax) ?? "" };
  });
}

function withoutPackage(className: string): string {
  return className.slice(className.lastIndexOf(".") + 1).slice(0, nameLengthMax);
}

/** Java's own pools, and threads without a name, keep only a general word. */
function threadName(name: string): string {
  return /^[A-Za-z]+(?: [A-Za-z]+\b)*/.exec(name)?.[0].slice(0, nameLengthMax) ?? "unnamed";
}
