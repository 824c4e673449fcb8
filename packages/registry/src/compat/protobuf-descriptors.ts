/** Compiled schemas as an earlier release printed them, whose texts are still stored. */
import type { Descriptor, Field, Message } from "../schemas/protobuf/descriptors.ts";

/** An earlier release moved groups and entry types, and dropped the features of editions. */
export function toLegacyDescriptor(given: Descriptor): Descriptor {
  const file: Descriptor = JSON.parse(JSON.stringify(given, (key, value) => (key === "features" ? undefined : value)));
  const messageType = (file.messageType ?? []).map(withMovedGroups);
  return { ...file, messageType, extension: withoutGroupTypes(file.extension) };
}

/** Groups that precede all messages are printed among the fields, and entry types that follow them as maps. */
function withMovedGroups(message: Message): Message {
  const groups = (message.field ?? [])
    .filter(({ type }) => type === "TYPE_GROUP")
    .map(({ typeName = "" }) => typeName.split(".").at(-1));
  const rankOf = ({ name = "", options }: Message) => (groups.includes(name) ? 0 : options?.mapEntry === true ? 2 : 1);
  const nestedType = (message.nestedType ?? []).map(withMovedGroups).sort((a, b) => rankOf(a) - rankOf(b));
  return { ...message, nestedType, extension: withoutGroupTypes(message.extension) };
}

/** An earlier release printed the group of an extension without its type, and the type as a message. */
const withoutGroupTypes = (extensions: readonly Field[] = []): readonly Field[] =>
  extensions.map((field) => (field.type === "TYPE_GROUP" ? { ...field, typeName: "" } : field));
