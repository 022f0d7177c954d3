import { optionName } from "../../../checkers/models/index.ts";
import type { Parameters } from "../../../model/index.ts";
import { hrefOf } from "../common/data.ts";
import type { ModelOption, ChosenPath } from "./chosen-path.ts";

/** Further parameters of the address, such as the hidden variables. */
export type PathSettings = { readonly [name: string]: string | number | undefined };

/** The address holds the whole path: `#/explore/zab?variant=half-quorum&p.servers=4&steps=Follow(s2,s1)`. */
export function hrefOfPath(
  { model, variant, parameters, initial, steps, violation }: ChosenPath,
  more: PathSettings = {},
): string {
  const own = Object.entries(parameters).map(([name, value]) => [`p.${name}`, String(value)] as const);
  return hrefOf("explore", model, {
    variant,
    ...Object.fromEntries(own),
    initial: initial === 0 ? undefined : initial,
    steps: steps.length === 0 ? undefined : steps.join("\n"),
    violates: violation?.property,
    after: violation?.steps,
    loop: violation?.loopAt,
    ...more,
  });
}

/** The path that an address names. Omitted parameters get the model's defaults. */
export function chosenPathIn(model: string, address: URLSearchParams): ChosenPath {
  const parameters: { [name: string]: Parameters[string] } = {};
  for (const [name, value] of address) if (name.startsWith("p.")) parameters[name.slice(2)] = value;
  const steps = address.get("steps") ?? "";
  const [property, loop] = [address.get("violates"), address.get("loop")];
  return {
    model,
    variant: address.get("variant") ?? undefined,
    parameters,
    initial: Number(address.get("initial") ?? 0),
    steps: steps === "" ? [] : steps.split("\n"),
    violation:
      property === null
        ? undefined
        : { property, steps: Number(address.get("after")), loopAt: loop === null ? undefined : Number(loop) },
  };
}

/** The path with other steps. It keeps its violation as long as it keeps the steps that show it. */
export function withSteps(chosen: ChosenPath, steps: readonly string[]): ChosenPath {
  const showing = chosen.steps.slice(0, chosen.violation?.steps);
  const isKept = showing.every((step, index) => step === steps[index]);
  return { ...chosen, steps, violation: isKept ? chosen.violation : undefined };
}

/** The parameters of the address that begin a new path. */
export const noPath: PathSettings = {
  steps: undefined,
  step: undefined,
  violates: undefined,
  after: undefined,
  loop: undefined,
};

/** The command that explores every state of this model. */
export function commandOf(
  { model, variant, parameters }: ChosenPath,
  { parameters: declared }: ModelOption,
): string {
  const options = Object.entries(parameters).map(([name, value]) => {
    const option = optionName(name);
    if (declared[name]?.kind !== "flag") return `--${option} ${value}`;
    return String(value) === "true" ? `--${option}` : `--no-${option}`;
  });
  const words = [
    "zabcheck explore",
    model,
    ...(variant === undefined ? [] : [`--variant ${variant}`]),
    ...options,
  ];
  return words.join(" ");
}
