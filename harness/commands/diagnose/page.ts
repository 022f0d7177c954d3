import type { Diagnosis, GivenServer } from "../../../checkers/index.ts";
import { renderHistory } from "../../../results/index.ts";
import { readableLogs } from "../../analysis/readable-log.ts";
import { cautions, serverTable, timelineRows, warningColumns, warningRows } from "./text.ts";

/** A browser is slow with longer tables. */
const eventsMax = 5000;

/** A diagnosis as one self-contained HTML file. It shows the tree of each server whose log begins with the first transaction. */
export function diagnosisPage(diagnosis: Diagnosis, servers: readonly GivenServer[], title: string): string {
  const { summary, checks, remedies, differences, timeline } = diagnosis;
  const [columns = [], ...rows] = serverTable(diagnosis);
  const list = (name: string, column: string, lines: readonly string[]) => ({
    ...{ name, summary: "", columns: [column] },
    rows: lines.map((line) => [line]),
  });
  const tables = [
    { name: "Servers", summary: "", columns, rows },
    list(
      "What to do",
      "in this order",
      diagnosis.steps.map(({ text }, at) => `${at + 1}. ${text}`),
    ),
    list("Remedies", "for each server", remedies),
    list("Znodes that differ", "znode", differences),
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
    headline: summary,
    notes: cautions(diagnosis),
    verdicts: checks,
    events: [],
    tables: tables.filter((table) => table.rows.length > 0),
    files: Object.fromEntries(
      readableLogs(servers.flatMap(({ disk }) => disk ?? [])).map(([path, text]) => [
        `servers/${path}`,
        text,
      ]),
    ),
  });
}
