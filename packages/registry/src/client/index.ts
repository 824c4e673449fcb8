export { defaultSchemasTopic, topicOfSubject } from "../records/subject-name.ts";
export { toPortableSchemaText } from "../schemas/json-text.ts";
export { InvalidSchema } from "../schemas/schema.ts";
export { RegistryApi } from "./registry-api.ts";
export { RegistryError } from "./registry-error.ts";
export { type RegistryOptions, resolveRegistryOptions } from "./registry-options.ts";
