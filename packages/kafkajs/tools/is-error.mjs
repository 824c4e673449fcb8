/** Replaces `Error.isError` in the bundle, because Node 22 does not have it. */
import { types } from "node:util";

const { isNativeError } = types;

export { isNativeError as "Error.isError" };
