/** The exports for serializing values with JSON Schema. */
export { createAjv, validationMessage } from "./json-dialects.ts";
export { parseJsonSchema, readSchema } from "./json-schema.ts";
export { compileRe2Pattern } from "./property-pattern-matcher.ts";
