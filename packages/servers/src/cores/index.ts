/** The processes of a node that runs a broker on each of several cores. */
export { type FurtherBrokerSetup, furtherBrokerVariable, type ServersOfNode } from "./core-messages.ts";
export { FurtherBrokerProcess } from "./further-broker-process.ts";
export { KnownCores } from "./known-cores.ts";
export { NodeChannel } from "./node-channel.ts";
