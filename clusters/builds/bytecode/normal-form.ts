import { type Instruction, type JavaClass, type Method, referenceOf } from "./javap.ts";

/*
 * Rewrites a method so that two builds of the same source give the same instructions. It removes what javac's
 * version and target decide, and the log statements. Each pass below removes one such difference. The result
 * cannot be executed; it is only compared.
 */

/** The classes of a build, by name. */
export type Classes = ReadonlyMap<string, JavaClass>;

/** An instruction without its position. */
export interface NormalInstruction {
  readonly line: number;
  /** What it does: "invoke java/io/File.delete:()Z". */
  readonly action: string;
  /** Its variable, its jumps and its exception handlers. Any change nearby shifts these numbers. */
  readonly numbers: string;
}

interface Context {
  readonly classes: Classes;
  readonly owner: JavaClass;
  readonly method: Method;
}

type Code = readonly Instruction[];
type Pass = (code: Code, context: Context) => Code;

const passes: readonly Pass[] = [
  withOwners,
  inlineAccessors,
  withoutLogging,
  foldConcatenations,
  nameEnumCases,
  withoutUnusedResults,
  withoutCompilerChecks,
  withoutOuterObject,
];

/** A method's normal form. */
export function normalForm(method: Method, owner: JavaClass, classes: Classes): readonly NormalInstruction[] {
  const context = { classes, owner, method };
  const code = passes.reduce((before, pass) => pass(before, context), method.instructions);
  // A jump to an instruction that is gone leads to the next one.
  const distance = (from: number, to: number): number =>
    code.filter(({ offset }) => offset < to).length - from;
  // Variables are numbered by their first use.
  const variables = new Map<string, number>();
  const renamed = (slot: string): number =>
    variables.get(slot) ?? variables.set(slot, variables.size).size - 1;
  for (const slot of parameterSlots(method)) renamed(String(slot));

  return code.map((instruction, at): NormalInstruction => {
    const { offset, line, opcode, operand, cases } = instruction;
    const handlers = method.handlers.filter(({ from, to }) => from <= offset && offset < to);
    const caught = handlers.map(({ type }) => ` catch ${type}`).join("");
    const make = (action: string, ...numbers: readonly number[]): NormalInstruction => ({
      line,
      action: withoutCompilerNumbers(action) + caught,
      numbers: [...numbers, ...handlers.map(({ target }) => distance(at, target))].join(),
    });
    const variable = variableOf(instruction);
    if (variable !== undefined) return make(variable.access, renamed(variable.slot));
    if (isJump(instruction)) return make(opcode, distance(at, +operand));
    if (cases.length === 0) return make(actionOf(instruction, context));
    return make(`switch ${cases.map(([value]) => value).join()}`, ...cases.map(([, to]) => distance(at, to)));
  });
}

/** The compiler numbers lambdas and anonymous classes through a file. So a new one renames the later ones. */
export function withoutCompilerNumbers(text: string): string {
  return text.replaceAll(/lambda\$[\w$]+/g, "lambda").replaceAll(/\$\d+/g, "$");
}

function parameterSlots({ flags, descriptor }: Method): readonly number[] {
  const types = descriptor.slice(1, descriptor.indexOf(")")).match(/\[*(L[^;]+;|\w)/g) ?? [];
  let next = 0;
  return [...(flags.includes("ACC_STATIC") ? [] : ["this"]), ...types].map((type) => {
    const slot = next;
    next += type === "J" || type === "D" ? 2 : 1;
    return slot;
  });
}

/** Undefined for an instruction that uses no variable. */
function variableOf({ opcode, operand }: Instruction): { access: string; slot: string } | undefined {
  const [, access, ownSlot] = /^(\wload|\wstore|iinc)(?:_(\d)|_w)?$/.exec(opcode) ?? [];
  const [slot = "", increment = ""] = operand.split(", ");
  return access === undefined ? undefined : { access: access + increment, slot: ownSlot ?? slot };
}

function isJump({ opcode }: Instruction): boolean {
  return /^(if|goto)/.test(opcode);
}

function actionOf(instruction: Instruction, { classes, owner }: Context): string {
  const { opcode, operand } = instruction;
  if (opcode === "invokedynamic")
    return `${operand.replace(/#\d+/, "")} ${bootstrapOf(instruction, owner)
      .join(" ")
      .replaceAll(/REF_invoke\w+/g, "")}`;
  const reference = referenceOf(instruction);
  if (reference === undefined) return `${opcode.replace(/_w$/, "")} ${operand}`;
  const { owner: type = "", name, descriptor } = reference;
  // Since Java 18, a call such as `list.toString()` names the interface, and not Object.
  if (/^(toString|hashCode|equals|getClass|wait|notify|notifyAll)$/.test(name) && opcode !== "invokespecial")
    return `invoke ${name}:${descriptor}`;
  // Since Java 9, methods such as `ByteBuffer.flip` return their own class.
  if (opcode.startsWith("invoke"))
    return `invoke ${type}.${name}:${descriptor.replace(/\)Ljava\/nio\/\w*Buffer;/, ")")}`;
  const field = classes.get(type)?.fields.find((each) => each.name === name);
  return `${opcode} ${type}.${name}:${descriptor}${field?.flags.includes("ACC_VOLATILE") ? " volatile" : ""}`;
}

function bootstrapOf({ operand }: Instruction, { bootstrapArguments }: JavaClass): readonly string[] {
  return bootstrapArguments[Number(/#(\d+)/.exec(operand)?.[1])] ?? [];
}

/** Lets every reference name its class. */
function withOwners(code: Code, { owner }: Pick<Context, "owner">): Code {
  return code.map((instruction) => {
    const reference = referenceOf(instruction);
    if (reference === undefined || reference.owner !== undefined) return instruction;
    return { ...instruction, operand: instruction.operand.replace(" ", () => ` ${owner.name}.`) };
  });
}

/** "java/io/File.delete"; "" for an instruction that names no member. */
function memberOf(instruction: Instruction | undefined): string {
  const reference = instruction && referenceOf(instruction);
  return reference === undefined ? "" : `${reference.owner}.${reference.name}`;
}

/**
 * Before Java 11, a nested class reaches private members through methods that the compiler makes. Since Java
 * 15, such a method lists the constants of an enum.
 */
function inlineAccessors(code: Code, { classes }: Context): Code {
  const accessors = code.map((instruction) => {
    const reference = referenceOf(instruction);
    const owner = classes.get(reference?.owner ?? "");
    const method = owner?.methods.find(
      ({ name, descriptor }) => name === reference!.name && descriptor === reference!.descriptor,
    );
    const isAccessor =
      method?.flags.includes("ACC_SYNTHETIC") && /^(access\$|<init>|\$values)/.test(method.name);
    return isAccessor ? withOwners(method!.instructions, { owner: owner! }) : undefined;
  });
  return code.flatMap((instruction, at) => {
    // The accessor of a constructor takes one more argument, which is always null.
    const isDummy = instruction.opcode === "aconst_null" && memberOf(code[at + 1]).endsWith(".<init>");
    if (isDummy && accessors[at + 1] !== undefined) return [];
    const { offset, line } = instruction;
    const body = accessors[at]?.filter(({ opcode }) => !/^(\wload|\w?return)/.test(opcode));
    return body?.map((each) => ({ ...each, offset, line })) ?? instruction;
  });
}

const loggerField = /^Field .*:Lorg\/slf4j\/Logger;$/;
const loggerCall = /^org\/slf4j\/Logger\.|\/ZooTrace\.log/;
/** The calls that only fetch or format a value, as far as their names say. */
const harmlessCall = /^java\/lang\/|\.(get(?!And)\w*|is[A-Z]\w*|to\w*String|size)$/;

/** Of a log statement, only what may have an effect stays, such as `queue.poll()` among its arguments. */
function withoutLogging(code: Code): Code {
  const kept: Instruction[] = [];
  for (let at = 0; at < code.length; at++) {
    const end =
      loggerField.test(code[at]!.operand) && code[at]!.opcode === "getstatic" ? endOfLog(code, at) : -1;
    if (end === -1) {
      kept.push(code[at]!);
      continue;
    }
    const hasEffect = (each: Instruction): boolean =>
      /^(put|iinc)/.test(each.opcode) ||
      (/^invoke(?!dynamic)/.test(each.opcode) && !harmlessCall.test(memberOf(each)));
    kept.push(...code.slice(at, end).filter(hasEffect));
    const isGuard = memberOf(code[end]).endsWith("Enabled") && code[end + 1]?.opcode === "ifeq";
    at = isGuard ? end + 1 : end;
  }
  return kept;
}

/** The position of the call that takes the logger which `start` loads; -1 if something else takes it. */
function endOfLog(code: Code, start: number): number {
  for (let at = start + 1; at < code.length; at++) {
    if (loggerCall.test(memberOf(code[at]))) return at;
    if (code[at]!.operand.includes("Lorg/slf4j/Logger;")) break;
  }
  return -1;
}

/** Marks an operand in a concatenation's recipe, as javap prints it. */
const placeholder = String.raw`\u0001`;

/** For Java 8, `"a" + b` is a chain of calls on a StringBuilder. For later ones, it is one instruction. */
function foldConcatenations(code: Code, { owner }: Context): Code {
  const jumpTargets = new Set(code.filter(isJump).map(({ operand }) => +operand));
  const folded: Instruction[] = [];
  const recipes: string[] = [];
  // javap drops the spaces at the end of a constant, and escapes a string but not a `char`.
  const finish = (at: Instruction, recipe: string): void =>
    void folded.push({ ...at, opcode: "concat", operand: recipe.replaceAll(/[ \\]/g, "") });
  for (const [at, instruction] of code.entries()) {
    const call = memberOf(instruction).replace("java/lang/StringBuilder.", "");
    if (instruction.operand.includes(":makeConcatWithConstants:")) {
      finish(instruction, bootstrapOf(instruction, owner).join(""));
    } else if (instruction.operand === "class java/lang/StringBuilder" && startsChain(code, at)) {
      recipes.push("");
    } else if (recipes.length === 0 || !/^(<init>|append|toString)$/.test(call)) {
      folded.push(instruction);
    } else if (call === "toString") {
      finish(instruction, recipes.pop()!);
    } else if (call === "append") {
      // In `a + (b ? "c" : "d")`, the constant before the call is only one of its possible operands.
      const text = jumpTargets.has(instruction.offset) ? undefined : textOf(code[at - 1]!, instruction);
      if (text !== undefined) folded.pop();
      recipes.push(recipes.pop()! + (text ?? placeholder));
    }
  }
  for (const recipe of recipes) finish(code.at(-1)!, recipe);
  return folded;
}

/** False if the source itself keeps that new StringBuilder in a variable, or gives it an argument. */
function startsChain(code: Code, at: number): boolean {
  const [, , constructor, next] = code.slice(at, at + 4);
  return constructor?.operand.endsWith('"<init>":()V') === true && !/^(astore|put)/.test(next?.opcode ?? "");
}

/** The text that `append` adds, if the instruction before it loads a constant. */
function textOf(load: Instruction, append: Instruction): string | undefined {
  const number = integerOf(load);
  if (number !== undefined)
    return append.operand.includes("(C)") ? String.fromCodePoint(number) : `${number}`;
  const [, string, long] = /^String ?(.*)$|^long (.*)l$/.exec(load.operand) ?? [];
  return string ?? long;
}

function integerOf({ opcode, operand }: Instruction): number | undefined {
  const digits = /^(?:iconst_(\d) |[bs]ipush (.*)|ldc\w* int (.*))$/.exec(`${opcode} ${operand}`);
  return digits === null ? undefined : Number(digits[1] ?? digits[2] ?? digits[3]);
}

/**
 * A switch on an enum uses numbers that the compiler gives out in the order of the file's cases. Since Java
 * 21, it uses the ordinals if the enum is in the same file.
 */
function nameEnumCases(code: Code, { classes }: Context): Code {
  const isSwitchMap = (each: Instruction): boolean => memberOf(each).includes(".$SwitchMap$");
  return code.flatMap((instruction, at) => {
    const isLookup = instruction.opcode === "iaload" && memberOf(code[at - 1]).endsWith(".ordinal");
    if (isSwitchMap(instruction) || isLookup) return [];
    if (instruction.cases.length === 0) return instruction;
    const map = code[at - 1]?.opcode === "iaload" ? code.slice(0, at).findLast(isSwitchMap) : undefined;
    const names = map === undefined ? ordinalsOf(code[at - 1], classes) : numbersOf(map, classes);
    const [, defaultOffset] = instruction.cases.at(-1)!;
    // A table also lists the values between its cases.
    const cases = instruction.cases
      .filter(([value, offset]) => value === "default" || offset !== defaultOffset)
      .map(([value, offset]) => [names.get(+value) ?? value, offset] as const);
    return { ...instruction, cases: cases.toSorted(([a], [b]) => a.localeCompare(b)) };
  });
}

/** Its initializer has these instructions for each case: the map, the constant, `ordinal`, the number. */
function numbersOf(map: Instruction, classes: Classes): ReadonlyMap<number | undefined, string | undefined> {
  const { owner = "", name } = referenceOf(map)!;
  const code = classes.get(owner)?.methods[0]?.instructions ?? [];
  const starts = [...code.keys()].filter(
    (at) => referenceOf(code[at]!)?.name === name && at + 3 < code.length,
  );
  return new Map(starts.map((at) => [integerOf(code[at + 3]!), referenceOf(code[at + 1]!)?.name]));
}

function ordinalsOf(call: Instruction | undefined, classes: Classes): ReadonlyMap<number, string> {
  const [type = "", name] = memberOf(call).split(".");
  const fields = name === "ordinal" ? (classes.get(type)?.fields ?? []) : [];
  return new Map(fields.map((field, ordinal) => [ordinal, field.name]));
}

/** For `count++` on an Integer field, older compilers also store the new value in a variable of their own. */
function withoutUnusedResults(code: Code): Code {
  return code.filter((instruction, at) => {
    const stored = variableOf(instruction);
    if (stored?.access !== "astore" || code[at - 2]?.opcode !== "dup_x1") return true;
    const next = code
      .slice(at + 1)
      .map(variableOf)
      .find((later) => later?.slot === stored.slot);
    return next?.access === "aload";
  });
}

/** Compilers differ in their casts, in their checks for null, and in how they arrange the stack. */
function withoutCompilerChecks(code: Code): Code {
  const nullCheck = /^java\/(lang\/Object\.getClass|util\/Objects\.requireNonNull)$/;
  const isCheck = (at: number): boolean =>
    nullCheck.test(memberOf(code[at])) && code[at - 1]?.opcode === "dup" && code[at + 1]?.opcode === "pop";
  const isOnlyChecked = (at: number): boolean => isCheck(at + 2) && code[at + 4]?.opcode === "pop";
  return code.filter(
    (instruction, at) =>
      !isOnlyChecked(at) &&
      !/^(dup|pop|checkcast)/.test(instruction.opcode) &&
      memberOf(instruction) !== "java/lang/String.valueOf" &&
      !isCheck(at),
  );
}

/** Since Java 18, the constructor of an inner class stores its outer object only if the class uses it. */
function withoutOuterObject(code: Code): Code {
  const store = code.findIndex((each) => each.opcode === "putfield" && memberOf(each).includes(".this$"));
  // The store comes after two loads.
  return store < 2 ? code : code.toSpliced(store - 2, 3);
}

/** True if the method has a `try` with resources. */
export function closesResources({ instructions }: Method): boolean {
  return instructions.some(({ operand }) => operand.includes("Throwable.addSuppressed:"));
}

/** True if it closes them as compilers before Java 11 do: a handler notes the exception in a variable. */
export function closesLikeJava8(method: Method): boolean {
  const opcodes = (): string => method.instructions.map(({ opcode }) => opcode.replace(/_\d/, "")).join();
  return closesResources(method) && opcodes().includes("astore,aload,astore,aload,athrow");
}

/**
 * What is left of a normal form without anything that closing resources may consist of. It also hides a
 * change that only uses another variable or jumps elsewhere.
 */
export function withoutClosing(code: readonly NormalInstruction[]): readonly NormalInstruction[] {
  const closing = /^(aload|astore|aconst_null|ifnull|goto|athrow|invoke .*\.(close|addSuppressed):)/;
  return code
    .filter(({ action }) => !closing.test(action))
    .map(({ line, action }) => ({ line, action: action.replace(/ catch .*/, ""), numbers: "" }));
}
