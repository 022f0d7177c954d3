import type { ComponentChild } from "preact";
import { Head } from "../common/entry.tsx";
import { setParameters } from "../common/route.ts";
import { hrefOfWalk } from "../walk/address.ts";
import type { Offered, ChosenPath } from "../walk/walk.ts";

/** The models that can be explored by hand. */
export function ModelList({ offered }: { readonly offered: readonly Offered[] }): ComponentChild {
  return (
    <>
      <Head says="Explore a model by hand">
        Choose a model, then take one step after the other and see what holds.
      </Head>
      <ul class="entries">
        {offered.map(({ name, summary }) => (
          <li key={name}>
            <a href={hrefOfWalk({ model: name, parameters: {}, initial: 0, steps: [] })}>{name}</a>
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
  walk,
}: {
  readonly offered: Offered;
  readonly walk: ChosenPath;
}): ComponentChild {
  const { source, variants, parameters } = offered;
  const variant = variants.find((each) => each.name === walk.variant);
  const begin = (change: { readonly [name: string]: string | undefined }): void =>
    setParameters({ ...change, steps: undefined, step: undefined, initial: undefined }, { asNewPage: true });
  const forget = Object.fromEntries(Object.keys(parameters).map((each) => [`p.${each}`, undefined]));
  return (
    <section class="model-choice">
      {source === undefined ? null : <p>The model follows: {source}</p>}
      {variants.length === 0 ? null : (
        <label>
          seeded defect{" "}
          <select
            value={walk.variant ?? ""}
            onChange={({ currentTarget: { value } }) =>
              begin({ ...forget, variant: value === "" ? undefined : value })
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
          walk.parameters[parameter] ?? variant?.parameters[parameter] ?? declared.default,
        );
        const change = (changed: string): void => begin({ [`p.${parameter}`]: changed });
        return (
          <label key={parameter} title={declared.summary}>
            {parameter}{" "}
            {declared.kind === "flag" ? (
              <input
                type="checkbox"
                checked={value === "true"}
                onChange={(event) => change(String(event.currentTarget.checked))}
              />
            ) : declared.kind === "choice" ? (
              <select value={value} onChange={(event) => change(event.currentTarget.value)}>
                {declared.choices.map((choice) => (
                  <option key={choice}>{choice}</option>
                ))}
              </select>
            ) : declared.kind === "integer" ? (
              <input
                type="number"
                min={declared.minimum}
                max={declared.maximum}
                value={value}
                onChange={(event) => change(event.currentTarget.value)}
              />
            ) : (
              <input type="text" value={value} onChange={(event) => change(event.currentTarget.value)} />
            )}
          </label>
        );
      })}
    </section>
  );
}
