/** DescribeClientQuotas: returns the quotas that match a filter. */
import { errorCode } from "@samsa/protocol";
import type {
  DescribeClientQuotasRequestComponentData as Component,
  DescribeClientQuotasRequest,
} from "@samsa/protocol/messages/describe-client-quotas-request";
import type { DescribeClientQuotasResponse } from "@samsa/protocol/messages/describe-client-quotas-response";
import type { ClientQuotasImage, QuotaEntityPart } from "../image/client-quotas-image.ts";
import { type ApiError, invalidRequestError } from "../operation/control-operation.ts";
import { addressQuotaKeys, clientQuotaKeys } from "./quota-keys.ts";

const keys = [...clientQuotaKeys.keys(), ...addressQuotaKeys.keys()];
const matchType = { exact: 0, default: 1, specified: 2 } as const;
const entityTypes: ReadonlySet<string> = new Set(["user", "client-id", "ip"]);

export function describeClientQuotas(
  quotas: ClientQuotasImage,
  { components, strict }: DescribeClientQuotasRequest,
): DescribeClientQuotasResponse {
  const error = filterError(components);
  if (error !== undefined)
    return { throttleTimeMs: 0, errorCode: error.code, errorMessage: error.message, entries: null };
  const entries = [...quotas.entities.values()]
    .filter(({ entity }) => isMeant(entity, components, strict))
    .map((image) => ({
      entity: [...image.entity],
      values: [...image.quotas]
        .map(([key, value]) => ({ key, value }))
        .sort((one, other) => keys.indexOf(one.key) - keys.indexOf(other.key)),
    }));
  return { throttleTimeMs: 0, errorCode: errorCode.NONE, errorMessage: "", entries };
}

function isMeant(entity: readonly QuotaEntityPart[], components: readonly Component[], strict: boolean): boolean {
  if (strict && entity.length !== components.length) return false;
  return components.every(({ entityType, matchType: type, match }) => {
    const part = entity.find((each) => each.entityType === entityType);
    return part !== undefined && (type === matchType.specified || part.entityName === match);
  });
}

function filterError(components: readonly Component[]): ApiError | undefined {
  const types = new Set<string>();
  for (const component of components) {
    const { entityType } = component;
    if (entityType === "") return invalidRequestError("Invalid empty entity type.");
    if (types.has(entityType))
      return invalidRequestError(`Entity type ${entityType} cannot appear more than once in the filter.`);
    if (!entityTypes.has(entityType))
      return { code: errorCode.UNSUPPORTED_VERSION, message: `Unsupported entity type ${entityType}` };
    const error = matchError(component);
    if (error !== undefined) return error;
    types.add(entityType);
  }
  if (!types.has("ip") || types.size === 1) return undefined;
  return invalidRequestError(
    "Invalid entity filter component combination. IP filter component should not be used with user or clientId filter component.",
  );
}

function matchError({ matchType: type, match }: Component): ApiError | undefined {
  switch (type) {
    case matchType.exact:
      return match === null
        ? invalidRequestError("Request specified MATCH_TYPE_EXACT, but set match string to null.")
        : undefined;
    case matchType.default:
    case matchType.specified: {
      const name = type === matchType.default ? "MATCH_TYPE_DEFAULT" : "MATCH_TYPE_SPECIFIED";
      return match === null
        ? undefined
        : invalidRequestError(`Request specified ${name}, but also specified a match string.`);
    }
    default:
      return invalidRequestError(`Unknown match type ${type}`);
  }
}
