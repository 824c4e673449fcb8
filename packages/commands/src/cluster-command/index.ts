export { clientOptionsOf, optionsWithoutLogin } from "./client-properties.ts";
export { addClusterOptions, type ClusterOptions, parseWholeNumber, withKafka } from "./connection.ts";
