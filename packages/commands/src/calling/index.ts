export { resolveFromCallerDirectory, commandPrefix, shellQuote } from "./invocation.ts";
export { nearestKey } from "./nearest-key.ts";
export { firstFailure, StartError, isUserFacingError } from "./start-error.ts";
