import { type Json, lockFunction } from "../../../../model/index.ts";

/**
 * What a function does, whatever its type:
 *
 *     read      has no argument, and answers a value
 *     take      the same, and changes the object
 *     update    has an argument, and answers only whether it succeeded
 *     compare   has an argument, and answers true or false about the object
 */
export type Role = "read" | "take" | "update" | "compare";

const functionsByRole: { readonly [role in Role]: readonly string[] } = {
  read: ["read", "get", "members"],
  take: ["dequeue", "pop", "delete-min", "drain", "generate"],
  update: ["write", "add", "remove", "enqueue", "push", "insert", "append", "put", "join", "enter", "leave"],
  compare: ["cas", "contains"],
};

const roles = new Map(
  Object.entries(functionsByRole).flatMap(([role, names]) => names.map((name) => [name, role as Role])),
);

export function roleOf(f: string): Role | undefined {
  return roles.get(f) ?? (lockFunction(f) && "update");
}

export function takesNoArgument(f: string): boolean {
  return roleOf(f) === "read" || roleOf(f) === "take";
}

export function isPair(value: Json | undefined): value is readonly [Json, Json] {
  return Array.isArray(value) && value.length === 2;
}
