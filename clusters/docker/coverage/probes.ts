import { readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { OperationError } from "../../../model/index.ts";
import {
  type Instruction,
  type JavaClass,
  type Method,
  type MethodId,
  parseJavap,
} from "../../builds/bytecode/index.ts";
import { cachedFolder } from "../../host-tools/cache.ts";
import { type ProgressListener, oneLine } from "../../host-tools/tool.ts";
import { digestOfJars, jarFiles, javapInto, unpackJars } from "../../builds/classes.ts";
import type { Engine } from "../engine/engine.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { tryOut } from "../engine/try-out.ts";
import { jacocoCommand, jacocoImage } from "./jacoco.ts";

/*
 * A report of JaCoCo takes seconds, which is too long for each job of a nightly run. But its instrumented classes
 * show which method sets which probes. With that table, execution data says at once which methods have run.
 */

export interface ProbedMethod extends MethodId {
  /** JaCoCo's checksum of the class. Another build's class of the same name has other probes. */
  readonly classId: bigint;
  readonly probes: readonly number[];
  /** In its source file. */
  readonly lines: readonly number[];
}

const script = `${unpackJars}
  ${jacocoCommand} instrument org --dest /instrumented --quiet
  cd /instrumented
  ${javapInto("/out/javap.txt.gz")}`;

const instrumentingMsMax = 15 * 60_000;

/** The methods in a folder of jars, with their probes. Throws OperationError. */
export async function probesOfJars(
  engine: Engine,
  jars: string,
  progress: ProgressListener,
): Promise<readonly ProbedMethod[]> {
  const image = await jacocoImage(engine, progress);
  const fill = async (into: string): Promise<void> => {
    const trial = { image, script, files: jarFiles(jars), copy: { from: "/out", into }, endsWithUs: true };
    const labels = temporaryLabels("coverage");
    const { code, output } = await tryOut(engine, labels, { ...trial, timeoutMs: instrumentingMsMax });
    if (code !== 0) throw new OperationError("coverage", `JaCoCo cannot instrument: ${oneLine(output)}`, "");
  };
  const folder = await cachedFolder(
    `probes-${digestOfJars(jars)}-${image.split(":").at(-1)}`,
    () => {},
    fill,
  );
  return probesIn(parseJavap(String(gunzipSync(readFileSync(join(folder, "out", "javap.txt.gz"))))));
}

/** Exported for tests. */
export function probesIn(instrumented: readonly JavaClass[]): readonly ProbedMethod[] {
  return instrumented.flatMap(({ name: className, methods }) => {
    const classId = classIdIn(methods);
    if (classId === undefined) return [];
    return methods
      .map((method) => ({
        className,
        name: method.name,
        descriptor: method.descriptor,
        classId,
        probes: probesOf(method),
        lines: [...new Set(method.instructions.map(({ line }) => line))],
      }))
      .filter(({ name, probes }) => !name.startsWith("$jacoco") && probes.length > 0);
  });
}

/** A class asks for its probes with `Offline.getProbes(ID, NAME, COUNT)`. */
function classIdIn(methods: readonly Method[]): bigint | undefined {
  const code = methods.map(({ instructions }) => instructions).find((each) => each.some(getsProbes)) ?? [];
  const digits = /^long (-?\d+)l$/.exec(code[code.findIndex(getsProbes) - 3]?.operand ?? "")?.[1];
  return digits === undefined ? undefined : BigInt(digits);
}

function getsProbes({ operand }: Instruction): boolean {
  return /^Method org\/jacoco\/.*\/Offline\.getProbes:/.test(operand);
}

/** A method first stores the array of probes in a variable. Each probe is then `array[N] = true`. */
function probesOf({ instructions }: Method): readonly number[] {
  const array = instructions.find(({ opcode }) => opcode.startsWith("astore"));
  return instructions.flatMap(({ opcode }, at) => {
    const load = instructions[at - 3];
    const isProbe = opcode === "bastore" && load?.opcode.startsWith("aload") === true;
    return isProbe && array !== undefined && numberIn(load) === numberIn(array)
      ? numberIn(instructions[at - 2]!)
      : [];
  });
}

/** 3 for "aload_3", "aload 3", "iconst_3" and "bipush 3". */
function numberIn({ opcode, operand }: Instruction): number {
  return Number(/_(\d)$/.exec(opcode)?.[1] ?? operand);
}
