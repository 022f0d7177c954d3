import type { ComponentChild } from "preact";
import { Head } from "../common/entry.tsx";
import { Field } from "../common/field.tsx";
import { setParameters } from "../common/route.ts";
import { hrefOfPath, noPath } from "../stepping/address.ts";
import type { ModelOption, ChosenPath } from "../stepping/chosen-path.ts";

/** The models that can be explored by hand. */
export function ModelList({ offered }: { readonly offered: readonly ModelOption[] }): ComponentChild {
  return (
    <>
      <Head headline="Explore a model by hand">
        Choose a model, then take one step after the other and see what holds.
      </Head>
      <ul class="entries">
        {offered.map(({ name, summary }) => (
          <li key={name}>
            <a href={hrefOfPath({ model: name, parameters: {}, initial: 0, steps: [] })}>{name}</a>
            <p>{summary}</p>
          </li>
        ))}
      </ul>
    </>
  );
}

/** The model with its parameters and its seeded defect. Another choice begins a new path. */
export function Choice({
  offered,
  chosen,
}: {
  readonly offered: ModelOption;
  readonly chosen: ChosenPath;
}): ComponentChild {
  const { source, variants, parameters } = offered;
  const variant = variants.find((each) => each.name === chosen.variant);
  const restart = (change: { readonly [name: string]: string | undefined }): void =>
    setParameters({ ...change, ...noPath, initial: undefined }, { asNewPage: true });
  const defaults = Object.fromEntries(Object.keys(parameters).map((each) => [`p.${each}`, undefined]));
  return (
    <section class="model-choice">
      {source === undefined ? null : <p>The model follows: {source}</p>}
      {variants.length === 0 ? null : (
        <label>
          seeded defect{" "}
          <select
            value={chosen.variant ?? ""}
            onChange={({ currentTarget: { value } }) =>
              restart({ ...defaults, variant: value === "" ? undefined : value })
            }
          >
            <option value="">none</option>
            {variants.map((each) => (
              <option key={each.name} value={each.name}>
                {each.name}: {each.summary}
              </option>
            ))}
          </select>
        </label>
      )}
      {Object.entries(parameters).map(([parameter, declared]) => {
        const value = String(
          chosen.parameters[parameter] ?? variant?.parameters[parameter] ?? declared.default,
        );
        const change = (changed: string): void => restart({ [`p.${parameter}`]: changed });
        return (
          <label key={parameter} title={declared.summary}>
            {parameter} <ParameterInput declared={declared} value={value} change={change} />
          </label>
        );
      })}
    </section>
  );
}

function ParameterInput({
  declared,
  value,
  change,
}: {
  readonly declared: ModelOption["parameters"][string];
  readonly value: string;
  readonly change: (value: string) => void;
}): ComponentChild {
  switch (declared.kind) {
    case "flag":
      return (
        <input
          type="checkbox"
          checked={value === "true"}
          onChange={(event) => change(String(event.currentTarget.checked))}
        />
      );
    case "choice":
      return (
        <select value={value} onChange={(event) => change(event.currentTarget.value)}>
          {declared.choices.map((choice) => (
            <option key={choice}>{choice}</option>
          ))}
        </select>
      );
    case "integer":
      return (
        <Field
          type="number"
          min={declared.minimum}
          max={declared.maximum}
          required
          value={value}
          commit={change}
        />
      );
    default:
      return <Field type="text" value={value} commit={change} />;
  }
}
