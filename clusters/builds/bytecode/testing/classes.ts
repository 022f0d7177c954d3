import { type JavaClass, parseJavap } from "../javap.ts";

/** A class whose methods have these instructions, as javap prints them. Each is on a line of its own. */
export function classOf(name: string, methods: Readonly<Record<string, readonly string[]>>): JavaClass {
  const members = Object.entries(methods).flatMap(([method, code]) => [
    `  void ${method === "<init>" ? name.replaceAll("/", ".") : method}();`,
    "    descriptor: ()V",
    ...code.map((instruction, at) => `       ${at}: ${instruction}`),
    ...code.map((_, at) => `        line ${at + 1}: ${at}`),
  ]);
  return parseJavap(["Classfile x", `  this_class: #1 // ${name}`, "{", ...members, "}"].join("\n"))[0]!;
}
