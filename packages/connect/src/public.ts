/** The entry point `samsa/connect`, for the authors of connectors and transforms. */
export * from "./connector/index.ts";
export { checkSink, type SinkCheckOptions } from "./test-kit/check-sink.ts";
export { checkSource, type SourceCheckOptions } from "./test-kit/check-source.ts";
export type { ConnectorCheckOptions } from "./test-kit/checked-connector.ts";
export { type CustomTransform, transform } from "./transforms/custom-transform.ts";
export type { ConnectRecord } from "./transforms/transform.ts";
