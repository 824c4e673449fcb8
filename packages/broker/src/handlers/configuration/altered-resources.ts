/**
 * What a broker and a controller do for both requests that change dynamic configuration.
 *
 * A broker validates the form of the request and changes of its own configuration itself; the controller validates the
 * rest, and everything on a controller's listener.
 */
import { preprocessIncrementalAlterConfigs } from "@samsa/metadata";
import { configResourceType, errorCode } from "@samsa/protocol";
import type { IncrementalAlterConfigsRequestAlterConfigsResource as Resource } from "@samsa/protocol/messages/incremental-alter-configs-request";
import type { IncrementalAlterConfigsResponse } from "@samsa/protocol/messages/incremental-alter-configs-response";
import { authorizationErrors } from "../../authorization/authorizer.ts";
import { aclResourceOfConfig } from "../../authorization/configuration-access.ts";
import { splitByPermission } from "../../authorization/permitted-items.ts";
import type { ClientConnection } from "../client-connection.ts";
import type { NodeServices } from "../node-services.ts";

export interface AlterConfigsInput {
  readonly resources: Resource[];
  readonly validateOnly: boolean;
  readonly connection: ClientConnection;
  /** Sends the changes of these resources to the controller. */
  send(valid: readonly Resource[]): Promise<IncrementalAlterConfigsResponse>;
}

export async function alterConfigResources(
  { resources, validateOnly, connection, send }: AlterConfigsInput,
  { partitions, config, tls }: NodeServices,
): Promise<IncrementalAlterConfigsResponse> {
  if (connection.role === "controller") {
    const { valid, refused } = sortOut(resources, connection);
    const response = await send(valid);
    return { ...response, responses: [...refused, ...response.responses] };
  }
  const { configurations } = partitions.visible;
  const node = { nodeId: config.nodeId, staticProperties: config.properties };
  const own = preprocessIncrementalAlterConfigs({ resources, validateOnly }, configurations, node);
  const { permitted, refused } = splitByPermission(own.request.resources, (resource) => mayAlter(connection, resource));
  // Certificates that the node could not use are refused before they are recorded.
  const changed = permitted.find(changesCertificates) && own.changed;
  const reason = changed === undefined ? undefined : await tls.refusal(changed);
  if (reason !== undefined) {
    const responses = [...permitted.map((each) => notDone(each, reason)), ...refused.map(refusalOf)];
    return own.merge({ throttleTimeMs: 0, responses });
  }
  const { responses } = permitted.length === 0 ? { responses: [] } : await send(permitted);
  await partitions.settled();
  return own.merge({ throttleTimeMs: 0, responses: [...responses, ...refused.map(refusalOf)] });
}
function changesCertificates({ resourceType: type, configs }: Resource): boolean {
  return type === configResourceType.broker && configs.some(({ name }) => name.includes(".ssl."));
}

function notDone({ resourceType: type, resourceName }: Resource, errorMessage: string) {
  return { errorCode: errorCode.INVALID_REQUEST, errorMessage, resourceType: type, resourceName };
}

function mayAlter(connection: ClientConnection, resource: Resource): boolean {
  return connection.allows("ALTER_CONFIGS", aclResourceOfConfig(resource));
}

function refusalOf(resource: Resource) {
  const { resourceType: type, resourceName } = resource;
  return { ...authorizationErrors[aclResourceOfConfig(resource).type], resourceType: type, resourceName };
}

/**
 * Finds the resources that a controller's listener refuses by itself, as Kafka's does: duplicates (one result for
 * both), unknown types, and changes for which the client is not authorized.
 */
function sortOut(resources: readonly Resource[], connection: ClientConnection) {
  const valid: Resource[] = [];
  const refused: IncrementalAlterConfigsResponse["responses"] = [];
  for (const [, same] of Map.groupBy(resources, ({ resourceType: type, resourceName }) => `${type} ${resourceName}`)) {
    const [resource] = same;
    if (resource === undefined) continue;
    const { resourceType: type, resourceName } = resource;
    const refuse = (code: number, errorMessage: string) =>
      void refused.push({ errorCode: code, errorMessage, resourceType: type, resourceName });
    if (same.length > 1) refuse(errorCode.INVALID_REQUEST, "Duplicate resource.");
    else if (!knownTypes.has(type)) refuse(errorCode.UNSUPPORTED_VERSION, `Unknown resource type ${type}.`);
    else if (!mayAlter(connection, resource)) refused.push(refusalOf(resource));
    else valid.push(resource);
  }
  return { valid, refused };
}

const knownTypes: ReadonlySet<number> = new Set(Object.values(configResourceType));
