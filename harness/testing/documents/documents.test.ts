import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { linearizable } from "../../../checkers/index.ts";
import { HistoryDecoder, register } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { commandFor } from "../../commands/explore/flags.ts";
import { reproductions } from "../../defects/reproductions.ts";
import { makeProgram } from "../../main.ts";
import { deadLinksOf, documentsIn, linksOf } from "./links.ts";
import { repository } from "./sessions.ts";

const inRepository = (path: string): string => join(repository, path);
const pages = documentsIn(inRepository("docs"));
const documents = [...["README.md", "examples/README.md"].map(inRepository), ...pages];
const read = (document: string): string => readFileSync(resolve(repository, document), "utf8");

test("every link leads to a file, and to a heading in it", () => {
  const ofFolders = ["model", "checkers", "clusters", "results", "harness"]
    .map(inRepository)
    .flatMap(documentsIn);
  expect([...documents, ...ofFolders].flatMap(deadLinksOf)).toEqual([]);
});

test("the index leads to every page", () => {
  const index = inRepository("docs/README.md");
  const listed = [index, ...linksOf(index).map(([path]) => path)];
  expect(pages.filter((page) => !listed.includes(page) && !page.includes("docs/findings/"))).toEqual([]);
});

/** The arguments of the commands that stand on lines of their own, or in cells of a table. */
function commandsIn(document: string): readonly (readonly string[])[] {
  const lines = read(document).matchAll(/^(?: {4}|\$ )(?:npx )?zabcheck (.*)|\| `zabcheck (.*?)` +\|/gm);
  return [...lines].map(([, line, cell]) => {
    const words = (line ?? cell!).match(/(?:'[^']*'|"[^"]*"|\S)+/g)!;
    const end = words.findIndex((word) => /^[#|>&]/.test(word));
    return words.slice(0, end < 0 ? undefined : end).map((word) => word.replace(/^(['"])(.*)\1$/, "$2"));
  });
}

/** Parses a command line as zabcheck does, and runs nothing. Throws InputError. */
async function parse([name = "", ...rest]: readonly string[]): Promise<void> {
  const [first = ""] = rest;
  if (name === "explore") {
    if (first === "" || first.startsWith("./")) return;
    commandFor(
      first,
      models.find((model) => model.name === first)!,
    ).parse(rest.slice(1), { from: "user" });
    return;
  }
  if (name === "reproduce" && /^\w/.test(first))
    expect(["all", ...reproductions.map((each) => each.name)]).toContain(first);
  const program = await makeProgram([name], false);
  for (const command of program.commands.flatMap((each) => [each, ...each.commands]))
    command.action(() => {});
  await program.parseAsync([name, ...rest], { from: "user" });
}

// Many of them need Docker, hours or the reader's own files. guides.slow.test.ts executes the others.
test("zabcheck accepts every command in the documents", async () => {
  const commands = documents.filter((document) => !document.includes("docs/reference/")).flatMap(commandsIn);
  expect(commands.length).toBeGreaterThan(50);
  for (const words of commands) await expect.soft(parse(words), words.join(" ")).resolves.toBeUndefined();
  await expect(parse(["run", "register", "--falts", "kill"])).rejects.toThrow("unknown option");
});

test("every find in the README can be reproduced by its name", () => {
  const names = [...read("README.md").matchAll(/\| `([\w-]+)` +\|$/gm)].map(([, name]) => name);
  expect(names.length).toBeGreaterThan(3);
  expect(reproductions.map(({ name }) => name)).toEqual(expect.arrayContaining(names));
});

test("of the two histories in their page, one holds and the other does not", () => {
  const verdicts = [...read("docs/histories.md").matchAll(/```\n(\{"format"[^]*?)```/g)].map(([, text]) => {
    const decoder = new HistoryDecoder({ file: "histories.md" });
    const events = [...decoder.write(new TextEncoder().encode(text)), ...decoder.end().events];
    return linearizable(events, register()).verdict;
  });
  expect(verdicts).toEqual(["holds", "violated"]);
});
