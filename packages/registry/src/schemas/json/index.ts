/** The exports for serializing values with JSON Schema. */
export { createAjv, formatValidationError } from "./json-dialects.ts";
export { parseJsonSchema, readJsonSchema } from "./json-schema.ts";
export { compileRe2Pattern } from "./property-pattern-matcher.ts";
