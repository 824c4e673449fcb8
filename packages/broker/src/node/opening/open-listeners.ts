/**
 * Binds a node's listeners. Requests wait until each is opened, so port 0 has become a real port before it is
 * advertised.
 */
import { scaledBudget } from "@samsa/env";
import { BrokerConfig, usesSasl } from "@samsa/metadata/configuration";
import { ConnectionCounts } from "@samsa/transport";
import type { CoreEntrance, Endpoint } from "../../configuration/node-config.ts";
import { isControllerListener } from "../../configuration/node-config-check.ts";
import { PartialRequestLimiter } from "../../connections/partial-requests.ts";
import { RequestMemoryBudget } from "../../connections/request-budget.ts";
import { RequestListener } from "../../connections/request-listener.ts";
import type { ListenerRole } from "../../handlers/client-connection.ts";
import { handlersByListenerRole } from "../../handlers/handler-tables.ts";
import type { NodeServices } from "../../handlers/node-services.ts";
import { partialRequestBytesMax, requestBytesHeldMax, unauthenticatedBytesMax } from "../../limits.ts";
import { RequestCounters } from "../../metrics/request-counters.ts";
import { addressesOfListener } from "../../other-nodes/core-links.ts";
import type { NodeQuotas } from "../../quotas/node-quotas.ts";
import type { NodeStartupContext } from "./node-startup.ts";

/** The services for the handlers of each kind of listener; undefined until the node's parts are put together. */
export type ServicesByListenerRole = Readonly<Record<ListenerRole, { current: NodeServices | undefined }>>;

export async function openListeners(
  startup: NodeStartupContext,
  services: ServicesByListenerRole,
  quotas: NodeQuotas,
): Promise<RequestListener[]> {
  const { world, options } = startup;
  const { config, pool, tls } = options;
  const { network } = config;
  const givenBytes = Number.isFinite(network.queuedRequestBytesMax) ? network.queuedRequestBytesMax : undefined;
  // Above these bounds connections are closed, so each has room for the largest request.
  const withLargestRequest = (bytes: number): number => Math.max(scaledBudget(world, bytes), network.requestBytesMax);
  const budget = new RequestMemoryBudget({
    requestsMax: network.queuedRequestsMax,
    bytesMax: givenBytes ?? scaledBudget(world, requestBytesHeldMax),
    heldUpBytesMax: givenBytes ?? Math.min(requestBytesHeldMax, withLargestRequest(requestBytesHeldMax)),
  });
  const partialRequests = new PartialRequestLimiter({ bytesMax: withLargestRequest(partialRequestBytesMax) });
  const logins = {
    frameBytesMax: Math.min(
      BrokerConfig.ofFile(config.properties).number("sasl.server.max.receive.size"),
      network.requestBytesMax,
    ),
    partialFrames: new PartialRequestLimiter({ bytesMax: unauthenticatedBytesMax }),
  };
  const counts = { broker: new ConnectionCounts(), controller: new ConnectionCounts() };
  const counters = new RequestCounters();
  const listeners: RequestListener[] = [];
  for (const listenerConfig of config.listeners) {
    const role = isControllerListener(config, listenerConfig.name) ? "controller" : "broker";
    const listener = new RequestListener(listenerConfig, {
      name: listenerConfig.name,
      role,
      handlers: handlersByListenerRole[role],
      logger: world.logger.child("RequestListener"),
      clock: world.clock,
      counters,
      identify: tls.identifierOf(listenerConfig.name),
      logins: usesSasl(listenerConfig.securityProtocol) ? logins : undefined,
      services: services[role],
      quotas: role === "broker" ? quotas.clients : undefined,
      faults: role === "broker" ? options.faults : undefined,
      budget,
      partialRequests,
    });
    const isBetweenBrokers = listenerConfig.name === config.interBrokerListenerName;
    await listener.bind(world, {
      pool,
      network,
      counts: counts[role],
      isBetweenBrokers,
      pace: quotas.connections[role].ofListener(listenerConfig.name, isBetweenBrokers),
      tls: tls.ofListener(listenerConfig.name),
    });
    startup.closeWith(() => listener.close());
    listeners.push(listener);
  }
  return listeners;
}

/** `advertised` has the order of `listeners`. */
export async function openEntrances(
  { world, options }: NodeStartupContext,
  listeners: readonly RequestListener[],
  advertised: readonly Endpoint[],
): Promise<void> {
  const { config, pool } = options;
  if (config.cores === undefined) return;
  const all = listeners.map((listener, at) => {
    const { host, port } = advertised[at] as Endpoint;
    return { listener, bound: { host: listener.config.host, port: listener.port, advertised: { host, port } } };
  });
  const entrances: CoreEntrance[] = [];
  for (const { listener, bound } of all) {
    const isController = listener.config.name === config.controllerListenerNames[0];
    if (!isController && listener.config.name !== config.interBrokerListenerName) continue;
    const entrance = await listener.bindEntrance(world, { pool, network: config.network });
    entrances.push({ ...entrance, replaces: addressesOfListener(config, bound, isController) });
  }
  config.cores.announce({ listeners: all.map(({ bound }) => bound), entrances });
}
