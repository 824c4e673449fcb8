/** The engine of the introduction: a simulated cluster that runs in a browser and in Node. */
export { tutorialChapters } from "./chapters/index.ts";
export type {
  EventExplanation,
  MessageSnapshot,
  NodeSnapshot,
  RecordSnapshot,
  ReplicaSnapshot,
  SimulationFrame,
  SourceCodeReference,
} from "./frame.ts";
export { decodeUserActions, type SimulationUserAction } from "./reader-action.ts";
export { type SimulationRequest, type SimulationResponse, SimulationSession } from "./session.ts";
