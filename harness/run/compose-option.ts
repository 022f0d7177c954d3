import { z } from "zod";
import { readComposeProject } from "../../clusters/index.ts";
import { InputError, isRecord } from "../../model/index.ts";
import type { NodeDefinition } from "../workloads/nodes/node-definition.ts";
import { type ComposeOption, type Kind, reservedNames } from "./option-kinds.ts";

const stored = z.object({
  file: z.string().min(1),
  services: z.array(z.string().regex(/^\w[\w.-]*$/)).min(1),
});

/** A path, which Docker Compose reads at once, or what a manifest has stored. */
export const composeFile: Kind<ComposeOption, ComposeOption | string> = {
  placeholder: "file",
  schema: z
    .union([stored.shape.file, stored], { error: "expected the path of a compose file" })
    .transform((given) => (typeof given === "string" ? optionOf(given) : given)),
  write: (option) => option,
  toText: (written) => (isRecord(written) ? String(written["file"]) : String(written)),
};

function optionOf(file: string): ComposeOption {
  return { file, services: readComposeProject(file).services.map(({ name }) => nodeNameOf(name)) };
}

function nodeNameOf(service: string): string {
  return reservedNames.includes(service) ? `${service}-service` : service;
}

/** Throws InputError if the file has other services than the option says. */
export function nodesOfCompose({ file, services }: ComposeOption): readonly NodeDefinition[] {
  const project = readComposeProject(file);
  const nodes = project.services.map((service) => ({ name: nodeNameOf(service.name), project, service }));
  if (nodes.map(({ name }) => name).join() !== services.join())
    throw new InputError(`${file} no longer has just the services ${services.join(", ")}`, "start a new run");
  return nodes;
}
