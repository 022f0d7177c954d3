import { join } from "node:path";
import { cachedFolder } from "../host-tools/cache.ts";
import type { ProgressListener } from "../host-tools/tool.ts";
import { type CopyJars } from "./maven.ts";

/** It comes from Maven's repository, because Debian's cannot read the classes of Java 21. */
export const bytemanVersion = "4.0.27";

/** The path of the agent in the user's cache. Throws OperationError. */
export async function bytemanJar(copy: CopyJars, progress: ProgressListener): Promise<string> {
  const wanted = {
    name: `Byteman ${bytemanVersion}`,
    otherwise: "name a mirror in ~/.m2/settings.xml",
    artifacts: [],
    alone: [`org.jboss.byteman:byteman:${bytemanVersion}`],
  };
  const folder = await cachedFolder(
    `byteman-${bytemanVersion}`,
    () => {},
    (into) => copy(wanted, into, progress),
  );
  return join(folder, "lib", `byteman-${bytemanVersion}.jar`);
}

/** Code that the Java agent Byteman injects into a method. Its expressions are written much like Java. */
interface BytemanRule {
  /** Unique among the rules of a server. */
  readonly name: string;
  readonly className: string;
  readonly method: string;
  /** Where in the method the rule runs, such as "AT ENTRY" or "AFTER INVOKE flush ALL". */
  readonly location: string;
  /** The rule's variables, each as "name : Type = value". They are set before the condition is tested. */
  readonly bindings?: readonly string[];
  readonly condition: string;
  /** If the condition is true, the thread that has reached the location runs these in order. */
  readonly actions: readonly string[];
}

/** The rule as it is written in a .btm file. */
export function formatRule(rule: BytemanRule): string {
  const lines = [`RULE ${rule.name}`, `CLASS ${rule.className}`, `METHOD ${rule.method}`, rule.location];
  if (rule.bindings !== undefined) lines.push(`BIND ${rule.bindings.join(";\n     ")}`);
  lines.push(`IF ${rule.condition}`, `DO ${rule.actions.join(";\n   ")}`, "ENDRULE\n");
  return lines.join("\n");
}
