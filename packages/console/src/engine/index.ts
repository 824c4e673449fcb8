/** The engine of the introduction: a simulated cluster that runs in a browser and in Node. */
export { chapters } from "./chapters/index.ts";
export type {
  Explanation,
  Frame,
  MessageSnapshot,
  NodeSnapshot,
  RecordSnapshot,
  ReplicaSnapshot,
  SourceReference,
} from "./frame.ts";
export { type ReaderAction, readActions } from "./reader-action.ts";
export { type EngineRequest, type EngineResponse, Session } from "./session.ts";
