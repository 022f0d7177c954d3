/*
 * The variables that a shell has after it has read some scripts. It follows assignments, quoting and the usual
 * expansions. What only a run could show becomes a mark in the value, so that it matters only where it is used.
 */

/** Stands for a variable that the scripts do not set. */
export const inherited = "\uE000";
/** Stands for the output of a command or for another expansion. It also ends a word that a condition may omit. */
export const uncertain = "\uE001";

export interface ShellState {
  readonly variables: Map<string, string>;
  readonly exported: Set<string>;
}

/** A longer value comes from a script that doubles a variable again and again. */
const valueLengthMax = 100_000;

const substitution = String.raw`\$\((?:[^()]|\([^()]*\))*\)|\x60[^\x60]*\x60|\$\{(?:[^{}]|\{[^{}]*\})*\}`;
const doubleQuoted = String.raw`"(?:\\[^]|${substitution}|\$(?![({])|[^"\\$\x60])*"`;
const word = String.raw`(?:'[^']*'|${doubleQuoted}|\\[^]|${substitution}|\$(?![({])|[^ \t\n;&|()'"\\$\x60])+`;
const token = new RegExp(
  String.raw`(?:[ \t]|\\\n)+|#[^\n]*|(?<operator>&&|\|\||[\n;&|()])|(?<word>${word})`,
  "gy",
);
const piece = new RegExp(String.raw`'[^']*'|${doubleQuoted}|\\[^]|${substitution}|\$\w+`, "g");
const pieceInQuotes = new RegExp(String.raw`\\["\\$\x60\n]|${substitution}|\$\w+`, "g");
const assignment = /^([A-Za-z_]\w*)(\+?)=([^]*)$/;

interface Command {
  readonly words: readonly string[];
  readonly isConditional: boolean;
}

const openers = ["if", "case", "for", "while", "until", "{", "("];
const closers = ["fi", "esac", "done", "}"];

/** The simple commands in these tokens. */
function* commandsIn(tokens: readonly RegExpExecArray[]): Generator<Command> {
  const open: string[] = [];
  let words: string[] = [];
  let isChained = false;
  for (const { groups } of tokens) {
    const text = groups!["operator"] ?? groups!["word"];
    if (text === undefined) continue;
    if (groups!["operator"] !== undefined && words.length > 0) {
      yield { words, isConditional: isChained || open.length > 0 };
      words = [];
      isChained = text === "&&" || text === "||";
    }
    const isFirst = words.length === 0;
    if (isFirst && openers.includes(text)) open.push(text);
    // A pattern of `case` ends with a parenthesis that closes nothing.
    else if (isFirst && (closers.includes(text) || (text === ")" && open.at(-1) === "("))) open.pop();
    else if (groups!["word"] !== undefined && !(isFirst && ["then", "else", "elif", "do"].includes(text)))
      words.push(text);
  }
}

/** Changes the state as `. script` would. Returns false if it may set further variables. */
export function runScript(script: string, state: ShellState): boolean {
  const tokens = [...`${script}\n`.matchAll(token)];
  // The tokens end early at a quotation mark that is never closed, or at syntax that we do not know.
  let isWhole = tokens.reduce((sum, [text]) => sum + text.length, 0) > script.length;
  for (const { words, isConditional } of commandsIn(tokens)) {
    const [name = "", ...operands] = words;
    if ([".", ":", "source", "eval", "read"].includes(name) && operands.length > 0) isWhole = false;
    if (name === "unset") for (const each of operands) assign(state, each, "", isConditional);

    const declares = ["export", "declare", "typeset", "readonly"].includes(name);
    // Assignments before a command apply only to that command.
    if (!declares && !words.every((each) => assignment.test(each))) continue;
    for (const each of declares ? operands : words) {
      const [, variable = each, appends, text] = assignment.exec(each) ?? [];
      if (name === "export" || operands.includes("-x")) state.exported.add(variable);
      if (text === undefined) continue;
      const before = appends ? (state.variables.get(variable) ?? "") : "";
      assign(state, variable, before + expand(text, state), isConditional);
    }
  }
  return isWhole;
}

function assign({ variables }: ShellState, name: string, value: string, isConditional: boolean): void {
  const result = isConditional ? eitherOf(variables.get(name) ?? "", value) : value;
  variables.set(name, result.length > valueLengthMax ? uncertain : result);
}

/** The words of both values. Those that only one has are marked. */
function eitherOf(one: string, other: string): string {
  const [ones, others] = [new Set(wordsIn(one)), new Set(wordsIn(other))];
  const isSure = (each: string): boolean => each === inherited || (ones.has(each) && others.has(each));
  return [...ones.union(others)].map((each) => (isSure(each) ? each : each + uncertain)).join(" ");
}

/** A carriage return is no separator for a shell. */
export function wordsIn(value: string): readonly string[] {
  return value.split(/[ \t\n]+/).filter((each) => each !== "");
}

function expand(text: string, state: ShellState, pieces: RegExp = piece): string {
  return text.replaceAll(pieces, (found) => {
    if (found.startsWith("'")) return found.slice(1, -1);
    if (found.startsWith('"')) return expand(found.slice(1, -1), state, pieceInQuotes);
    if (found.startsWith("\\")) return found === "\\\n" ? "" : found.slice(1);
    const [, name, operator, operand = ""] = /^\$\{?(\w+)(?:(:?[-+])([^]*)\}|\}?)$/.exec(found) ?? [];
    if (name === undefined) return uncertain;
    const value = state.variables.get(name);
    if (operator === undefined) return value ?? inherited;
    const isSet = value !== undefined && (value !== "" || !operator.startsWith(":"));
    if (operator.endsWith("+")) return isSet ? expand(operand, state) : "";
    return isSet ? value : expand(operand, state);
  });
}
