import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Json, fieldsOf } from "../../../model/index.ts";

/** The commands, options, JSON fields and exported names in the generated reference of a checkout. */
export function documentedNames(repository: string): ReadonlySet<string> {
  const read = (...path: readonly string[]): string => readFileSync(join(repository, ...path), "utf8");
  const schemas = readdirSync(join(repository, "results", "schemas")).filter((name) =>
    name.endsWith(".schema.json"),
  );
  return new Set([
    ...commandsIn(read("docs", "reference", "commands.md")),
    ...exportsIn(read("docs", "reference", "library.md")),
    ...schemas.flatMap((file) => {
      const schema = JSON.parse(read("results", "schemas", file)) as Json;
      return fieldsIn(schema, "", schema, []).map((path) => `field ${file.split(".")[0]} ${path.slice(1)}`);
    }),
  ]);
}

/** Each heading that matches, with the text up to the next one. */
function sectionsOf(page: string, heading: RegExp): readonly (readonly [title: string, text: string])[] {
  const [, ...parts] = page.split(heading);
  return parts.flatMap((title, at) => (at % 2 === 0 ? [[title, parts[at + 1]!] as const] : []));
}

function commandsIn(page: string): readonly string[] {
  return sectionsOf(page, /^#{2,3} (?:zabcheck )?(.+)$/m).flatMap(([command, help]) => [
    `command ${command}`,
    ...[...help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, flag]) => `option ${command} ${flag}`),
  ]);
}

function exportsIn(page: string): readonly string[] {
  return sectionsOf(page, /^## (.+)$/m).flatMap(([entryPoint, text]) =>
    sectionsOf(text, /^### (.+)$/m).map(([name]) => `export ${entryPoint} ${name}`),
  );
}

/** The paths of all fields, such as ".checks[].name". `followed` has the references above, which may recur. */
function fieldsIn(
  schema: Json | undefined,
  path: string,
  root: Json,
  followed: readonly string[],
): readonly string[] {
  if (schema === undefined) return [];
  const {
    $ref,
    properties,
    items,
    additionalProperties,
    anyOf = [],
    oneOf = [],
    allOf = [],
  } = fieldsOf(schema);
  if (typeof $ref === "string") {
    const target = fieldsOf(fieldsOf(root)["$defs"])[$ref.split("/").at(-1)!];
    return followed.includes($ref) ? [] : fieldsIn(target, path, root, [...followed, $ref]);
  }
  const below = (part: Json | undefined, at: string): readonly string[] => fieldsIn(part, at, root, followed);
  return [
    ...Object.entries(fieldsOf(properties)).flatMap(([name, field]) => [
      `${path}.${name}`,
      ...below(field, `${path}.${name}`),
    ]),
    ...below(items, `${path}[]`),
    ...below(additionalProperties, `${path}.*`),
    ...[anyOf, oneOf, allOf].flat().flatMap((part) => below(part, path)),
  ];
}
