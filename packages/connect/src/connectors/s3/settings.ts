/** The settings of the connector `s3`. Where Confluent's sink for S3 has the same, they have its names. */
import { hasParentSegment } from "@samsa/env";
import type { SettingRules, Settings } from "../../connector/index.ts";

const lastName = (name: string): string => name.slice(name.lastIndexOf(".") + 1);

const wrongKeyPart = (part: string): string | undefined =>
  hasParentSegment(part) ? "The names of objects cannot have .. as a folder." : undefined;

export const s3SettingDefinitions = {
  url: {
    type: "string",
    optional: true,
    importance: "high",
    group: "Store",
    doc: "Where the objects go: s3://BUCKET/PREFIX, or a folder that --files has named.",
    check: (url: string) =>
      /^s3:\/\/[^/]|^(?![a-z][a-z\d+.-]*:\/\/)./i.test(url)
        ? wrongKeyPart(/^s3:/i.test(url) ? url : "")
        : "The value is neither s3://BUCKET/PREFIX nor a folder.",
  },
  "s3.bucket.name": {
    type: "string",
    optional: true,
    importance: "medium",
    group: "Store",
    doc: "The bucket, instead of url.",
    check: wrongKeyPart,
  },
  "store.url": {
    type: "string",
    optional: true,
    importance: "medium",
    group: "Store",
    doc: "The address of an S3 server that is not AWS, such as http://localhost:9000.",
    check: (url: string) =>
      /^https?:$/.test(URL.parse(url)?.protocol ?? "") ? undefined : "The value is not an HTTP URL.",
  },
  "s3.region": {
    type: "string",
    optional: true,
    importance: "medium",
    group: "Store",
    doc: "The region of the bucket.",
  },
  "s3.path.style.access.enabled": {
    type: "boolean",
    default: true,
    importance: "low",
    group: "Store",
    doc: "Whether other servers than AWS have the bucket in the path, and not in the name of the host.",
  },
  "aws.access.key.id": {
    type: "string",
    optional: true,
    importance: "medium",
    group: "Store",
    doc: "The access key. Without it, the worker's variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY count.",
  },
  "aws.secret.access.key": {
    type: "password",
    optional: true,
    importance: "medium",
    group: "Store",
    doc: "Its secret.",
  },
  "topics.dir": {
    type: "string",
    default: "topics",
    importance: "low",
    group: "Objects",
    doc: "The first part of the objects' names.",
    check: wrongKeyPart,
  },
  "folder.topic": {
    type: "string",
    optional: true,
    values: ["routed", "original"],
    importance: "low",
    group: "Objects",
    doc: "Whether folders are named by the topic after or before the transforms. By default routed, but a connector of Samsa 0.4 keeps the folders that it has last used.",
  },
  "directory.delim": {
    type: "string",
    default: "/",
    importance: "low",
    group: "Objects",
    doc: "The separator between folders.",
    check: wrongKeyPart,
  },
  "file.delim": {
    type: "string",
    default: "+",
    importance: "low",
    group: "Objects",
    doc: "The separator between topic, partition and offset.",
    check: wrongKeyPart,
  },
  "filename.offset.zero.pad.width": {
    type: "int",
    default: 10,
    min: 0,
    max: 19,
    importance: "low",
    group: "Objects",
    doc: "The least number of digits of the offset.",
  },
  "format.class": {
    type: "string",
    default: "JsonFormat",
    importance: "high",
    group: "Objects",
    doc: "JsonFormat writes a line of JSON for each record, CsvFormat a row.",
    check: (name: string) =>
      ["JsonFormat", "CsvFormat"].includes(lastName(name)) ? undefined : `${name} is not one of JsonFormat, CsvFormat.`,
  },
  "format.output.fields": {
    type: "list",
    default: ["value"],
    values: ["key", "value", "offset", "timestamp", "headers"],
    importance: "medium",
    group: "Objects",
    doc: "What is written of a record. With more than the value, each is a field.",
  },
  "s3.compression.type": {
    type: "string",
    default: "none",
    values: ["none", "gzip"],
    importance: "medium",
    group: "Objects",
    doc: "Whether objects are compressed.",
  },
  "flush.size": {
    type: "int",
    default: 10_000,
    min: 1,
    importance: "high",
    group: "Rotation",
    doc: "The maximum number of records in an object.",
  },
  "flush.bytes": {
    type: "int",
    default: 16 * 1024 * 1024,
    min: 1,
    max: 256 * 1024 * 1024,
    importance: "medium",
    group: "Rotation",
    doc: "The size in bytes, before compression, at which an object is full.",
  },
  "rotate.interval.ms": {
    type: "long",
    default: -1,
    importance: "medium",
    group: "Rotation",
    doc: "The longest time between the timestamps of an object's first and last record; -1: no limit.",
  },
  "rotate.schedule.interval.ms": {
    type: "long",
    default: 300_000,
    importance: "medium",
    group: "Rotation",
    doc: "After this time an object is written although it is not full; -1: it waits for more records.",
  },
  "partitioner.class": {
    type: "string",
    default: "DefaultPartitioner",
    importance: "low",
    group: "Objects",
    doc: "Only DefaultPartitioner: objects are named by topic, partition and offset.",
    check: (name: string) =>
      lastName(name) === "DefaultPartitioner" ? undefined : `${name} is not DefaultPartitioner.`,
  },
  "behavior.on.null.values": {
    type: "string",
    default: "ignore",
    values: ["fail", "ignore", "write"],
    importance: "low",
    group: "Objects",
    doc: "What to do with a record without a value, such as a deletion.",
  },
} as const;

export const s3SettingRules: SettingRules = {
  ignored: [
    ...["storage.class", "s3.part.size", "s3.part.retries", "s3.retry.backoff.ms", "s3.http.*", "s3.wan.mode"],
    ...["schema.compatibility", "schemas.cache.config", "retry.backoff.ms", "enhanced.avro.schema.support"],
    ...["s3.object.tagging", "allow.optional.map.keys", "confluent.*", "format.bytearray.*", "locale", "timezone"],
    "shutdown.timeout.ms",
  ],
  refused: {
    "path.format": "Objects are named by topic, partition and offset.",
    "partition.*": "Objects are named by topic, partition and offset.",
    "timestamp.*": "Objects are named by topic, partition and offset.",
    "s3.credentials.provider.*": "Java classes cannot be loaded.",
    "s3.compression.level": "gzip always uses its default level.",
    "s3.ssea.name": "The bucket's encryption settings apply.",
    "s3.sse.*": "The bucket's encryption settings apply.",
    "s3.acl.canned": "The bucket's settings apply.",
    "store.kafka.keys": "format.output.fields=key,value writes the keys.",
    "store.kafka.headers": "format.output.fields=value,headers writes the headers.",
  },
};

export type S3Settings = Settings<typeof s3SettingDefinitions>;

export function isCsvFormat(config: S3Settings): boolean {
  return lastName(config["format.class"]) === "CsvFormat";
}
