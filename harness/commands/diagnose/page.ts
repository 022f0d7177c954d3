import { type Diagnosis, type GivenServer, outcomeOf } from "../../../checkers/index.ts";
import { describeFinding } from "../../../checkers/verdicts/sentences/index.ts";
import { renderHistory } from "../../../results/index.ts";
import { readableLogs } from "../../run/analysis/readable-log.ts";
import {
  cautions,
  serverTable,
  stoppingSentences,
  stoppingTitle,
  timelineRows,
  warningColumns,
  warningRows,
} from "./text.ts";
import { describeTree, treeTables } from "./tree-tables.ts";

/** A browser is slow with longer tables. */
const eventsMax = 5000;

const addDisks =
  "No disk was examined. Collect the dataDir and dataLogDir of each server, as docs/diagnose.md describes.";

/**
 * A diagnosis as one self-contained HTML file. It shows the tree of each server whose log begins with the
 * first transaction.
 */
export function diagnosisPage(diagnosis: Diagnosis, servers: readonly GivenServer[], title: string): string {
  const { summary, checks, remedies, differences, timeline, tree } = diagnosis;
  const [columns = [], ...rows] = serverTable(diagnosis);
  const tables = [
    { name: "Znodes that differ", summary: "", columns: ["znode"], rows: differences.map((line) => [line]) },
    ...(tree === undefined
      ? []
      : treeTables(tree).map((table) => ({ ...table, summary: `${describeTree(tree)}.` }))),
    { name: "Warnings", summary: "", columns: warningColumns, rows: warningRows(diagnosis.warnings) },
    {
      name: "Timeline",
      summary: timeline.length > eventsMax ? `the last ${eventsMax} of ${timeline.length} events` : "",
      columns: ["time (UTC)", "server", "event"],
      rows: timelineRows(timeline.slice(-eventsMax)),
    },
  ];
  return renderHistory({
    title,
    outcome: outcomeOf(checks),
    headline: summary,
    notes: [...cautions(diagnosis), ...(servers.some(({ disk }) => disk !== undefined) ? [] : [addDisks])],
    verdicts: checks,
    events: [],
    diagnosis: {
      servers: { name: "Servers", summary: "", columns, rows },
      broken: findBrokenServers(diagnosis),
      sections: [
        { title: "Cause", sentences: diagnosis.causes },
        { title: "Extent", sentences: diagnosis.extent },
        { title: stoppingTitle, sentences: stoppingSentences(diagnosis) },
      ],
      steps: diagnosis.steps.map(({ text }) => text),
      remedies,
      tables,
    },
    files: Object.fromEntries(
      readableLogs(servers.flatMap(({ disk }) => disk ?? [])).map(([path, text]) => [
        `servers/${path}`,
        text,
      ]),
    ),
  });
}

/** The servers that a violation blames for certain, and those whose data the repair replaces. */
function findBrokenServers({
  overview,
  checks,
  steps,
}: Diagnosis): readonly { readonly server: string; readonly reason: string }[] {
  const violations = checks
    .flatMap(({ findings = [] }) => findings)
    .filter(({ severity }) => severity === "violation");
  const replaced = steps.flatMap((step) => (step.kind === "move-aside" ? step.servers : []));
  return overview.flatMap(({ name: server }) => {
    const violation = violations.find(({ blame }) => "all" in blame && blame.all.includes(server));
    if (violation !== undefined) return { server, reason: describeFinding(violation) };
    return replaced.includes(server) ? { server, reason: "The repair replaces its data." } : [];
  });
}
