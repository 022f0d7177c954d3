import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Command } from "commander";
import { models } from "../../../../model/registry.ts";
import { commandFor } from "../../../commands/explore/flags.ts";
import { makeProgram } from "../../../main.ts";
import { columnsMax } from "../../../io/terminal/summary.ts";

export const notice = (source: string): string =>
  `This page is generated from ${source}. After a change, run \`npx vitest run documents/reference -u\`.`;

/** docs/reference/commands.md: the help of every command, and the parameters of every model. */
export async function commandsPage(): Promise<string> {
  const program = await makeProgram();
  const sections = program.commands.flatMap((command) =>
    command.name() === "explore"
      ? [
          section(
            "explore",
            helpOf(
              commandFor(
                "zab",
                models.find(({ name }) => name === "zab")!,
              ),
            ),
          ),
        ]
      : [
          section(command.name(), helpOf(command)),
          ...command.commands.map((inner) => section(`${command.name()} ${inner.name()}`, helpOf(inner))),
        ],
  );
  const modelLines = models.map(({ name, summary }) => `- \`${name}\`: ${summary}`);
  return `${[
    "# Commands",
    notice("`--help` and `--help-all`"),
    fenced("text", helpOf(program)),
    ...sections,
    "## Models",
    "Each has its own parameters and variants, as `zab` has above. `zabcheck explore MODEL --help` lists them.",
    modelLines.join("\n"),
  ].join("\n\n")}\n`;
}

function section(name: string, help: string): string {
  return `## zabcheck ${name}\n\n${fenced("text", help)}`;
}

function fenced(language: string, text: string): string {
  return `\`\`\`${language}\n${text.trim().replaceAll(/ +$/gm, "")}\n\`\`\``;
}

function helpOf(command: Command): string {
  let help = "";
  command.configureOutput({
    writeOut: (text) => (help += text),
    getOutHelpWidth: () => columnsMax,
    getOutHasColors: () => false,
  });
  command.setOptionValue("helpAll", true).outputHelp();
  return help;
}

const comment = String.raw`/\*\*(?:(?!\*/)[^])*\*/`;
/** A line that is indented or closes a bracket, or the comment of a union's member with the line after it. */
const continuation = String.raw`\n[ })\]>].*|\n${comment}\n(?!export|declare|interface|type |import|/).*`;
const statementPattern = new RegExp(
  String.raw`^(?:${comment}\n)?export (?:declare|interface|type \w).*(?:${continuation})*`,
  "gm",
);

/** docs/reference/library.md: every public name, as the declarations in the folder `dist` have it. */
export function libraryPage(dist: string): string {
  const modules = [
    "harness",
    "model",
    "model/zab",
    "model/recipes",
    "checkers",
    "clusters",
    "results",
  ].flatMap((moduleName) => {
    const file = join(dist, moduleName, "public.d.ts");
    const lists = [...readFileSync(file, "utf8").matchAll(/^export (type )?\{(.*?)\}/gm)];
    const names = lists.flatMap(([, , list]) => namesIn(list!));
    const types = lists.flatMap(([, isType, list]) =>
      isType ? namesIn(list!) : (list!.match(/(?<=\btype )\w+/g) ?? []),
    );
    return [
      `## zabcheck/${moduleName}`,
      ...names.map((name) => {
        const declaration = declarationOf(name, file);
        if (declaration === undefined)
          throw new Error(`${name} of zabcheck/${moduleName} has no declaration`);
        return `### ${name}\n\n${fenced("ts", types.includes(name) ? asInterface(declaration) : declaration)}`;
      }),
    ];
  });
  const head = `${notice("the package's type declarations")} [zabcheck as a library](../library.md) is the introduction.`;
  return `${["# Library", head, ...modules].join("\n\n")}\n`;
}

/** Users can neither construct a class that is exported as a type, nor call its static methods. */
function asInterface(declaration: string): string {
  if (!/^class /m.test(declaration)) return declaration;
  const member = String.raw` {4}(?:(?:private )?constructor|static)\b.*\n(?: {4}[ })].*\n)*`;
  return declaration
    .replaceAll(new RegExp(`^(?: {4}${comment}\n)?${member}`, "gm"), "")
    .replace(/^class (.*)/m, (_, head: string) => `interface ${head.replace(" implements ", " extends ")}`);
}

function namesIn(list: string): readonly string[] {
  return list.match(/\w+(?=\s*(?:,|$))/g) ?? [];
}

/**
 * The statements that declare a name, with their comments. It follows re-exports, in the layout that tsc
 * writes.
 */
function declarationOf(name: string, file: string): string | undefined {
  const text = readFileSync(file, "utf8").replace(/^\/\/# .*/m, "");
  const resolved = (path: string): string => join(dirname(file), path.replace(/\.[jt]s$/, ".d.ts"));
  const statements = text.match(statementPattern) ?? [];
  const own = statements.filter((each) => new RegExp(`^export (?:declare )?\\w+ ${name}\\b`, "m").test(each));
  if (own.length > 0) return own.join("\n").replaceAll(/^export (?:declare )?|^ +#private;\n/gm, "");
  const [, namespace] = new RegExp(`^import \\* as ${name} from "(.*)"`, "m").exec(text) ?? [];
  if (namespace !== undefined) {
    const members = readFileSync(resolved(namespace), "utf8").matchAll(/^export declare \w+ (\w+)/gm);
    return [...members].map(([, member]) => declarationOf(member!, resolved(namespace))).join("\n");
  }
  for (const [, list, path] of text.matchAll(/^export (?:type )?(?:\*|\{(.*?)\}) from "(\..*)"/gm)) {
    const found =
      list === undefined || namesIn(list).includes(name) ? declarationOf(name, resolved(path!)) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}
