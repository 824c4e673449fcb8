/**
 * What users without ALTER on the cluster get from a worker. Configurations have passwords, and traces may quote records
 * of topics that the user may not read. Both are found in any response, so that no route can forget them.
 */
import { isProblemNote, type JsonObject, type PluginRegistry, toStringMap, withoutSecrets } from "@samsa/connect";
import type { ConnectAuthorizer } from "./permissions.ts";

const hiddenTrace =
  "The cause is only shown to users with ALTER on the cluster, because it may contain data of records.";

/** `plugins`: undefined if the worker is another process; then secrets are recognized by their names alone. */
export async function redactSecretsForViewer<Body>(
  permissions: ConnectAuthorizer,
  body: Body,
  plugins?: PluginRegistry,
): Promise<Body> {
  const mayAlter = await permissions("ALTER").then(
    () => true,
    () => false,
  );
  return mayAlter ? body : ((await redacted(body, plugins)) as Body);
}

async function redacted(value: unknown, plugins: PluginRegistry | undefined): Promise<unknown> {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Promise.all(value.map((item) => redacted(item, plugins)));
  if ("details" in value && Array.isArray(value.details)) return { ...value, details: [hiddenTrace] };
  // A source's offsets include its stored problems.
  const { partition } = value as { readonly partition?: JsonObject | null };
  if (partition && isProblemNote(partition)) return { partition, offset: { details: JSON.stringify([hiddenTrace]) } };
  const { "connector.class": connector, "task.class": task } = value as JsonObject;
  const className = connector ?? task;
  if (typeof className === "string") {
    const loaded = await plugins?.connector(className)?.load();
    return withoutSecrets(toStringMap(value), loaded?.config ?? {});
  }
  const fields = Object.entries(value).map(async ([name, each]) => [
    name,
    name === "trace" && typeof each === "string" ? hiddenTrace : await redacted(each, plugins),
  ]);
  return Object.fromEntries(await Promise.all(fields));
}
