/**
 * Describes the releases of an ensemble. For each server, `lives` lists the releases that it has run, in
 * order. Results are "zookeeper 3.9.5", "zookeeper 3.8.6 and 3.9.5 (mixed)", or "zookeeper 3.8.6, upgraded to
 * 3.9.5".
 */
export function ensembleVersion(lives: readonly (readonly string[])[]): string {
  const first = [...new Set(lives.map((releases) => releases[0] ?? "unknown"))];
  const start = `zookeeper ${first.join(" and ")}${first.length === 1 ? "" : " (mixed)"}`;
  const changed = lives.filter((releases) => releases.length > 1);
  if (changed.length === 0) return start;
  const now = new Set(lives.map((releases) => releases.at(-1)));
  const last = [...new Set(changed.map((releases) => releases.at(-1)))].join(" and ");
  return `${start}, ${now.size === 1 ? "" : "partly "}upgraded to ${last}`;
}
