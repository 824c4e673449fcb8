/** The same names as in `traced-processing.ts`, for web pages, where no channel has subscribers. */
import type * as traced from "./traced-processing.ts";

export const traceRecordHandler: typeof traced.traceRecordHandler = (handler) => handler;
export const traceRecordLoop: typeof traced.traceRecordLoop = (loop) => loop;
