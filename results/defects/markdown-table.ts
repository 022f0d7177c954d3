/** A table as our formatter writes it. The first row has the titles. */
export function markdownTable(rows: readonly (readonly string[])[]): readonly string[] {
  const [titles = []] = rows;
  const wide = titles.map((_, column) => Math.max(3, ...rows.map((row) => row[column]!.length)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(wide[column]!)).join(" | ")} |`;
  return [line(titles), line(wide.map((width) => "-".repeat(width))), ...rows.slice(1).map(line)];
}
