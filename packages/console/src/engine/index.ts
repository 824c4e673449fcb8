/** The engine of the introduction: a simulated cluster that runs in a browser and in Node. */
export { chapters } from "./chapters/index.ts";
export type {
  EventExplanation,
  MessageSnapshot,
  NodeSnapshot,
  RecordSnapshot,
  ReplicaSnapshot,
  SimulationFrame,
  SourceReference,
} from "./frame.ts";
export { decodeUserActions, type UserAction } from "./reader-action.ts";
export { type SimulationRequest, type SimulationResponse, SimulationSession } from "./session.ts";
