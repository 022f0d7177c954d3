import type { ComponentChild } from "preact";
import { render } from "preact";
import { pathLines, type Trace } from "../../../checkers/exploration/index.ts";
import { CopyButton } from "../common/command.tsx";
import { visible } from "../common/text.tsx";
import { Diagram } from "./diagram.tsx";
import { explainedAt, rowsOf, type DiagramRow, type ShownPath } from "./path.ts";
import { testOf } from "./test-skeleton.ts";
import { storyboardOf } from "./path-storyboard.ts";

/**
 * Buttons that save a path as a picture, a text, a trace or a test. `name` is the prefix of the file names.
 */
export function Save({
  shown,
  name,
  trace,
}: {
  readonly shown: ShownPath;
  readonly name: string;
  readonly trace?: Trace;
}): ComponentChild {
  const text = (): string =>
    pathLines(shown.path, shown.words, { changes: true, hidden: [], watch: () => [] }).join("\n");
  return (
    <div class="save">
      <button type="button" onClick={() => save(`${name}.svg`, "image/svg+xml", renderSvg(shown))}>
        picture (SVG)
      </button>{" "}
      <button type="button" onClick={() => save(`${name}.txt`, "text/plain", `${text()}\n`)}>
        text
      </button>{" "}
      {trace === undefined ? null : (
        <button
          type="button"
          title="For zabcheck replay"
          onClick={() => save(`${name}.json`, "application/json", `${JSON.stringify(trace, null, 1)}\n`)}
        >
          trace
        </button>
      )}{" "}
      <button
        type="button"
        title="A test in JavaScript that takes these steps with an implementation of yours"
        onClick={() => save(`${name}.test.js`, "text/javascript", testOf(shown, name))}
      >
        test skeleton
      </button>{" "}
      <CopyButton text={text}>Copy the text</CopyButton>
    </div>
  );
}

function save(name: string, type: string, content: string): void {
  const url = URL.createObjectURL(new Blob([content], { type }));
  const link = document.createElement("a");
  link.href = url;
  link.download = name;
  link.click();
  // The browser may begin to read it only after this function has returned.
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

const copiedStyles =
  "fill stroke stroke-width stroke-dasharray opacity font-family font-size font-weight text-anchor paint-order".split(
    " ",
  );
const wordsWidth = 720;
const headHeight = 34;
const rowHeight = 40;
const laneWidth = 130;
const wordsMax = 110;

/** The diagram as a file of its own, with the steps in words at its left. */
function renderSvg(shown: ShownPath): string {
  const rows = rowsOf(shown);
  const container = document.createElement("div");
  container.className = "measured";
  document.body.append(container);
  try {
    const last = shown.path.steps.length;
    const { lanes } = shown.spaceTime;
    const tops = [...rows, undefined].map((_, row) => headHeight + rowHeight * row);
    const width = laneWidth * Math.max(1, lanes.length);
    const height = tops.at(-1)!;
    render(
      <Diagram board={storyboardOf(shown)} rows={rows} step={last} geometry={{ width, tops }} />,
      container,
    );
    const picture = container.querySelector("svg")!;
    const element = (name: string, attributes: { readonly [name: string]: string | number }): SVGElement => {
      const made = document.createElementNS("http://www.w3.org/2000/svg", name);
      for (const [attribute, value] of Object.entries(attributes))
        made.setAttribute(attribute, String(value));
      return made;
    };

    picture.prepend(
      element("rect", { class: "ground", x: -wordsWidth, y: 0, width: wordsWidth + width, height }),
    );
    for (const [index, lane] of lanes.entries()) {
      const name = element("text", { class: "words", x: laneWidth * (index + 0.5) + 10, y: 20 });
      name.textContent = visible(lane);
      picture.append(name);
    }
    for (const [index, row] of rows.entries()) {
      const text = captionOf(shown, row);
      const y = headHeight + rowHeight * (index + 0.5) + 4;
      const line = element("text", { class: "words", x: 12 - wordsWidth, y });
      line.textContent = visible(text.length > wordsMax ? `${text.slice(0, wordsMax)}…` : text);
      picture.append(line);
    }

    picture.setAttribute("viewBox", `${-wordsWidth} 0 ${wordsWidth + width} ${height}`);
    picture.setAttribute("width", String(wordsWidth + width));
    for (const each of picture.querySelectorAll<SVGElement>("*")) {
      const style = getComputedStyle(each);
      const own = copiedStyles.map((property) => `${property}:${style.getPropertyValue(property)}`);
      each.setAttribute("style", own.join(";"));
    }
    return new XMLSerializer().serializeToString(picture);
  } finally {
    render(null, container);
    container.remove();
  }
}

function captionOf(shown: ShownPath, row: DiagramRow): string {
  if ("step" in row) return `${row.step}. ${explainedAt(shown, row.step)}`;
  return "remark" in row ? row.remark : "";
}
