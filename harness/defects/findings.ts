import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packagePath } from "../../clusters/index.ts";
import { type DefectFinding, parseFinding } from "../../results/index.ts";

/** The prose of a defect's page in docs/findings; undefined if it has no page. */
export function findingOf(id: string): DefectFinding | undefined {
  const path = join(packagePath("docs/findings"), `${id}.md`);
  return existsSync(path) ? parseFinding(readFileSync(path, "utf8")) : undefined;
}
