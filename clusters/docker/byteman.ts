import { readFileSync } from "node:fs";
import { join } from "node:path";
import { cachedFolder } from "../host-tools/cache.ts";
import { copyJars } from "../host-tools/maven.ts";
import type { ProgressListener } from "../host-tools/tool.ts";

const version = "4.0.23";
const [agentPath, rulesPath] = ["opt/zabcheck/byteman.jar", "opt/zabcheck/rules.btm"];

/** The option with which a server's JVM loads the files of `bytemanFiles`. */
export const bytemanFlag: string = `-javaagent:/${agentPath}=script:/${rulesPath}`;

/** Byteman's agent and these rules, by their paths in a container. Throws the errors of `copyJars`. */
export async function bytemanFiles(
  rules: string,
  tell: ProgressListener = () => {},
): Promise<Record<string, string | Buffer>> {
  const wanted = {
    name: `Byteman ${version}`,
    artifacts: [`org.jboss.byteman:byteman:${version}`],
    otherwise: "leave out --mutant, and the steps that set breakpoints",
  };
  const folder = await cachedFolder(`byteman-${version}`, tell, (into) => copyJars(wanted, into));
  return { [agentPath]: readFileSync(join(folder, "lib", `byteman-${version}.jar`)), [rulesPath]: rules };
}
