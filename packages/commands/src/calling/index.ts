export { commandLinePrefix, resolveFromCallerDirectory } from "./invocation.ts";
export { findMostSimilarName } from "./nearest-key.ts";
export { isUserFacingError, StartError, unwrapSuppressedError } from "./start-error.ts";
export { checkUnusedOptions, joinRepeatedList, takesOption } from "./unused-options.ts";
export { commandPath, setUsage, usageOf } from "./usage.ts";
