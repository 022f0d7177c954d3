import type { ComponentChild } from "preact";
import { Data } from "./text.tsx";

/** Names with their values, one below the other. */
export function Pairs({ facts }: { readonly facts: { readonly [name: string]: unknown } }): ComponentChild {
  return (
    <dl class="pairs">
      {Object.entries(facts).map(([name, value]) => (
        <>
          <dt>{name}</dt>
          <dd>
            <Data text={typeof value === "string" ? value : JSON.stringify(value)} max={1000} />
          </dd>
        </>
      ))}
    </dl>
  );
}
