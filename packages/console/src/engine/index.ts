/** The engine of the introduction: a simulated cluster that runs in a browser and in Node. */
export { chapters } from "./chapters/index.ts";
export type { Code, Explanation, Frame, ShownMessage, ShownNode, ShownRecord, ShownReplica } from "./frame.ts";
export { type ReaderAction, readActions } from "./reader-action.ts";
export { type EngineRequest, type EngineResponse, Session } from "./session.ts";
