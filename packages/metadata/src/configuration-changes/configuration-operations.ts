/**
 * SET, DELETE, APPEND and SUBTRACT on the dynamic configuration of one resource. Computes the new values; they are
 * validated elsewhere.
 */
import { configResourceType, errorCode } from "@samsa/protocol";
import type {
  IncrementalAlterConfigsRequestAlterableConfig,
  IncrementalAlterConfigsRequestAlterConfigsResource,
} from "@samsa/protocol/messages/incremental-alter-configs-request";
import { configKeysOfScope } from "../configuration/keys/config-definition.ts";
import { configScopeByResourceType } from "../image/configurations-image.ts";
import type { ApiError } from "../operation/control-operation.ts";

/** AlterConfigOp in the protocol. */
export const alterConfigOp = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

/** Key → new value, or null if the key is removed; sorted by key. */
export type ConfigChanges = ReadonlyMap<string, string | null>;

export function applyAlterConfigOperations(
  type: number,
  existing: ReadonlyMap<string, string>,
  configs: readonly IncrementalAlterConfigsRequestAlterableConfig[],
): { changes: ConfigChanges; error?: undefined } | { changes?: undefined; error: ApiError } {
  const changes = new Map<string, string | null>();
  for (const config of [...configs].sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const current = existing.get(config.name) ?? null;
    const next = newValue(type, current, config);
    if (next !== null && typeof next === "object") return { error: next };
    // Broker keys are recorded even if unchanged: that makes the broker reload its key files.
    if (next !== current || type === configResourceType.broker) changes.set(config.name, next);
  }
  return { changes };
}

function newValue(
  type: number,
  current: string | null,
  { name, configOperation, value }: IncrementalAlterConfigsRequestAlterableConfig,
): string | null | ApiError {
  if (configOperation === alterConfigOp.set) return value;
  if (configOperation === alterConfigOp.delete) return null;
  if (configOperation !== alterConfigOp.append && configOperation !== alterConfigOp.subtract) {
    return { code: errorCode.INVALID_REQUEST, message: `Unknown operation type ${configOperation}` };
  }
  const appending = configOperation === alterConfigOp.append;
  const scope = configScopeByResourceType.get(type);
  const key = scope && configKeysOfScope(scope).get(name);
  if (key?.facts.type !== "LIST") {
    const verb = appending ? "APPEND" : "SUBTRACT";
    const message = `Can't ${verb} to key ${name} because its type is not LIST.`;
    return { code: errorCode.INVALID_CONFIG, message };
  }
  const parts = (current ?? key.defaultText ?? "").split(",").filter((part) => part !== "");
  const operands = new Set((value ?? "").split(","));
  if (!appending) return parts.filter((part) => !operands.has(part)).join(",");
  const known = new Set(parts);
  return [...parts, ...[...operands].filter((operand) => !known.has(operand))].join(",");
}

export function applyConfigChanges(existing: ReadonlyMap<string, string>, changes: ConfigChanges): Map<string, string> {
  const altered = new Map(existing);
  for (const [key, value] of changes) {
    if (value === null) altered.delete(key);
    else altered.set(key, value);
  }
  return altered;
}

export function alterConfigsResourceResponse(
  {
    resourceType,
    resourceName,
  }: Pick<IncrementalAlterConfigsRequestAlterConfigsResource, "resourceType" | "resourceName">,
  error: ApiError | undefined,
) {
  const code = error?.code ?? errorCode.NONE;
  return { errorCode: code, errorMessage: error?.message ?? null, resourceType, resourceName };
}
