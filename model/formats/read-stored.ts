import { InputError } from "../errors.ts";
import { type Json, fieldsOf } from "../json.ts";
import type { MigrationContext } from "./migrations/edit.ts";
import { type StoredFormat, type StoredFormatName, storedFormats } from "./table.ts";

/** What is needed of a Zod schema. Zod itself takes longer to load than a small history takes to check. */
export interface StoredSchema<Value> {
  safeParse(content: unknown):
    | { readonly success: true; readonly data: Value }
    | {
        readonly success: false;
        readonly error: {
          readonly issues: readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];
        };
      };
}

interface Reading<Value> extends Partial<MigrationContext> {
  /** Names the file in errors. */
  readonly where: string;
  /** What to do about a file that is not valid. */
  readonly hint?: string;
  /** Today's form. Without it, the caller validates the result. */
  readonly schema?: StoredSchema<Value>;
}

/**
 * Brings the parsed JSON of a file of any release into today's form, and then validates it. Throws InputError
 * if a newer zabcheck wrote it, or if it is not valid.
 */
export function readStored<Value = unknown>(
  name: StoredFormatName,
  content: unknown,
  { where, hint = "it may be damaged", schema, ...given }: Reading<Value>,
): Value {
  const { version, migrations } = storedFormats[name];
  const context: MigrationContext = {
    note: () => undefined,
    withIncidents: (verdicts) => verdicts,
    ...given,
  };
  let current = content as Json;
  const found = version === undefined ? 0 : versionOf(current, version, name, where, hint);
  for (const { upTo = Infinity, migrate } of migrations)
    if (found <= upTo) current = migrate(current, context);
  if (version !== undefined && found < version.current)
    current = { ...fieldsOf(current), [version.field]: version.current };

  if (schema === undefined) return current as Value;
  const parsed = schema.safeParse(current);
  if (parsed.success) return parsed.data;
  const [issue] = parsed.error.issues;
  throw new InputError(`${where}: ${issue?.path.join(".") ?? ""}: ${issue?.message ?? ""}`, hint);
}

function versionOf(
  content: Json,
  { field, oldest, current }: NonNullable<StoredFormat["version"]>,
  name: StoredFormatName,
  where: string,
  hint: string,
): number {
  const { [field]: found, zabcheck } = fieldsOf(content);
  const isNumber = typeof found === "number" && Number.isInteger(found);
  if (isNumber && found >= oldest && found <= current) return found;
  if (isNumber && found > current) {
    const isRelease = typeof zabcheck === "string" && /^[\w.+-]{1,40}$/.test(zabcheck);
    throw new InputError(
      `${where}: a newer zabcheck${isRelease ? ` (${zabcheck})` : ""} wrote this ${name}: ` +
        `its format has version ${found}, and this zabcheck reads up to ${current}`,
      "upgrade zabcheck",
    );
  }
  const shown = JSON.stringify(found)?.slice(0, 40) ?? "none";
  throw new InputError(`${where}: version ${shown} of the format; expected version ${current}`, hint);
}
