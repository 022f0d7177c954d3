import type { ComponentChild } from "preact";
import { messageOf } from "../../../model/errors.ts";

/** Something that cannot be shown, with the reason and what can be done. */
export function Problem({
  title,
  error,
  children,
}: {
  readonly title: string;
  readonly error?: unknown;
  readonly children?: ComponentChild;
}): ComponentChild {
  return (
    <section class="problem" role="alert">
      <p class="says">{title}</p>
      {error === undefined ? null : <p>{messageOf(error)}</p>}
      {children}
    </section>
  );
}
