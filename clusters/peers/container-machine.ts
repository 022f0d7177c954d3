import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { PassThrough } from "node:stream";
import { finished } from "node:stream/promises";
import type { Container, ContainerCreateOptions } from "dockerode";
import { OperationError } from "../../model/index.ts";
import { bundleProgram } from "../bundle-program.ts";
import { archiveOf } from "../host-tools/archive.ts";
import { attach, outputOf } from "../docker/engine/attach.ts";
import { type Engine, engineFailure, reasonOf, streamingEngine } from "../docker/engine/engine.ts";
import { temporaryLabels } from "../docker/engine/owner.ts";
import { removeContainer } from "../docker/engine/removal.ts";
import { attachTo } from "../docker/engine/shell.ts";
import { loopback } from "../tunnel/multiplexer.ts";
import { Tunnel } from "../tunnel/tunnel.ts";
import type { Jars } from "../builds/jars.ts";
import { type FileRequest, decodeFiles, encodeFiles, fileServiceAt } from "./file-service.ts";
import type { FileMap, JavaProcess, Machine } from "./machine.ts";

const folder = "/work";

const placeOf = (jar: string): string => `/jars/${basename(jar)}`;

/** A container of the tools image, with copies of these jars. Throws OperationError. */
export async function containerMachine(
  image: string,
  jars: Jars,
  bytemanJar: string,
  offeredPorts: readonly number[],
): Promise<Machine> {
  const engine = await streamingEngine();
  let container: Container | undefined;
  try {
    container = await engine.createContainer(await containerOptions(image));
    const files = [...jars, bytemanJar].map((jar) => [placeOf(jar).slice(1), readFileSync(jar)] as const);
    await container.putArchive(await archiveOf(Object.fromEntries(files)), { path: "/" });
    const paths = { folder, classPath: jars.map(placeOf).join(":"), bytemanJar: placeOf(bytemanJar) };
    return { ...paths, ...(await start(engine, container, offeredPorts)) };
  } catch (error) {
    if (container !== undefined) await removeContainer(engine, container.id).catch(() => undefined);
    throw engineFailure("start the server's container", error);
  }
}

async function containerOptions(image: string): Promise<ContainerCreateOptions> {
  return {
    Image: image,
    Entrypoint: ["node", "--single-threaded", "--input-type=module", "--eval"],
    Cmd: [await bundleProgram("peers/file-service-main")],
    // Java looks up its host's name, and without a network only this one resolves.
    Hostname: "localhost",
    Labels: temporaryLabels("peers"),
    OpenStdin: true,
    StdinOnce: true,
    AttachStdin: true,
    StopSignal: "SIGKILL",
    HostConfig: {
      NetworkMode: "none",
      AutoRemove: true,
      // A sync costs nothing in memory, also where no rule can skip it.
      Tmpfs: { [folder]: "" },
      LogConfig: { Type: "none", Config: {} },
    },
  };
}

async function start(
  engine: Engine,
  container: Container,
  offeredPorts: readonly number[],
): Promise<Omit<Machine, "folder" | "classPath" | "bytemanJar">> {
  const stream = await attach(container, { stdin: true, stdout: true });
  const service = fileServiceAt(stream, outputOf(engine, stream).stdout);
  await container.start();
  const tunnel = await Tunnel.open((command) => attachTo(engine, container.id, command), offeredPorts);
  const ask = async (request: FileRequest): Promise<FileMap> => {
    const { files = [], error } = await service(request);
    if (error === undefined) return decodeFiles(files);
    const problem = `cannot ${request.action} ${request.path} in the server's container: ${error}`;
    throw new OperationError("docker", problem, "did somebody stop the container, or is its memory full?");
  };
  let processes = 0;
  return {
    java(parameters) {
      const pidFile = `/tmp/java-${++processes}.pid`;
      // It is no error if the process has just ended.
      return execJava(
        engine,
        container,
        pidFile,
        parameters,
        () => void service({ action: "kill", path: pidFile }),
      );
    },
    dial: (port) => tunnel.dial({ host: loopback, port }),
    read: (path) => ask({ action: "read", path }),
    async write(path, files) {
      await ask({ action: "write", path, files: encodeFiles(files) });
    },
    async remove(path) {
      await ask({ action: "remove", path });
    },
    async close() {
      tunnel.close();
      await removeContainer(engine, container.id);
      stream.destroy();
    },
  };
}

/** The Engine cannot signal a command, so this one leaves its id for the file service. */
const javaWithPidFile = 'echo $$ >"$0"; [ -e "$0.killed" ] || exec java "$@"';

function execJava(
  engine: Engine,
  container: Container,
  pidFile: string,
  parameters: readonly string[],
  kill: () => void,
): JavaProcess {
  const [input, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
  const outputs = [stdout, stderr];
  let hasEnded = false;
  const run = async (): Promise<void> => {
    const Cmd = ["sh", "-c", javaWithPidFile, pidFile, ...parameters];
    const streams = { AttachStdin: true, AttachStdout: true, AttachStderr: true };
    const exec = await container.exec({ Cmd, WorkingDir: folder, ...streams });
    const stream = await exec.start({ hijack: true, stdin: true });
    engine.modem.demuxStream(stream, stdout, stderr);
    input.pipe(stream);
    await new Promise((resolve) => stream.on("error", () => stream.destroy()).on("close", resolve));
  };
  const end = async (): Promise<void> => {
    hasEnded = true;
    // As with a child process, output that nobody reads is dropped.
    for (const output of outputs) if (output.end().readableFlowing === null) output.resume();
    await Promise.allSettled(outputs.map((output) => finished(output)));
  };
  const ended = run()
    .catch((error: unknown) => void stderr.write(`Error: Docker could not start java: ${reasonOf(error)}\n`))
    .then(end);
  return { input, outputs, ended, kill: () => (hasEnded ? undefined : kill()) };
}
