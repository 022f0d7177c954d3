import type { Engine } from "../engine/engine.ts";
import { temporaryLabels } from "../engine/owner.ts";
import { tryOut } from "../engine/try-out.ts";

/**
 * Those of these libraries, such as "jetty-server", of which the image has no jar. Nothing says where an
 * image keeps its class path, so all of it is searched.
 */
export async function librariesMissingIn(
  engine: Engine,
  image: string,
  libraries: readonly string[],
): Promise<readonly string[]> {
  const names = libraries.map((library) => `-name '*${library}*.jar'`).join(" -o ");
  const script = `find / -xdev ${names} 2>/dev/null`;
  const { output } = await tryOut(engine, temporaryLabels("libraries"), { image, script });
  return libraries.filter((library) => !output.includes(library));
}
