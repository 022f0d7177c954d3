import * as fc from "fast-check";
import * as library from "../../../../model/index.ts";
import { basics, ghosts, helpers, marks, themes, variables, type Theme } from "./source-fragments.ts";

/** A random model as a user would write it, and the options to explore it with. */
export interface SourceModel {
  /** The body of a function that returns the model. */
  readonly source: string;
  readonly options: { readonly symmetry: boolean; readonly view: boolean; readonly deadlock: boolean };
  /** True if it contains nothing that an engine may refuse. */
  readonly isClean: boolean;
  /** True if a view hides something that a property reads. */
  readonly hidesEvidence: boolean;
}

type Text = fc.Arbitrary<string>;

interface ActionPlan {
  readonly lists: string;
  readonly guard: string;
  readonly statements: readonly string[];
  readonly ending: string;
}

interface Plan {
  readonly serverCount: number;
  /** How often a clock ticks before most code runs; 0 if there is no clock. */
  readonly ticks: number;
  readonly actions: readonly ActionPlan[];
  readonly invariants: readonly string[];
  readonly stepProperties: readonly string[];
  readonly witnesses: readonly string[];
  readonly constraint: string;
  readonly options: SourceModel["options"];
}

const sometimes = <T>(value: fc.Arbitrary<T>, otherwise: T, oneIn: number): fc.Arbitrary<T> =>
  fc.oneof({ withCrossShrink: true }, { arbitrary: fc.constant(otherwise), weight: oneIn - 1 }, value);

const coin = (oneIn: number): fc.Arbitrary<boolean> => sometimes(fc.constant(true), false, oneIn);

/** One of the texts, with its holes filled. A hole that occurs twice is filled with the same text. */
function filled(texts: Text, holes: Readonly<Record<string, Text>>): Text {
  return fc
    .tuple(texts, fc.record(holes))
    .map(([text, given]) => text.replaceAll(/\$([A-Z]+)/g, (hole, name: string) => given[name] ?? hole));
}

/** Draws mostly from one theme, and now and then from any other. */
function pieces(
  theme: Theme,
  kind: "statements" | "readings",
  isOdd: boolean,
  states: readonly string[],
): Text {
  const odd = isOdd ? (theme[kind === "statements" ? "oddStatements" : "oddReadings"] ?? []) : [];
  const pools = [
    { texts: basics[kind], weight: 5 },
    { texts: theme[kind], weight: 8 },
    { texts: themes.flatMap((each) => each[kind]), weight: 1 },
    { texts: odd.map((text) => `${text} ${marks.odd}`), weight: 6 },
  ].filter(({ texts }) => texts.length > 0);
  const choices = pools.map(({ texts, weight }) => ({ arbitrary: fc.constantFrom(...texts), weight }));
  return withTables(
    filled(fc.oneof({ withCrossShrink: true }, ...choices), { STATE: fc.constantFrom(...states) }),
  );
}

function withTables(texts: Text): Text {
  return fc
    .tuple(texts, fc.constantFrom(["a", "b"] as const, ["b", "a"] as const))
    .map(([text, [one, other]]) => text.replaceAll(/\$A\b/g, one).replaceAll(/\$B\b/g, other));
}

/** Each of these gives lists of two servers. `$TEST` is a condition on `now` and `s`. */
const parameterLists = [
  "S.members.map((s) => [s, s])",
  "pairs(S)",
  "(now) => pairs(S).filter(([s]) => $TEST)",
  "function* (now) { for (const s of S.members) if ($TEST) yield [s, s]; }",
  "S.members.map((s) => (now) => ($TEST ? [[s, s]] : []))",
];

/**
 * `$ALL` is every variable but the ghosts and the clock, so nearly any wrong state can change a verdict that
 * hashes it.
 */
const evaluations = [
  "$ONE !== $LIMIT",
  "$ONE + $OTHER <= $LIMIT",
  "$ONE === 0 ? vacuous : $OTHER < $LIMIT",
  "hash($ALL) % $MODULUS !== 1",
  "hash([$ALL, $ONE]) % $MODULUS !== 1",
];

/** Random actions often wait for each other. This one gets them started. */
const starter: ActionPlan = {
  lists: "each(S)",
  guard: "now.a[s] === 0",
  statements: ["next.a[s] = 1;"],
  ending: "",
};

function plans(theme: Theme, isOdd: boolean): fc.Arbitrary<Plan> {
  const ofNow = pieces(theme, "readings", isOdd, ["now"]);
  const ofBoth = pieces(theme, "readings", isOdd, ["now", "next"]);
  const hasGhosts = theme.statements.some((text) => mentions(text, "ghost"));
  const observed = (readings: Text): Text =>
    hasGhosts ? fc.oneof(readings, fc.constantFrom("now.ghost", "now.trail[s]")) : readings;
  const evaluation = (readings: Text): Text =>
    filled(fc.constantFrom(...evaluations), {
      ONE: observed(readings),
      OTHER: observed(readings),
      LIMIT: fc.constantFrom("2", "1", "3", "4"),
      MODULUS: fc.integer({ min: 10, max: 200 }).map(String),
    });
  const test = filled(fc.constantFrom("$ONE < 2", "$ONE !== 1", "$ONE <= now.x"), { ONE: ofNow });
  const statement = filled(pieces(theme, "statements", isOdd, ["now", "next"]), {
    BIT: ofBoth.map((text) => `${text} % 2`),
  });
  const isAboutSymmetry = theme.readings.some((text) => text.includes(marks.asymmetric));
  const symmetry = isAboutSymmetry ? coin(4).map((heads) => !heads) : coin(3);
  const action = fc.record({
    lists: filled(fc.constantFrom(...parameterLists), { TEST: test }),
    guard: sometimes(test, "", 4),
    statements: fc.array(statement, { minLength: 1, maxLength: 3 }),
    ending: sometimes(withTables(fc.constantFrom(...(theme.endings ?? [""]))), "", 5),
  });
  return fc.record({
    serverCount: sometimes(fc.constant(3), 2, 5),
    ticks: sometimes(fc.integer({ min: 50, max: 300 }), 0, isAboutSymmetry ? 3 : 6),
    actions: fc.array(action, { minLength: 2, maxLength: 4 }),
    invariants: fc.array(evaluation(ofNow), { minLength: 1, maxLength: 2 }),
    stepProperties: sometimes(fc.array(evaluation(ofBoth), { maxLength: 2 }), [], 3),
    witnesses: fc.array(observed(ofNow), { maxLength: 2 }),
    constraint: sometimes(test, "", 5),
    options: fc.record({ symmetry, view: coin(2), deadlock: coin(5) }),
  });
}

function mentions(text: string, name: string): boolean {
  return new RegExp(`\\b${name}\\b`).test(text);
}

/**
 * With a clock, the first action may take one step at the start, without its odd statements. All other code
 * waits for the last tick. So it runs in none of the first states, and the clock multiplies only a few of
 * them.
 */
function actionText({ lists, guard, statements, ending }: ActionPlan, index: number, ticks: number): string {
  const wait = `if (now.clock < ${ticks}) return disabled;`;
  const late = (text: string): string =>
    ticks > 0 && index === 0 && text.includes(marks.odd) ? `if (now.clock === ${ticks}) { ${text} }` : text;
  const lines = [
    ticks === 0 ? "" : index === 0 ? `if (now.clock === 0) next.clock = 1; else ${wait}` : wait,
    guard === "" ? "" : `if (!(${guard})) return disabled;`,
    ...statements.map(late),
    ending,
  ];
  const body = lines.filter((line) => line !== "").join("\n    ");
  return `action("Act${index}", ${lists}, (now, next, s, t) => {\n    ${body}\n  })`;
}

function propertyText(kind: string, states: string, evaluation: string, index: number): string {
  const head = mentions(evaluation, "s") ? `each(S), (${states}, s)` : `(${states})`;
  return `${kind}("${kind}${index}", ${head} => ${evaluation})`;
}

function field(name: string, items: readonly string[]): string {
  return items.length === 0 ? "" : `${name}: [\n  ${items.join(",\n  ")},\n],\n`;
}

function render(plan: Plan): SourceModel {
  const { ticks, constraint } = plan;
  const tick = `action("Tick", [[]], (now, next) => { if (now.clock === ${ticks}) return disabled; next.clock = now.clock + 1; })`;
  const actions = [
    ...[...plan.actions, starter].map((each, i) => actionText(each, i, ticks)),
    ...(ticks > 0 ? [tick] : []),
  ];
  const properties = [
    field(
      "invariants",
      plan.invariants.map((text, i) => propertyText("invariant", "now", text, i)),
    ),
    field(
      "stepProperties",
      plan.stepProperties.map((text, i) => propertyText("stepProperty", "now, next", text, i)),
    ),
    field(
      "witnesses",
      plan.witnesses.map(
        (text, i) => `witness("witness${i}", (now) => S.members.some((s) => ${text} === 1))`,
      ),
    ),
  ].join("");
  const bounds = constraint === "" ? "" : `constraint: (now) => S.members.some((s) => ${constraint}),\n`;
  const code = field("actions", actions) + properties + bounds;

  // Helpers read these three.
  const names = Object.keys(variables).filter(
    (name) => ["x", "a", "b"].includes(name) || mentions(code, name),
  );
  const hidden = names.filter((name) => ghosts.includes(name));
  const all = names.filter((name) => !hidden.includes(name) && name !== "clock").map((name) => `now.${name}`);
  const fields =
    `initial: [{ ${names.map((name) => `${name}: ${variables[name]}`).join(", ")} }],\n` +
    (hidden.length > 0 ? `ghosts: ${JSON.stringify(hidden)},\n` : "") +
    code.replaceAll("$ALL", `[${all.join(", ")}]`);
  const checked = [...plan.invariants, ...plan.stepProperties].join();
  const options = { ...plan.options, view: plan.options.view && hidden.length > 0 };
  const source = [
    "const { action, invariant, stepProperty, witness } = vocabulary();",
    `const S = servers(${plan.serverCount}, { symmetric: ${options.symmetry} });`,
    ...Object.entries(helpers).flatMap(([name, text]) =>
      mentions(fields, name) ? [`const ${name} = ${text};`] : [],
    ),
    `return {\nname: "random", parameters: {}, identities: [S],\n${fields}};`,
  ].join("\n");
  return {
    source,
    options,
    isClean: !mayBeRefused(source, options.symmetry),
    hidesEvidence: options.view && hidden.some((name) => mentions(checked, name)),
  };
}

function mayBeRefused(source: string, symmetry: boolean): boolean {
  const has = (mark: keyof typeof marks): boolean => source.includes(marks[mark]);
  return has("odd") || (symmetry && has("asymmetric")) || (has("keyOrder") && (symmetry || has("reorders")));
}

/** Random models in ordinary JavaScript. They shrink to fewer and plainer statements. */
export const sourceModels: fc.Arbitrary<SourceModel> = fc
  .oneof(...themes.flatMap((theme) => [plans(theme, false), plans(theme, true)]))
  .map(render);

/**
 * Evaluates a model's source. Each call has its own constants and caches. The model sees the fields of
 * `globals` instead of the global variables with their names.
 */
export function evaluate(source: string, globals: object = {}): library.Model<unknown> {
  const { disabled, each, equal, nameOf, pairs, servers, setOf, table, update, vacuous, vocabulary } =
    library;
  const names = { disabled, each, equal, nameOf, pairs, servers, setOf, table, update, vacuous, vocabulary };
  const scope = { ...names, ...globals };
  // oxlint-disable-next-line typescript/no-implied-eval -- the text is generated above
  const build = new Function(...Object.keys(scope), `"use strict";\n${source}`);
  return (build as (...given: unknown[]) => library.Model<unknown>)(...Object.values(scope));
}
