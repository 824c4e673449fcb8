export { clientOptionsFromFile, clientOptionsWithoutLogin } from "./client-properties.ts";
export { addClusterOptions, type ClusterOptions, openKafka, parseWholeNumber, withKafka } from "./connection.ts";
export { listFencedBrokers } from "./fenced-brokers.ts";
