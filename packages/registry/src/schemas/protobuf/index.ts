/** The exports for serializing Protobuf values. */
export { isMapEntry } from "./map-entries.ts";
export { messageAt, messageNamed, nestedMessages, protoNameOf } from "./messages.ts";
export { type ProtobufSchema, parseProtobuf } from "./protobuf-schema.ts";
