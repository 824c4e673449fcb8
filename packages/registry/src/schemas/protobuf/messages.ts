/** Finds messages by their indexes, as contained in records. */
import protobuf from "protobufjs";
import type { ProtobufSchema } from "./protobuf-schema.ts";

export function nestedMessageTypesOf(type: protobuf.Type): readonly protobuf.Type[] {
  return type.nestedArray.filter((each) => each instanceof protobuf.Type);
}

/** Throws if there is no such message. */
export function messageTypeAtIndexes({ messages }: ProtobufSchema, indexes: readonly number[]): protobuf.Type {
  let among = messages;
  let found: protobuf.Type | undefined;
  for (const index of indexes) {
    found = among[index];
    if (found === undefined) throw new Error(`the schema has no message with the indexes ${indexes.join(", ")}`);
    among = nestedMessageTypesOf(found);
  }
  return found as protobuf.Type;
}

/** Without a name it is the first message. Throws if there is no such message. */
export function messageTypeByName({ messages, packageName }: ProtobufSchema, name: string | undefined): protobuf.Type {
  const first = messages.find((message) => !("group" in message && message.group));
  if (first === undefined) throw new Error("the Protobuf schema defines no message type");
  if (name === undefined) return first;
  const local = packageName !== "" && name.startsWith(`${packageName}.`) ? name.slice(packageName.length + 1) : name;
  const [outer, ...inner] = local.split(".");
  let found: protobuf.ReflectionObject | null | undefined = messages.find((message) => message.name === outer);
  for (const each of inner) found = found instanceof protobuf.Type ? found.get(each) : undefined;
  if (found instanceof protobuf.Type) return found;
  throw new Error(`the schema has no message ${name}; it has ${messages.map((message) => message.name).join(", ")}`);
}

/** The name in the schema. The library's `name` is in camel case. */
export function protoFieldNameOf(field: protobuf.Field): string {
  return (field as protobuf.Field & { readonly protoName?: string }).protoName ?? field.name;
}
