import type { ComponentChild } from "preact";
import type { NextStep } from "../../../checkers/models/index.ts";
import { Data } from "../common/text.tsx";
import { hrefOfPath, withSteps, type PathSettings } from "./address.ts";
import type { ChosenPath } from "./chosen-path.ts";
import "./next.css";

/** What is possible after the first `at` steps of a path. Each is a link to the path that takes it. */
export function NextSteps({
  chosen,
  at,
  next,
  settings = {},
  hasLinks = true,
}: {
  readonly chosen: ChosenPath;
  readonly at: number;
  readonly next: readonly NextStep[];
  /** Parameters of the address that stay. */
  readonly settings?: PathSettings;
  /** False for a model that the page cannot run. */
  readonly hasLinks?: boolean;
}): ComponentChild {
  const taken = chosen.steps[at];
  const hrefOf = (call: string): string =>
    call === taken
      ? hrefOfPath(chosen, { ...settings, step: at + 1 })
      : hrefOfPath(withSteps(chosen, [...chosen.steps.slice(0, at), call]), settings);
  if (next.length === 0) return <p>No action is enabled in this state.</p>;
  return (
    <ol>
      {next.map(({ call, words, fault, breaks }) => (
        <li key={call}>
          <a
            {...(hasLinks ? { href: hrefOf(call) } : {})}
            class={fault ? "fault" : ""}
            title={call}
            aria-current={call === taken ? "step" : undefined}
          >
            <Data text={(words ?? call).slice(0, 300)} />
            {call === taken ? <span class="note"> this path takes it</span> : null}
            {breaks.length === 0 ? null : <strong class="breaks"> violates {breaks.join(", ")}</strong>}
          </a>
        </li>
      ))}
    </ol>
  );
}
