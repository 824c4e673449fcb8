/** What the functions take. Written by tools/call-shapes from their declarations. */
import type { FunctionShape } from "@samsa/client/internals";

export const methodsOfRegistry: Readonly<Record<"avro" | "json" | "protobuf" | "value", FunctionShape>> = {
  "avro": {"caller":"registry.avro","parameters":[{"name":"subject","shape":"text","isOptional":false},{"name":"schema","shape":"any","isOptional":true},{"name":"options","shape":{"fields":{"references?":{"list":{"fields":{"name":"text","subject":"text","version":"number"}}},"register?":"flag","normalize?":"flag","inHeader?":"flag"}},"isOptional":true}],"isPromise":true},
  "json": {"caller":"registry.json","parameters":[{"name":"subject","shape":"text","isOptional":false},{"name":"schema","shape":"any","isOptional":true},{"name":"options","shape":{"fields":{"references?":{"list":{"fields":{"name":"text","subject":"text","version":"number"}}},"register?":"flag","normalize?":"flag","inHeader?":"flag"}},"isOptional":true}],"isPromise":true},
  "protobuf": {"caller":"registry.protobuf","parameters":[{"name":"subject","shape":"text","isOptional":false},{"name":"schema","shape":"text","isOptional":true},{"name":"options","shape":{"fields":{"references?":{"list":{"fields":{"name":"text","subject":"text","version":"number"}}},"register?":"flag","normalize?":"flag","inHeader?":"flag","message?":"text"}},"isOptional":true}],"isPromise":true},
  "value": {"caller":"registry.value","parameters":[{"name":"options","shape":{"fields":{"exactNumbers?":"flag"}},"isOptional":true}],"isPromise":false},
};
