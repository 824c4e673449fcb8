/** The description of an application and its deploy. */
export { applyDescription } from "./apply-description.ts";
export { defineDeployCommand } from "./deploy.ts";
export { deployUrlVariable } from "./deploy-target.ts";
export { dropSink } from "./deployed-objects.ts";
export { planTopics, readTopicsFile, sendTopicChanges } from "./described-topics.ts";
export * from "./description.ts";
