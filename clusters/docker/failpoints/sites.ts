import { type JavaClass, type Method, referenceOf } from "../../builds/bytecode/index.ts";
import type { FailpointKind, FailpointSite } from "../../failpoints.ts";
import { classesOfJars, jarsOfImage } from "../classes.ts";
import type { Engine } from "../engine/engine.ts";

/**
 * The calls into Java's own library that make a failpoint. ZooKeeper's methods are not named, so new code is
 * covered too.
 */
const calls: readonly (readonly [FailpointKind, RegExp])[] = [
  ["write", /^java\/[\w/]+\/\w*OutputStream\.flush$|^java\/nio\/channels\/FileChannel\.write$/],
  ["sync", /^java\/nio\/channels\/FileChannel\.force$/],
  ["file", /^java\/io\/(FileOutputStream\.<init>|FileDescriptor\.sync|RandomAccessFile\.setLength)$/],
  ["file", /^java\/io\/File\.(renameTo|delete)$|^java\/nio\/file\/Files\.(move|delete|write)\w*$/],
  ["reply", /^java\/nio\/channels\/SocketChannel\.write$|^io\/netty\/channel\/Channel\.writeAndFlush$/],
  ["lock", /^java\/util\/concurrent\/locks\/[\w$]+\.lock$/],
  ["hand-over", /^java\/util\/[\w/]*Queue\.(add|put|offer|take|poll)$/],
  ["hand-over", /^java\/util\/concurrent\/\w*Executor\w*\.(execute|submit)$|\.start$/],
];

/** Finds the failpoints in these classes. Overloads of a method, and equal calls in it, are one site. */
export function sitesIn(classes: readonly JavaClass[]): readonly FailpointSite[] {
  const sites = classes.flatMap(sitesInClass);
  return [...new Map(sites.map((site) => [JSON.stringify(site), site])).values()];
}

function sitesInClass({ name, flags, methods }: JavaClass): readonly FailpointSite[] {
  if (flags.includes("ACC_INTERFACE")) return [];
  const isOfFiles = (text: string): boolean => /\bjava\/(io|nio\/\w+)\/File/.test(text);
  const usesFiles = methods.some(({ instructions }) =>
    instructions.some(({ opcode, operand }) => opcode.startsWith("invoke") && isOfFiles(operand)),
  );
  // This skips constructors, and the methods that the compiler has made, because Byteman does not find them.
  const written = methods.filter((method) => /^\w+$/.test(method.name));
  return written.flatMap((method) => sitesInMethod(method, name.replaceAll("/", "."), usesFiles));
}

function sitesInMethod(
  { name: method, instructions }: Method,
  className: string,
  classUsesFiles: boolean,
): readonly FailpointSite[] {
  const sites: FailpointSite[] = [];
  if (instructions.some(({ opcode }) => opcode === "monitorenter"))
    sites.push({ className, method, call: "synchronized", kind: "lock" });
  for (const instruction of instructions.filter(({ opcode }) => opcode.startsWith("invoke"))) {
    const { owner, name } = referenceOf(instruction) ?? {};
    if (owner === undefined) continue;
    const kind = kindOfCall(`${owner}.${name}`, classUsesFiles);
    if (kind !== undefined)
      sites.push({ className, method, call: `${owner.split("/").at(-1)}.${name}`, kind });
  }
  return sites;
}

/** Undefined if the call is not a failpoint. */
function kindOfCall(callee: string, classUsesFiles: boolean): FailpointKind | undefined {
  const kind = calls.find(([, pattern]) => pattern.test(callee))?.[0];
  // A stream's type does not say where it leads. In a class without files, it is taken for a socket's.
  return kind === "write" && !classUsesFiles ? "send" : kind;
}

/** The failpoints of the server's classes in an image, which is given by its id. Throws OperationError. */
export async function sitesOfImage(engine: Engine, imageId: string): Promise<readonly FailpointSite[]> {
  const classes = await classesOfJars(engine, await jarsOfImage(engine, imageId));
  return sitesIn(classes.filter(({ name }) => /^org\/apache\/zookeeper\/(server|common)\//.test(name)));
}
