/** A class or an interface. Names are as in class files: "org/apache/zookeeper/server/DataTree". */
export interface JavaClass {
  readonly name: string;
  /** The class that it extends. */
  readonly parent: string;
  /** "DataTree.java"; "" if the compiler has left it out. */
  readonly sourceFile: string;
  readonly flags: readonly string[];
  readonly fields: readonly Member[];
  readonly methods: readonly Method[];
  /** The arguments of each bootstrap method. An `invokedynamic` names one by its position. */
  readonly bootstrapArguments: readonly (readonly string[])[];
}

interface Member {
  /** A constructor is "<init>", and a static initializer is "<clinit>". */
  readonly name: string;
  readonly descriptor: string;
  /** Such as "ACC_SYNCHRONIZED". */
  readonly flags: readonly string[];
}

export interface Method extends Member {
  /** Empty for an abstract method. */
  readonly instructions: readonly Instruction[];
  readonly handlers: readonly ExceptionHandler[];
}

export interface Instruction {
  readonly offset: number;
  /** In the source file; 0 if the compiler has left the lines out. */
  readonly line: number;
  readonly opcode: string;
  /** A constant is spelled out: "Method java/io/File.delete:()Z". Members of the same class have no owner. */
  readonly operand: string;
  /** For a switch: each value, or "default", with the offset of its code. */
  readonly cases: readonly (readonly [value: string, offset: number])[];
}

/** Catches what the instructions from the offset `from` to before `to` throw. */
interface ExceptionHandler {
  readonly from: number;
  readonly to: number;
  readonly target: number;
  readonly type: string;
}

/** Reads the output of `javap -p -v`. It skips what it does not know, such as the constant pools. */
export function parseJavap(text: string): readonly JavaClass[] {
  return text.split(/^Classfile /m).flatMap((part) => {
    const name = /^ {2}this_class: .*\/\/ (.*)$/m.exec(part)?.[1];
    return name === undefined ? [] : parseClass(name, part);
  });
}

function parseClass(name: string, text: string): JavaClass {
  const [head = "", body = "", tail = ""] = text.split(/^[{}]$/m);
  // Only the first line of a member is indented by two spaces.
  const members = body.split(/^ {2}(?=\S)/m).slice(1);
  const isMethod = (member: string): boolean => member.includes("\n    descriptor: (");
  const bootstrapMethods = /^BootstrapMethods:\n((?: .*\n)*)/m.exec(tail)?.[1] ?? "";
  return {
    name,
    parent: /^ {2}super_class: .*\/\/ (.*)$/m.exec(head)?.[1] ?? "",
    sourceFile: /^SourceFile: "(.*)"/m.exec(tail)?.[1] ?? "",
    flags: flagsIn(head),
    fields: members.filter((member) => !isMethod(member)).map((member) => parseMember(member, name)),
    methods: members.filter(isMethod).map((member) => parseMethod(member, name)),
    bootstrapArguments: bootstrapMethods
      .split(/^ +\d+: /m)
      .slice(1)
      .map((method) => [...method.matchAll(/^ {6}#\d+ ?(.*)$/gm)].map((match) => match[1]!)),
  };
}

function flagsIn(text: string): readonly string[] {
  return /^ +flags: .*/m.exec(text)?.[0].match(/ACC_\w+/g) ?? [];
}

function parseMember(text: string, className: string): Member {
  const written = /([\w.$]+|\{\})[(;]/.exec(text)?.[1] ?? "";
  const isConstructor = written.replaceAll(".", "/") === className;
  const name = written === "{}" ? "<clinit>" : written;
  return {
    name: isConstructor ? "<init>" : name,
    descriptor: /^ {4}descriptor: (.*)/m.exec(text)?.[1] ?? "",
    flags: flagsIn(text),
  };
}

/** "  11: invokevirtual #42  // Method ...", and for a switch the lines up to its closing brace. */
const instructionText = /^ +(\d+): (?:(\w+switch) +\{.*\n([^}]*)|([a-z]\w*) *(?:#[\d, ]+\/\/ )?(.*))/gm;

function parseMethod(text: string, className: string): Method {
  const lines = new Map([...text.matchAll(/^ +line (\d+): (\d+)$/gm)].map(([, n, at]) => [+at!, +n!]));
  let line = 0;
  const instructions = [...text.matchAll(instructionText)].map((match): Instruction => {
    const [, offset, switchOpcode, table = "", opcode, operand = ""] = match;
    line = lines.get(+offset!) ?? line;
    const cases = [...table.matchAll(/(\S+): (\d+)/g)].map(([, value, at]) => [value!, +at!] as const);
    return { offset: +offset!, line, opcode: switchOpcode ?? opcode!, operand, cases };
  });
  const handlers = [...text.matchAll(/^ +(\d+) +(\d+) +(\d+) +(any|Class .*)$/gm)].map(
    ([, from, to, target, type]) => ({ from: +from!, to: +to!, target: +target!, type: type! }),
  );
  return { ...parseMember(text, className), instructions, handlers };
}

/** The field or the method that an instruction uses. */
export interface Reference {
  /** Undefined for a member of the instruction's own class. */
  readonly owner: string | undefined;
  readonly name: string;
  readonly descriptor: string;
}

/** Undefined for an instruction that names no member. */
export function referenceOf({ operand }: Instruction): Reference | undefined {
  // javap puts quotes around "<init>", and around the types of arrays.
  const match = /^(?:Field|\w*Method) (?:(.*)\.)?"?([^":]+)"?:(.*)$/.exec(operand);
  return match === null ? undefined : { owner: match[1], name: match[2]!, descriptor: match[3]! };
}
