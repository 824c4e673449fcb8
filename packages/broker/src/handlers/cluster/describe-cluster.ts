/**
 * DescribeCluster (key 60): the brokers (on a broker's listener) or the controllers (on a controller's). Versions 0 to
 * 2.
 *
 * 1: endpoint type (KIP-919); 2: fenced brokers on request (KIP-1073). In version 0, Samsa's commands also request the
 * sidecar servers of this broker and its health, with a tagged field. It also carries the requests between these servers.
 */
import {
  type DescribeServersRequest,
  type DescribeServersResponse,
  describeServersRequest,
  describeServersResponse,
  type PrincipalStanding,
} from "@samsa/client/connections";
import { readAuthorizerSettings, readGroupsClaim } from "@samsa/metadata/configuration";
import { errorCode } from "@samsa/protocol";
import { authorizedClusterOperations, authorizedOperationsOmitted } from "../../authorization/authorized-operations.ts";
import { clusterResource } from "../../authorization/authorizer.ts";
import { defineHandler, type RequestResponseExchange } from "../handler.ts";
import type { NodeServices } from "../node-services.ts";

const endpointType = { broker: 1, controller: 2 } as const;
const endpointTypeVersion = 1;

export const describeClusterHandler = defineHandler({
  name: "DESCRIBE_CLUSTER",
  request: describeServersRequest,
  response: describeServersResponse,
  versions: { lowest: 0, highest: 2 },
  authorize: ({ connection }) =>
    connection.role === "controller" ? [{ operation: "ALTER", resource: clusterResource }] : [],
  refuse: (_exchange, refusal) => ({
    ...refusal,
    controllerId: -1,
    clusterAuthorizedOperations: authorizedOperationsOmitted,
  }),
  handle(exchange, services) {
    const { serverRequest } = exchange.request;
    const { requestServer } = services.config;
    if (!serverRequest || !requestServer || !exchange.connection.allows("CLUSTER_ACTION", clusterResource))
      return describe(exchange, services);
    return requestServer(serverRequest).then((serverResponse) => describe(exchange, services, serverResponse));
  },
});

function describe(exchange: DescribeServersExchange, services: NodeServices, serverResponse?: string): void {
  const { request, connection } = exchange;
  const error = endpointTypeError(exchange);
  if (error !== undefined) {
    exchange.respond({ ...error, controllerId: -1, clusterAuthorizedOperations: authorizedOperationsOmitted });
    return;
  }
  const { journal } = services.world;
  const hasGroups = readGroupsClaim(services.config.properties) !== undefined;
  const onController = connection.role === "controller";
  exchange.respond({
    endpointType: onController ? endpointType.controller : endpointType.broker,
    clusterId: services.clusterId,
    controllerId: onController ? services.raft.leader.leaderId : services.randomAliveBrokerId(),
    brokers: onController ? controllers(services, connection.listenerName) : brokers(services, exchange),
    clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
      ? authorizedClusterOperations(connection)
      : authorizedOperationsOmitted,
    ...(request.includeServers === true && {
      ofBroker: {
        brokerId: services.config.nodeId,
        principal: `${connection.principal.type}:${connection.principal.name}`,
        ...(hasGroups && { groups: [...(connection.principal.groups ?? [])] }),
        servers: services.config.describeServers?.() ?? [],
        // Such a user can also list all ACLs.
        ...(request.principal !== undefined &&
          connection.allows("DESCRIBE", clusterResource, "choice") && {
            standing: standingOf(request.principal, services),
          }),
        ...(serverResponse !== undefined && { serverResponse }),
        ...(request.includeHealth === true &&
          connection.allows("DESCRIBE", clusterResource, "choice") && { health: services.health() }),
        ...(journal !== undefined &&
          connection.allows("DESCRIBE", clusterResource, "choice") && { journal: journal.status() }),
      },
    }),
  });
}

function standingOf(principal: string, { config }: NodeServices): PrincipalStanding {
  const settings = readAuthorizerSettings(config.properties);
  return {
    isSuperUser: settings?.superUsers.has(principal) ?? false,
    allowsWithoutAcl: settings?.allowsWithoutAcl ?? true,
  };
}

type DescribeServersExchange = RequestResponseExchange<DescribeServersRequest, DescribeServersResponse>;

function endpointTypeError({ request, connection, version }: DescribeServersExchange) {
  if (version < endpointTypeVersion && connection.role === "broker") return undefined;
  const served = connection.role === "controller" ? endpointType.controller : endpointType.broker;
  if (request.endpointType === served) return undefined;
  const known = request.endpointType === endpointType.broker || request.endpointType === endpointType.controller;
  if (!known) {
    return {
      errorCode: version === 0 ? errorCode.INVALID_REQUEST : errorCode.UNSUPPORTED_ENDPOINT_TYPE,
      errorMessage: `Unsupported endpoint type ${request.endpointType}`,
    };
  }
  const [requested, here] = connection.role === "controller" ? ["BROKER", "CONTROLLER"] : ["CONTROLLER", "BROKER"];
  return {
    errorCode: version === 0 ? errorCode.INVALID_REQUEST : errorCode.MISMATCHED_ENDPOINT_TYPE,
    errorMessage: `The request was sent to an endpoint of type ${here}, but we wanted an endpoint of type ${requested}`,
  };
}

function brokers(services: NodeServices, { request, connection }: DescribeServersExchange) {
  const { cluster } = services.partitions.visible;
  return [...cluster.brokers.values()].flatMap((broker) => {
    const endPoint = broker.endPoints.find(({ name }) => name === connection.listenerName);
    if (endPoint === undefined || (broker.fenced && !request.includeFencedBrokers)) return [];
    const { host, port } = endPoint;
    return [{ brokerId: broker.id, host, port, rack: broker.rack, isFenced: broker.fenced }];
  });
}

function controllers(services: NodeServices, listenerName: string) {
  const { cluster } = services.partitions.visible;
  return [...cluster.controllers.values()].flatMap((controller) => {
    const endPoint = controller.endPoints.find(({ name }) => name === listenerName);
    return endPoint === undefined
      ? []
      : [{ brokerId: controller.id, host: endPoint.host, port: endPoint.port, rack: null }];
  });
}
