export { FakeRegistry } from "./fake-registry.ts";
export { FakeSchemasTopic } from "./fake-schemas-topic.ts";
export { openTestRegistry, singleNodeElection } from "./open-test-registry.ts";
