/**
 * ApiVersions (key 18): what this listener serves. Versions 0 to 5, and any other gets a response in version 0.
 *
 * 3: flexible, the client's software name and version (KIP-511), features (KIP-584); 4: features whose lowest version
 * is 0; 5: the cluster and node that the client expects (KIP-1242). The response is built from the listener's handler
 * table, so it shows exactly what is served.
 */
import { apiVersionsCodec, usernameBeforeLogin, verifyForwardedFor } from "@samsa/client/connections";
import { supportedFeatures } from "@samsa/metadata";
import { normalizeHostAddress } from "@samsa/metadata/acls";
import { apiKey, errorCode } from "@samsa/protocol";
import type { ApiVersionsRequest } from "@samsa/protocol/messages/api-versions-request";
import { type ApiVersionsResponse, apiVersionsResponse } from "@samsa/protocol/messages/api-versions-response";
import { hasMetricSubscriptions } from "../../telemetry/metric-subscriptions.ts";
import type { ClientConnection } from "../client-connection.ts";
import { decodeRequest, type PipelinedRequest, type RequestHandler, RequestResponseExchange } from "../handler.ts";
import { refuseLogin } from "../logins/refuse-login.ts";
import type { NodeServices } from "../node-services.ts";

const lowestVersion = 0;
const highestVersion = 5;
const softwareVersion = 3;
/** The first version whose clients can read a feature with minimum level 0. */
const zeroFeatureVersion = 4;
const softwareName = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;

/** Not made by `defineHandler`, because it responds to versions that it cannot decode. */
export const apiVersionsHandler: RequestHandler = {
  apiKey: apiKey.API_VERSIONS,
  name: "API_VERSIONS",
  response: apiVersionsResponse,
  lowestVersion,
  highestVersion,
  advertisedLowestVersion: lowestVersion,
  begin(slot, services) {
    if (slot.connection.login?.isInProgress) return refuseDuringLogin(slot, services);
    const { apiVersion } = slot.header;
    if (!isSupported(apiVersion)) {
      const exchange = new RequestResponseExchange(slot, undefined, apiVersionsResponse);
      exchange.respondInVersion(0, { errorCode: errorCode.UNSUPPORTED_VERSION, apiKeys: [ownRow] });
      return;
    }
    const request = decodeRequest(slot, apiVersionsCodec);
    if (request === undefined) return;
    // This precedes each error response, because the gateway adds the address only to a connection's first request.
    if (request.forwardedFor !== undefined) {
      const { cluster } = services.partitions.visible;
      const address = verifyForwardedFor(
        request.forwardedFor,
        usernameBeforeLogin,
        (nodeId) => cluster.broker(nodeId)?.incarnationId,
      );
      if (address === undefined) {
        slot.close("a forwarded address without proof from a node of the cluster");
        return;
      }
      slot.connection.client.address = normalizeHostAddress(address);
    }
    const exchange = new RequestResponseExchange(slot, request, apiVersionsResponse);
    if (apiVersion >= softwareVersion) {
      const { clientSoftwareName: name, clientSoftwareVersion: version } = request;
      if (!softwareName.test(name) || !softwareName.test(version)) {
        exchange.respond({ errorCode: errorCode.INVALID_REQUEST });
        return;
      }
      const error = identityError(exchange, services);
      if (error !== errorCode.NONE) {
        exchange.respond({ errorCode: error });
        return;
      }
      slot.connection.client.name = name;
      slot.connection.client.version = version;
    }
    slot.connection.login?.versionsWereSent();
    exchange.respond(describeListener(exchange, services));
  },
};

function isSupported(version: number): boolean {
  return version >= lowestVersion && version <= highestVersion;
}

async function refuseDuringLogin(slot: PipelinedRequest, services: NodeServices): Promise<void> {
  const { apiVersion } = slot.header;
  const exchange = new RequestResponseExchange(slot, undefined, apiVersionsResponse);
  await refuseLogin(slot.connection, services, "ApiVersions during authentication");
  exchange.respondInVersion(isSupported(apiVersion) ? apiVersion : 0, { errorCode: errorCode.ILLEGAL_SASL_STATE });
}

/**
 * A client with an outdated address may have reached another broker, or another cluster: this error makes it return to
 * its bootstrap servers. Controllers do not check, as in Kafka.
 */
function identityError(
  { request: { clusterId, nodeId }, connection }: RequestResponseExchange<ApiVersionsRequest, ApiVersionsResponse>,
  { clusterId: ownClusterId, config }: NodeServices,
): number {
  if ((clusterId === null) !== (nodeId === -1)) return errorCode.INVALID_REQUEST;
  if (clusterId === null || connection.role === "controller") return errorCode.NONE;
  const isMeant = clusterId === ownClusterId && nodeId === config.nodeId;
  return isMeant ? errorCode.NONE : errorCode.REBOOTSTRAP_REQUIRED;
}

const ownRow = { apiKey: apiKey.API_VERSIONS, minVersion: lowestVersion, maxVersion: highestVersion };

function describeListener(exchange: RequestResponseExchange<unknown, ApiVersionsResponse>, services: NodeServices) {
  const { connection, version } = exchange;
  const { features, provenance } = services.partitions.visible;
  const shown = supportedFeatures.filter(
    ({ minSupportedVersion }) => version >= zeroFeatureVersion || minSupportedVersion > 0,
  );
  return {
    errorCode: errorCode.NONE,
    apiKeys: offered(connection, services).map((handler) => ({
      apiKey: handler.apiKey,
      minVersion: handler.advertisedLowestVersion,
      maxVersion: handler.highestVersion,
    })),
    supportedFeatures: shown.map(({ name, minSupportedVersion, maxSupportedVersion }) => ({
      name,
      minVersion: minSupportedVersion,
      maxVersion: maxSupportedVersion,
    })),
    finalizedFeaturesEpoch: provenance.lastContainedOffset,
    finalizedFeatures: [...features.levels, ...quorumFeature(services)].map(([name, level]) => ({
      name,
      minVersionLevel: level,
      maxVersionLevel: level,
    })),
  };
}

const telemetryApis: ReadonlySet<number> = new Set([apiKey.GET_TELEMETRY_SUBSCRIPTIONS, apiKey.PUSH_TELEMETRY]);
const samsaOnlyApis: ReadonlySet<number> = new Set([
  ...[apiKey.EXPORT_METADATA, apiKey.HOLD_FOR_BACKUP],
  ...[apiKey.RESTORE_METADATA, apiKey.RESTORE_RECORDS],
  ...[apiKey.REPORT_REPLICA_LOGS, apiKey.FIND_SLOWEST_GROUPS],
  ...[apiKey.READ_KEY, apiKey.APPEND_TO_KEYS],
]);

/**
 * Clients log a line when they may push metrics, so these APIs are offered only while there are subscriptions.
 * RecoverTopics is offered only by brokers with remote storage, and Samsa's other APIs only to Samsa's client.
 */
function offered(
  { role, client }: ClientConnection,
  { handlers, partitions, recoveries }: NodeServices,
): RequestHandler[] {
  const isOffered = ({ apiKey: key }: RequestHandler) =>
    samsaOnlyApis.has(key) ? client.name === "samsa" : key !== apiKey.RECOVER_TOPICS || recoveries !== undefined;
  const all = [...handlers[role].values()].filter(isOffered);
  if (hasMetricSubscriptions(partitions.visible.configurations)) return all;
  return all.filter((handler) => !telemetryApis.has(handler.apiKey));
}

/** The level of `kraft.version` is not in the metadata image: it is in the control records of the metadata log. */
function quorumFeature({ raft }: NodeServices): [string, number][] {
  return raft.kraftVersion > 0 ? [["kraft.version", raft.kraftVersion]] : [];
}
