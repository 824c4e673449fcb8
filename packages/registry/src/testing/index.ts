export { FakeSchemasTopic } from "./model-topic.ts";
export { singleNodeElection, openTestRegistry } from "./open-test-registry.ts";
export { FakeRegistry } from "./small-registry.ts";
