/** Decodes values of any schema, so that their JSON is encoded as the same value again. */
import type { ValueType } from "@samsa/client";
import { createRealWorld, type Logger } from "@samsa/env";
import { RegistryApi } from "./client/registry-api.ts";
import { type RegistryOptions, resolveRegistryOptions } from "./client/registry-options.ts";
import { SchemaStore } from "./client/schema-store.ts";
import { createRegistryValueType } from "./values/registry-value.ts";

export function createJsonTextValueType(
  options: RegistryOptions,
  logger: Logger,
  hasLongsAsStrings: boolean,
): ValueType<unknown> {
  const world = createRealWorld({ logger });
  const schemas = new SchemaStore(new RegistryApi(world, logger, resolveRegistryOptions(options)), world.clock);
  return createRegistryValueType(
    { schemas, reader: undefined, logger, exactNumbers: true, namesBranches: { hasLongsAsStrings } },
    undefined,
  );
}
