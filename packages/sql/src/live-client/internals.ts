/** What the SQL server and the simulation need of the protocol. */

export { HttpSource } from "./http-source.ts";
export { createLiveQuery } from "./live-query.ts";
export { OpenStreams } from "./open-streams.ts";
export { eventStreamHeaders, failureOf, failureStatus, realTimers, streamHeader } from "./protocol.ts";
export { decodeRequest, encodeRowsInPieces } from "./requests.ts";
export { lengthOf, RetainedRows } from "./retained-rows.ts";
export { SharedQueries } from "./shared-queries.ts";
export { Together } from "./together.ts";
