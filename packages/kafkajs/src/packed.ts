/** What the packed bundle exports: the API, and the functions that the files for tracers wrap. */

export * from "./index.ts";
export { factories } from "./kafka.ts";
