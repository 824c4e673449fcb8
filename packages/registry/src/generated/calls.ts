/** What the functions take. Written by tools/call-shapes from their declarations. */
import type { FunctionShape } from "@samsa/client/internals";

export const methodsOfRegistry: Readonly<Record<"avro" | "json" | "protobuf" | "value", FunctionShape>> = {
  "avro": {"place":"registry.avro","parameters":[{"name":"subject","shape":"text","isOptional":false},{"name":"schema","shape":"any","isOptional":true},{"name":"options","shape":{"fields":{"references?":{"list":{"fields":{"name":"text","subject":"text","version":"number"}}},"register?":"flag","normalize?":"flag","inHeader?":"flag"}},"isOptional":true}],"isPromise":true},
  "json": {"place":"registry.json","parameters":[{"name":"subject","shape":"text","isOptional":false},{"name":"schema","shape":"any","isOptional":true},{"name":"options","shape":{"fields":{"references?":{"list":{"fields":{"name":"text","subject":"text","version":"number"}}},"register?":"flag","normalize?":"flag","inHeader?":"flag"}},"isOptional":true}],"isPromise":true},
  "protobuf": {"place":"registry.protobuf","parameters":[{"name":"subject","shape":"text","isOptional":false},{"name":"schema","shape":"text","isOptional":true},{"name":"options","shape":{"fields":{"references?":{"list":{"fields":{"name":"text","subject":"text","version":"number"}}},"register?":"flag","normalize?":"flag","inHeader?":"flag","message?":"text"}},"isOptional":true}],"isPromise":true},
  "value": {"place":"registry.value","parameters":[{"name":"options","shape":{"fields":{"exactNumbers?":"flag"}},"isOptional":true}],"isPromise":false},
};
