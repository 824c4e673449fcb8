/** Where the tables of topics are: a folder, or a prefix in a bucket of an S3 server. */
import { resolve } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { s3PlaceOf, storePlaceIn } from "../remote-storage/s3-place.ts";
import type { S3Place } from "../remote-storage/s3-requests.ts";

type Environment = Readonly<Record<string, string | undefined>>;

export interface TablesPlace {
  /** What engines find in front of each table's name. */
  readonly url: string;
  /** The folder; undefined for a bucket. */
  readonly folder?: string;
  readonly bucket?: S3Place;
  /** What the keys of all objects begin with. */
  readonly prefix: string;
}

/** `text`: a folder, or s3://BUCKET/PREFIX. Throws `StartError`, also if there are no credentials for the bucket. */
export function tablesPlaceOf(text: string, environment: Environment = process.env): TablesPlace {
  const inStore = storePlaceIn(text);
  if (inStore === undefined) {
    const folder = resolve(text);
    return { url: `file://${folder}`, folder, prefix: "" };
  }
  const { scheme, bucket, folders } = inStore;
  if (scheme !== "s3" || bucket === "")
    throw new StartError(
      `--tables ${text}: only folders and s3://BUCKET/PREFIX are supported, and https://… for a catalog.`,
    );
  return {
    url: ["s3:/", bucket, ...folders].join("/"),
    bucket: s3PlaceOf((key) => (key === "storage.s3.bucket.name" ? bucket : undefined), environment),
    prefix: folders.map((folder) => `${folder}/`).join(""),
  };
}
