export { commandLinePrefix, resolveFromCallerDirectory } from "./invocation.ts";
export { findMostSimilarName } from "./nearest-key.ts";
export { isUserFacingError, StartError, unwrapSuppressedError } from "./start-error.ts";
