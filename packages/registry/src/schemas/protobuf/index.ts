/** The exports for serializing Protobuf values. */
export { isMapEntry } from "./map-entries.ts";
export { messageTypeAtIndexes, messageTypeByName, nestedMessageTypesOf, protoFieldNameOf } from "./messages.ts";
export { type ProtobufSchema, parseProtobuf } from "./protobuf-schema.ts";
