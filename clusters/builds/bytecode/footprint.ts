import type { CodeChanges, MethodId } from "./changes.ts";
import { type JavaClass, type Method, referenceOf } from "./javap.ts";
import type { Classes } from "./normal-form.ts";

/** A method with its class. */
interface Owned {
  readonly owner: JavaClass;
  readonly method: Method;
}

/** The methods that differ between two builds, among those in the footprint of these rules in either. */
export function changesUnder(
  rules: string,
  older: readonly JavaClass[],
  newer: readonly JavaClass[],
  { changed, removed }: CodeChanges,
): readonly MethodId[] {
  // A method can leave the footprint by the very change that matters, such as a deleted assignment.
  const footprint = new Set([older, newer].flatMap((build) => footprintOf(rules, build)).map(keyOf));
  return [...changed, ...removed].filter((method) => footprint.has(keyOf(method)));
}

function keyOf({ className, name, descriptor }: MethodId): string {
  return `${className}.${name}:${descriptor}`;
}

/**
 * The methods of a build in which Byteman rules could undo a change, or on which they rely:
 *
 * - those into which they are injected, with their helpers in the same source file;
 * - those that they call, or at whose calls they are injected;
 * - those that assign a field which the rules assign too.
 */
export function footprintOf(rules: string, build: readonly JavaClass[]): readonly MethodId[] {
  const classes: Classes = new Map(build.map((each) => [each.name, each]));
  const found = rules
    .replaceAll(/^\s*#.*/gm, "")
    .split(/^RULE .*/m)
    .flatMap((rule) => footprintOfRule(rule, classes));
  return [...new Map(found.map((each) => [each.method, each.owner]))].map(
    ([{ name, descriptor }, owner]) => ({
      className: owner.name,
      name,
      descriptor,
    }),
  );
}

function footprintOfRule(rule: string, classes: Classes): readonly Owned[] {
  const [, className = "", methodName, body = ""] = /CLASS (\S+)\s+METHOD ([\w<>]+).*([^]*)/.exec(rule) ?? [];
  const owner = classes.get(className.replaceAll(".", "/"));
  if (owner === undefined) return [];
  // Overloads count too, because most rules name no parameters.
  const targets = methodsOf(owner).filter(({ method }) => method.name === methodName);
  const types = typesInScope(body, targets, classes);
  const called = namesIn(body, /\.(\w+)\(|INVOKE (?:\S+\.)?(\w+)/g);
  const assigned = namesIn(body, /\.(\w+) = /g);
  return [
    ...withHelpers(targets, classes),
    ...types.flatMap(methodsOf).filter(({ method }) => called.has(method.name)),
    ...types.flatMap((type) => writersOf(assigned, type, classes)),
  ];
}

function methodsOf(owner: JavaClass): readonly Owned[] {
  return owner.methods.map((method) => ({ owner, method }));
}

function namesIn(text: string, pattern: RegExp): ReadonlySet<string> {
  return new Set([...text.matchAll(pattern)].map(([, one, other]) => (one ?? other)!));
}

/**
 * The classes whose members a rule can mean. A rule does not declare the types of its expressions, so its
 * names are looked up in the classes that it names or that its methods use, and then in their results.
 */
function typesInScope(body: string, targets: readonly Owned[], classes: Classes): readonly JavaClass[] {
  const members = namesIn(body, /\.(\w+)/g);
  const names = new Set([
    ...[...namesIn(body, /((?:[a-z]\w*\.)+[A-Z][\w$]*)/g)].map((name) => name.replaceAll(".", "/")),
    ...targets.flatMap(({ owner, method }) => [
      owner.name,
      ...namesIn(method.descriptor, /L([^;]+);/g),
      ...method.instructions.flatMap((each) => referenceOf(each)?.owner ?? []),
    ]),
  ]);
  // The loop also visits the names that it adds.
  for (const name of names) {
    const type = classes.get(name);
    if (type === undefined) continue;
    names.add(type.parent);
    for (const member of [...type.fields, ...type.methods])
      if (members.has(member.name)) names.add(/(?:^|\))L([^;]+);$/.exec(member.descriptor)?.[1] ?? "");
  }
  return [...names].flatMap((name) => classes.get(name) ?? []);
}

/** These methods, and all that they reach without leaving their source file. */
function withHelpers(targets: readonly Owned[], classes: Classes): readonly Owned[] {
  const reached = new Map(targets.map(({ owner, method }) => [method, owner]));
  for (const [method, owner] of reached) {
    // A lambda is named after the method that contains it.
    const lambdas = owner.methods.filter(({ name }) => name.startsWith(`lambda$${method.name}$`));
    for (const lambda of lambdas) reached.set(lambda, owner);
    const references = method.instructions.flatMap((each) => referenceOf(each) ?? []);
    for (const { owner: type = owner.name, name, descriptor } of references) {
      const other = classes.get(type);
      if (other === undefined || fileOf(type) !== fileOf(owner.name)) continue;
      // The methods of an anonymous class are called from elsewhere, through its interface.
      const isAnonymous = /\$\d/.test(type);
      for (const helper of other.methods)
        if (isAnonymous || (helper.name === name && helper.descriptor === descriptor))
          reached.set(helper, other);
    }
  }
  return [...reached].map(([method, owner]) => ({ owner, method }));
}

/** The methods in the source file of `type` that assign one of these fields of it. */
function writersOf(fields: ReadonlySet<string>, type: JavaClass, classes: Classes): readonly Owned[] {
  if (!type.fields.some(({ name }) => fields.has(name))) return [];
  return [...classes.values()]
    .filter(({ name }) => fileOf(name) === fileOf(type.name))
    .flatMap(methodsOf)
    .filter(({ owner, method }) =>
      method.instructions.some((instruction) => {
        const field = instruction.opcode.startsWith("put") ? referenceOf(instruction) : undefined;
        return field !== undefined && fields.has(field.name) && (field.owner ?? owner.name) === type.name;
      }),
    );
}

/** The top-level class, which stands for the source file. */
function fileOf(className: string): string {
  return className.split("$")[0]!;
}
