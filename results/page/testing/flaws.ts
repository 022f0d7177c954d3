/// <reference lib="dom" />
/// <reference lib="dom.iterable" />
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Page } from "playwright-core";

const require = createRequire(import.meta.url);

/** A laptop and a phone. */
const widths = [1440, 390];

/**
 * What a designer would refuse on the page as it is now, at two widths: labels that overlap, words broken in
 * the middle, sideways scrolling, raw backticks, error messages, and serious findings of axe-core. On the
 * laptop, the headline and each of the `evidence` selectors must be in view without scrolling.
 */
export async function flawsOf(page: Page, evidence: readonly string[]): Promise<readonly string[]> {
  const before = page.viewportSize()!;
  await page.evaluate(readFileSync(require.resolve("axe-core/axe.min.js"), "utf8"));
  const flaws: string[] = [];
  for (const width of widths) {
    await page.setViewportSize({ width, height: 900 });
    for (const selector of evidence) await page.locator(selector).first().waitFor();
    await page.locator(".loading").first().waitFor({ state: "detached" });
    // The charts notice a new size with the next frame, and are busy until they are drawn again.
    await page.evaluate("new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))");
    await page.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
    const found = [
      ...(await page.evaluate(textFlaws)),
      ...(await page.evaluate(pageFlaws, width === widths[0] ? ["h1", ...evidence] : [])),
      ...(await page.evaluate<readonly string[]>(axe)),
    ];
    flaws.push(...found.map((flaw) => `at ${width}: ${flaw}`));
  }
  await page.setViewportSize(before);
  return flaws;
}

const axe = `axe.run({ resultTypes: ["violations"] }).then(({ violations }) =>
  violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .map(({ id, nodes }) => "axe-core finds " + id + " in " + nodes[0].html.slice(0, 120)))`;

/** Runs in the browser. */
function pageFlaws(inView: readonly string[]): readonly string[] {
  const all = (selector: string): readonly HTMLElement[] => [
    ...document.querySelectorAll<HTMLElement>(selector),
  ];
  // On a phone, a wide table may scroll within its frame.
  const scrollers =
    inView.length === 0
      ? []
      : all("main *").filter((each) => /auto|scroll/.test(getComputedStyle(each).overflowX));
  return [
    ...[document.documentElement, ...scrollers]
      .filter(({ scrollWidth, clientWidth }) => scrollWidth > clientWidth + 1)
      .map(({ tagName, className }) => `sideways scrolling in ${className || tagName}`),
    ...all("[role=alert], .notice").map(({ innerText }) => `an error message: ${innerText}`),
    ...(document.body.innerText.match(/`[^`\n]+`/g) ?? []).map((text) => `raw backticks: ${text}`),
    ...inView
      .filter((selector) => all(selector)[0]!.getBoundingClientRect().top + scrollY > innerHeight - 40)
      .map((selector) => `${selector} is below the first screen`),
  ];
}

/** Runs in the browser. */
function textFlaws(): readonly string[] {
  const flaws: string[] = [];
  const labels: {
    text: string;
    node: Node;
    layer: Element | null;
    left: number;
    right: number;
    top: number;
    bottom: number;
  }[] = [];
  const walker = document.createTreeWalker(document.querySelector("main")!, NodeFilter.SHOW_TEXT);
  const range = document.createRange();
  for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
    const text = node.textContent ?? "";
    const parent = node.parentElement!;
    if (text.trim() === "" || !parent.checkVisibility() || parent.closest(".hidden-text, option") !== null)
      continue;
    // A longer word may not fit into any line.
    for (const { 0: word, index } of text.matchAll(/(?<![\p{L}\d])[\p{L}\d]{2,28}(?![\p{L}\d])/gu)) {
      range.setStart(node, index);
      range.setEnd(node, index + word.length);
      const lines = new Set([...range.getClientRects()].map(({ top }) => Math.round(top)));
      if (lines.size > 1) flaws.push(`a broken word: ${word}`);
    }
    const frames: DOMRect[] = [];
    // What scrolls below a sticky head is covered by it.
    let layer: Element | null = null;
    for (let each: Element | null = parent; each !== null; each = each.parentElement) {
      const { overflowX, position } = getComputedStyle(each);
      if (overflowX !== "visible") frames.push(each.getBoundingClientRect());
      if (position === "sticky") layer ??= each;
    }
    range.selectNodeContents(node);
    for (const box of range.getClientRects()) {
      const boxes = [box, ...frames];
      const left = Math.max(...boxes.map((each) => each.left));
      const top = Math.max(...boxes.map((each) => each.top));
      const right = Math.min(...boxes.map((each) => each.right));
      const bottom = Math.min(...boxes.map((each) => each.bottom));
      labels.push({ text, node, layer, left, right, top, bottom });
    }
  }
  for (const [at, one] of labels.entries()) {
    for (const other of labels.slice(at + 1)) {
      const wide = Math.min(one.right, other.right) - Math.max(one.left, other.left);
      const high = Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top);
      // The box of a line is a little higher than its letters.
      if (wide > 1 && high > 3 && one.layer === other.layer && one.node !== other.node)
        flaws.push(`labels overlap: ${one.text} and ${other.text}`);
    }
  }
  return flaws;
}
