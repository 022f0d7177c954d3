import type { ComponentChild } from "preact";
import { type BehaviourComparison, describeBehaviour } from "../../nightly/behaviour.ts";
import { Data } from "../common/text.tsx";

/** What a build does differently from its baseline. */
export function Behaviour({ comparison }: { readonly comparison: BehaviourComparison }): ComponentChild {
  return (
    <section class="code-sentences" id="behaviour">
      <h2>
        The behaviour of <Data text={comparison.where} />
      </h2>
      {describeBehaviour(comparison).map((sentence) => (
        <p key={sentence}>
          <Data text={sentence} max={800} />
        </p>
      ))}
    </section>
  );
}
