/** Warns when `samsa produce` writes plain bytes to a topic that has a schema in the cluster's registry. */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import { silentLogger } from "@samsa/env";
import { hasSchemaId } from "@samsa/registry/value-text";
import type { LoginOptions } from "../servers/access.ts";
import { findServerInCluster, registryOptionsForServer, sidecarServerKinds } from "../servers/find-server.ts";
import type { Terminal } from "../terminal/terminal.ts";
import type { LineRecord } from "./produce-lines.ts";

const lookupMsMax = 2000;

export function isValueWithoutSchema({ value, headers = [] }: LineRecord): boolean {
  const header = (name: string) => headers.findLast(({ key }) => key === name)?.value;
  return Buffer.isBuffer(value) && !hasSchemaId(value, { part: "value", header });
}

/** Never rejects: the records are sent in any case, so a registry that cannot be asked is no error. */
export async function warnIfTopicHasSchema(
  kafka: Kafka,
  topic: string,
  { options, terminal }: { readonly options: LoginOptions; readonly terminal: Terminal },
): Promise<void> {
  const subject = `${topic}-value`;
  const deadline = new Deadline(kafka.cluster.world.clock, lookupMsMax);
  const lookUp = async (): Promise<unknown> => {
    const search = { kind: sidecarServerKinds.registry, options, terminal, isOptional: true, isForHint: true };
    await using found = await findServerInCluster(kafka, search);
    const { RegistryApi, resolveRegistryOptions } = await import("@samsa/registry/api");
    const settings = resolveRegistryOptions(registryOptionsForServer(found));
    const api = new RegistryApi(kafka.cluster.world, silentLogger, settings);
    const once = { forMs: 0, requestMs: Math.max(1, deadline.leftMs) };
    return await api.request("GET", `/subjects/${encodeURIComponent(subject)}/versions`, once);
  };
  const versions = await deadline.within(lookUp(), "the registry did not respond").catch(() => undefined);
  if (Array.isArray(versions) && versions.length > 0)
    terminal.writeMessage(
      `Warning: ${topic} has the schema ${subject}, but the lines are sent without it, so consumers that use the registry will fail on them. Add --registry to use the schema, or --no-registry to hide this warning.`,
    );
}
