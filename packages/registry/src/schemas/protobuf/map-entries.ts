/**
 * Entry types of maps that a text declares. Message indexes count them, so the text of a compiled schema keeps those
 * that precede another nested message. A field that refers to one by its bare name is still a map. Java's clients refer
 * to them by their full names, and such fields are lists of entries.
 */
import protobuf from "protobufjs";
import type { ProtoStatement } from "./proto-statements.ts";

export function isMapEntry(type: protobuf.ReflectionObject | null): type is protobuf.Type {
  return type instanceof protobuf.Type && type.options?.map_entry === true;
}

/** Replaces `repeated TagsEntry tags` by `map<K, V> tags`. */
export function withProtoMapSyntax(statements: readonly ProtoStatement[]): readonly ProtoStatement[] {
  const entries = new Map(statements.filter(declaresEntry).map(({ tokens, body = [] }) => [tokens.at(-1), body]));
  return statements.map(({ tokens, body }) => {
    const entry = tokens[0] === "repeated" ? entries.get(tokens[1]) : undefined;
    const [key, value] = ["key", "value"].map((name) => entry && typeOfField(entry, name));
    if (key === undefined || value === undefined) return { tokens, body: body && withProtoMapSyntax(body) };
    return { tokens: ["map", "<", key, ",", value, ">", ...tokens.slice(2)], body };
  });
}

function declaresEntry({ body }: ProtoStatement): boolean {
  return body?.some(({ tokens }) => tokens.join(" ") === "option map_entry = true") === true;
}

function typeOfField(body: readonly ProtoStatement[], name: string): string | undefined {
  const { tokens = [] } = body.find((each) => each.tokens[each.tokens.indexOf("=") - 1] === name) ?? {};
  return tokens[tokens.indexOf("=") - 2];
}
