import { XmlElement, parseXml } from "@rgrove/parse-xml";
import { OperationError } from "../../../model/index.ts";
import { type ProgressListener, oneLine } from "../../host-tools/tool.ts";
import { jarFiles, unpackJars } from "../../builds/classes.ts";
import type { FilesByPath } from "../engine/container-files.ts";
import { streamingEngine } from "../engine/engine.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { tryOut } from "../engine/try-out.ts";
import { jacocoCommand, jacocoImage } from "./jacoco.ts";

/** One call of JaCoCo's `report`. */
export interface ReportRequest {
  /** The report is `NAME.xml`. Only letters, digits and hyphens. */
  readonly name: string;
  readonly executionData: Buffer;
  /** Only these classes, as class files name them. By default, all. */
  readonly classes?: readonly string[];
  /** Java files, by their paths from "org". With them, there is also the folder `html`. */
  readonly sources?: FilesByPath | undefined;
}

const reportsMsMax = 15 * 60_000;

/** Has JaCoCo write reports on a folder of jars into `into/out`. Throws OperationError. */
export async function runReports(
  jars: string,
  requests: readonly ReportRequest[],
  into: string,
  progress: ProgressListener,
): Promise<void> {
  const files: Record<string, string | Buffer> = jarFiles(jars);
  const commands = requests.map(({ name, executionData, classes, sources }) => {
    files[`in/${name}.exec`] = executionData;
    // The names come from a user's jars, so no shell may read them.
    files[`in/${name}.classes`] = (classes?.map((each) => `${each}.class`) ?? ["org"])
      .flatMap((path) => ["--classfiles", `/classes/${path}`])
      .join("\n");
    for (const [path, text] of Object.entries(sources ?? {})) files[`sources/${path}`] = text;
    const html = sources === undefined ? "" : "--html /out/html --sourcefiles /sources --encoding UTF-8";
    const report = `report /in/${name}.exec --quiet --name ZooKeeper --xml /out/${name}.xml ${html}`;
    return String.raw`xargs -d '\n' -a /in/${name}.classes ${jacocoCommand} ${report}`;
  });
  const engine = await streamingEngine();
  const { code, output } = await tryOut(engine, temporaryLabels("coverage"), {
    image: await jacocoImage(engine, progress),
    script: [unpackJars, ...commands].join("\n"),
    files,
    copy: { from: "/out", into },
    timeoutMs: reportsMsMax,
    endsWithUs: true,
  });
  if (code !== 0) throw new OperationError("coverage", `JaCoCo's report has failed: ${oneLine(output)}`, "");
}

export interface Counter {
  readonly covered: number;
  readonly total: number;
}

export interface MethodCoverage {
  readonly name: string;
  readonly descriptor: string;
  readonly hasRun: boolean;
  readonly lines: Counter;
  readonly branches: Counter;
}

export interface ClassCoverage {
  /** As in its class file. */
  readonly name: string;
  /** Without those that only the compiler has made. */
  readonly methods: readonly MethodCoverage[];
  readonly lines: Counter;
  readonly branches: Counter;
  /** For each line of its source file that has code: whether any of that has run. */
  readonly linesOfFile: ReadonlyMap<number, boolean>;
}

/** Reads JaCoCo's XML. */
export function parseReport(xml: string): readonly ClassCoverage[] {
  return childrenOf(parseXml(xml).root!, "package").flatMap((inPackage) => {
    const files = new Map(childrenOf(inPackage, "sourcefile").map((file) => [nameOf(file), linesOf(file)]));
    return childrenOf(inPackage, "class").map((element) => ({
      name: nameOf(element),
      methods: childrenOf(element, "method").map((method) => ({
        name: nameOf(method),
        descriptor: method.attributes["desc"]!,
        hasRun: counterOf(method, "METHOD").covered > 0,
        ...countersOf(method),
      })),
      ...countersOf(element),
      linesOfFile: files.get(element.attributes["sourcefilename"] ?? "") ?? new Map(),
    }));
  });
}

function childrenOf({ children }: XmlElement, name: string): readonly XmlElement[] {
  return children.filter((child): child is XmlElement => child instanceof XmlElement && child.name === name);
}

function nameOf({ attributes }: XmlElement): string {
  return attributes["name"]!;
}

/** "ci" counts the covered instructions of a line. */
function linesOf(file: XmlElement): ReadonlyMap<number, boolean> {
  return new Map(childrenOf(file, "line").map(({ attributes: { nr, ci } }) => [Number(nr), Number(ci) > 0]));
}

function countersOf(element: XmlElement): Pick<ClassCoverage, "lines" | "branches"> {
  return { lines: counterOf(element, "LINE"), branches: counterOf(element, "BRANCH") };
}

function counterOf(element: XmlElement, type: string): Counter {
  const counter = childrenOf(element, "counter").find(({ attributes }) => attributes["type"] === type);
  const { covered = 0, missed = 0 } = counter?.attributes ?? {};
  return { covered: Number(covered), total: Number(covered) + Number(missed) };
}
