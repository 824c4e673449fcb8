export { commandPrefix, resolveFromCallerDirectory, shellQuote } from "./invocation.ts";
export { nearestKey } from "./nearest-key.ts";
export { firstFailure, isUserFacingError, StartError } from "./start-error.ts";
