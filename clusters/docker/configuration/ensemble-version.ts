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
  const upgraded = new Set(lives.map((releases) => releases[1] ?? releases[0]));
  const targets = [...new Set(changed.map((releases) => releases[1]))].join(" and ");
  const back = changed.some((releases) => releases.length > 2) ? ", and back" : "";
  return `${start}, ${upgraded.size === 1 ? "" : "partly "}upgraded to ${targets}${back}`;
}
