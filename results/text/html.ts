/**
 * HTML that is safe to put into a page. Only `markup` and `trusted` create it, so that no text is left
 * unescaped.
 */
export class Html {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

export type Part = Html | string | number | undefined | readonly Part[];

/** A template that escapes its values, except for Html. Lists are joined, and undefined becomes nothing. */
export function markup(strings: TemplateStringsArray, ...values: readonly Part[]): Html {
  let text = strings[0] ?? "";
  values.forEach((value, i) => (text += render(value) + (strings[i + 1] ?? "")));
  return new Html(text);
}

/**
 * For text that zabcheck itself has made: style sheets, scripts and charts. Never for anything from a history
 * or a server.
 */
export function trusted(text: string): Html {
  return new Html(text);
}

/** JSON for a script element. It contains no `<` that could end the element. */
export function embedded(data: unknown): Html {
  return new Html(
    JSON.stringify(data)
      .replaceAll("<", "\\u003c")
      .replaceAll("\u2028", "\\u2028")
      .replaceAll("\u2029", "\\u2029"),
  );
}

function escapeHtml(text: string): string {
  return text.replaceAll(/[&<>"'`]/g, (character) => `&#${character.charCodeAt(0)};`);
}

function render(value: Part): string {
  if (value === undefined) return "";
  if (value instanceof Html) return value.text;
  if (typeof value === "object") return value.map(render).join("");
  return escapeHtml(String(value));
}
