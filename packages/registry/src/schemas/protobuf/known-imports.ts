/** Files that any schema may import without a reference, as in Confluent's registry. */
import protobuf from "protobufjs";
import api from "protobufjs/google/protobuf/api.json" with { type: "json" };
import descriptor from "protobufjs/google/protobuf/descriptor.json" with { type: "json" };
import sourceContext from "protobufjs/google/protobuf/source_context.json" with { type: "json" };
import type from "protobufjs/google/protobuf/type.json" with { type: "json" };
import { googleTypeSchemas } from "./google-types.ts";

const files: { readonly [name: string]: object } = {
  "google/protobuf/api.proto": api,
  "google/protobuf/descriptor.proto": descriptor,
  "google/protobuf/source_context.proto": sourceContext,
  "google/protobuf/type.proto": type,
};

const texts: ReadonlyMap<string, string> = new Map([
  [
    "confluent/meta.proto",
    "package confluent; message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }",
  ],
  [
    "confluent/type/decimal.proto",
    "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }",
  ],
  ...Object.entries(googleTypeSchemas).map(
    ([name, text]) => [`google/type/${name}.proto`, `package google.type; ${text}`] as const,
  ),
]);

/** Adds the file to the root, and returns the files that it imports. Returns undefined if it is unknown. */
export function addWellKnownImport(root: protobuf.Root, name: string): readonly string[] | undefined {
  const text = texts.get(name);
  if (text !== undefined) return protobuf.parse(`syntax = "proto3"; ${text}`, root).imports ?? [];
  const file = name.startsWith("google/protobuf/") ? (files[name] ?? protobuf.common.get(name)) : undefined;
  if (file === null || file === undefined) return undefined;
  root.addJSON((file as protobuf.INamespace).nested ?? {});
  return [];
}
