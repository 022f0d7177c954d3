import { placeOf } from "./parts.ts";
import type { DefectFinding, SourcePlace } from "./report.ts";

/* The prose of a finding is written in its page in docs/findings. These functions read it, and write it again. */

const headings = {
  narrative: "What happens",
  places: "The code",
  fix: "What a fix must do",
  likelihood: "How likely it is in production",
} as const;

/** The paragraphs and their headings, without the title. */
export function findingParagraphs({ narrative, places, fix, likelihood }: DefectFinding): readonly string[] {
  return [
    `## ${headings.narrative}`,
    narrative.map((line, i) => `${i + 1}. ${line}`).join("\n"),
    `## ${headings.places}`,
    ...places.map((place) => {
      const { title, url } = placeOf(place);
      return `[${title}](${url}): ${place.says}`;
    }),
    `## ${headings.fix}`,
    fix,
    `## ${headings.likelihood}`,
    likelihood,
  ];
}

/** Ignores the generated sections. Throws SyntaxError if a part is missing. */
export function parseFinding(markdown: string): DefectFinding {
  const [head = "", ...sections] = markdown.split(/^## /m);
  const [, id, title] = /^# (\S+): (.+)/.exec(head) ?? [];
  if (id === undefined || title === undefined) throw new SyntaxError('a finding begins with "# ID: TITLE"');
  const linesOf = (heading: string): readonly string[] => {
    const lines = sections.map((section) => section.split(/\r?\n/)).find(([first]) => first === heading);
    if (lines === undefined) throw new SyntaxError(`the finding ${id} lacks the section "${heading}"`);
    return lines.slice(1).filter((line) => line !== "");
  };
  return {
    id,
    title,
    narrative: linesOf(headings.narrative).map((line) => line.replace(/^\d+\. /, "")),
    places: linesOf(headings.places).map(parsePlace),
    fix: linesOf(headings.fix).join(" "),
    likelihood: linesOf(headings.likelihood).join(" "),
  };
}

const placePattern =
  /^\[.* in (\S+), .*\]\(.*\/release-([^/]+)\/.*\/org\/apache\/zookeeper\/(.+)\.java#L(\d+)\): (.+)$/;

function parsePlace(paragraph: string): SourcePlace {
  const [, method, release, file, line, says] = placePattern.exec(paragraph) ?? [];
  if (says === undefined)
    throw new SyntaxError(`expected a link to ZooKeeper's sources, found: ${paragraph}`);
  return { file: file!, method: method!, release: release!, line: Number(line), says };
}
