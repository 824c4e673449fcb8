export { plainText } from "../schemas/json-text.ts";
export { InvalidSchema } from "../schemas/schema.ts";
export { schemasTopicDefault, topicOfSubject } from "../state/subject-name.ts";
export { RegistryApi } from "./registry-api.ts";
export { RegistryError } from "./registry-error.ts";
export { type RegistryOptions, registrySettings } from "./registry-options.ts";
