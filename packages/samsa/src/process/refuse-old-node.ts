/**
 * Imported first by the package's entry points: refuses an outdated Node before a missing API causes an obscure error.
 */
import { nodeVersionError } from "./node-version.ts";

const refusal = nodeVersionError();
if (refusal !== undefined) throw new Error(refusal);
