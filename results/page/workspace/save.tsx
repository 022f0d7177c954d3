import type { ComponentChild } from "preact";
import { render } from "preact";
import { type DescribedPath, pathLines, type Trace } from "../../../checkers/models/index.ts";
import { cut } from "../../text/event-text.ts";
import { CopyButton } from "../common/command.tsx";
import { download } from "../common/download.ts";
import { visible } from "../common/text.tsx";
import { Diagram, type Geometry } from "./diagram.tsx";
import { explainedAt, rowsOf, type DiagramRow } from "./path.ts";
import { storyboardOf } from "./path-storyboard.ts";

/**
 * Buttons that save a path as a picture, a text or a trace. `name` is the prefix of the file names.
 */
export function Save({
  shown,
  name,
  trace,
}: {
  readonly shown: DescribedPath;
  readonly name: string;
  readonly trace?: Trace;
}): ComponentChild {
  const text = (): string =>
    pathLines(shown.path, shown.words, { changes: true, hidden: [], watch: () => [] }).join("\n");
  const save = (file: string, type: string, content: string): void => download(file, type, [content]);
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
      <CopyButton text={text}>Copy the text</CopyButton>
    </div>
  );
}

// Sizes in pixels.
const wordsWidth = 720;
const wordsMargin = 12;
const headHeight = 34;
const rowHeight = 40;
const laneWidth = 130;
/** The characters of a step that fit into `wordsWidth`. */
const wordsMax = 110;

/** The diagram as a file of its own. It is rendered into the page for a moment, to learn its styles. */
function renderSvg(shownPath: DescribedPath): string {
  const rows = rowsOf(shownPath);
  const tops = Array.from({ length: rows.length + 1 }, (_, row) => headHeight + rowHeight * row);
  const geometry = { width: laneWidth * Math.max(1, shownPath.spaceTime.lanes.length), tops };
  const container = document.createElement("div");
  container.className = "measured";
  document.body.append(container);
  try {
    const last = shownPath.path.steps.length;
    render(
      <Diagram board={storyboardOf(shownPath)} rows={rows} step={last} geometry={geometry} />,
      container,
    );
    const picture = container.querySelector("svg")!;
    addCaptions(picture, shownPath, geometry);
    inlineStyles(picture);
    return new XMLSerializer().serializeToString(picture);
  } finally {
    render(null, container);
    container.remove();
  }
}

/** Names the lanes, and widens the picture to the left, for the steps in words. */
function addCaptions(picture: SVGElement, shownPath: DescribedPath, { width, tops }: Geometry): void {
  const whole = { x: -wordsWidth, y: 0, width: wordsWidth + width, height: tops.at(-1)! };
  picture.setAttribute("viewBox", `${whole.x} ${whole.y} ${whole.width} ${whole.height}`);
  picture.setAttribute("width", String(whole.width));
  picture.prepend(svgElement("rect", { class: "ground", ...whole }));

  const addText = (text: string, x: number, y: number): void => {
    const element = svgElement("text", {
      class: "words",
      x: x + wordsMargin,
      y,
      "dominant-baseline": "middle",
    });
    element.textContent = visible(cut(text, wordsMax));
    picture.append(element);
  };
  for (const [index, lane] of shownPath.spaceTime.lanes.entries())
    addText(lane, laneWidth * (index + 0.5), headHeight / 2);
  for (const [index, row] of rowsOf(shownPath).entries())
    addText(captionOf(shownPath, row), whole.x, tops[index]! + rowHeight / 2);
}

function svgElement(name: string, attributes: { readonly [name: string]: string | number }): SVGElement {
  const element = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [attribute, value] of Object.entries(attributes)) element.setAttribute(attribute, String(value));
  return element;
}

const copiedStyles = [
  "fill",
  "stroke",
  "stroke-width",
  "stroke-dasharray",
  "opacity",
  "font-family",
  "font-size",
  "font-weight",
  "text-anchor",
  "paint-order",
];

/** A saved file does not have the page's style sheet. */
function inlineStyles(picture: SVGElement): void {
  for (const element of picture.querySelectorAll<SVGElement>("*")) {
    const style = getComputedStyle(element);
    const declarations = copiedStyles.map((property) => `${property}:${style.getPropertyValue(property)}`);
    element.setAttribute("style", declarations.join(";"));
  }
}

function captionOf(shownPath: DescribedPath, row: DiagramRow): string {
  if ("step" in row) return `${row.step}. ${explainedAt(shownPath, row.step)}`;
  return row.remark;
}
