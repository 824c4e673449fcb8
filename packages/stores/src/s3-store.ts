/**
 * An object store in a bucket of an S3 server. Large objects are sent in parts, each with its CRC-32C, which the server
 * checks; a part that failed is read and sent again. A server that refuses CRC-32C gets MD5.
 */
import { hash } from "node:crypto";
import { type ObjectContent, type ObjectStore, ObjectStoreError, type StoredObject, type World } from "@samsa/env";
import { crc32c } from "@samsa/protocol/records";
import { notImplemented, S3ResponseError, xmlElementTexts } from "./s3-failures.ts";
import { type S3ClientOptions, S3HttpClient, type S3Location } from "./s3-requests.ts";

/** S3 requires at least 5 MiB, and at most 10,000 parts. */
const partBytes = 16 * 1024 * 1024;
const deletedAtOnceMax = 8;
const preconditionFailed = 412;

type Checksum = "CRC32C" | "MD5";

export class S3Store implements ObjectStore {
  readonly location: string;
  readonly #requests: S3HttpClient;
  #checksum: Checksum = "CRC32C";

  constructor(world: World, location: S3Location, options: S3ClientOptions = {}) {
    this.location = `s3://${location.bucket}`;
    this.#requests = new S3HttpClient(world, location, options);
  }

  async put(key: string, content: ObjectContent): Promise<void> {
    if (content.sizeInBytes > partBytes) {
      await this.#withChecksum((checksum) => this.#putParts(key, content, checksum));
      return;
    }
    const body = Buffer.allocUnsafe(content.sizeInBytes);
    await content.read(body, 0);
    await this.#withChecksum((checksum) =>
      this.#requests.send({ method: "PUT", key, body, headers: checksumOf(body, checksum) }),
    );
  }

  async putNew(key: string, body: Buffer): Promise<boolean> {
    try {
      const { status } = await this.#withChecksum((checksum) => {
        const headers = { ...checksumOf(body, checksum), "if-none-match": "*" };
        return this.#requests.send({ method: "PUT", key, body, headers, accepts: preconditionFailed });
      });
      return status !== preconditionFailed;
    } catch (error) {
      if (!(error instanceof S3ResponseError) || error.status !== notImplemented) throw error;
      const message = `the store has no conditional writes (If-None-Match): ${error.message}`;
      throw new ObjectStoreError("refused", message, { cause: error });
    }
  }

  /** Servers refuse an unknown checksum with 400 or 501, and each has its own code for it. */
  async #withChecksum<Result>(write: (checksum: Checksum) => Promise<Result>): Promise<Result> {
    const checksum = this.#checksum;
    try {
      return await write(checksum);
    } catch (error) {
      const isRefused = error instanceof S3ResponseError && (error.status === 400 || error.status === notImplemented);
      if (!isRefused || error.problem !== "refused" || checksum === "MD5") throw error;
    }
    const result = await write("MD5");
    this.#checksum = "MD5";
    return result;
  }

  async #putParts(key: string, content: ObjectContent, checksum: Checksum): Promise<void> {
    const headers = checksum === "MD5" ? {} : { "x-amz-checksum-algorithm": checksum };
    const created = await this.#requests.send({ method: "POST", key, query: { uploads: "" }, headers });
    const [uploadId] = xmlElementTexts(created.body.toString(), "UploadId");
    if (uploadId === undefined)
      throw new ObjectStoreError("unavailable", `${this.location} returned no upload id for ${key}`);
    try {
      const parts: string[] = [];
      const buffer = Buffer.allocUnsafe(partBytes);
      for (let position = 0; position < content.sizeInBytes; position += partBytes) {
        const body = buffer.subarray(0, Math.min(partBytes, content.sizeInBytes - position));
        await content.read(body, position);
        const partNumber = String(parts.length + 1);
        const sum = checksumOf(body, checksum);
        const query = { partNumber, uploadId };
        const { headers: response } = await this.#requests.send({ method: "PUT", key, query, body, headers: sum });
        const crc = checksum === "MD5" ? "" : `<ChecksumCRC32C>${sum["x-amz-checksum-crc32c"]}</ChecksumCRC32C>`;
        parts.push(`<Part><PartNumber>${partNumber}</PartNumber><ETag>${response.etag}</ETag>${crc}</Part>`);
      }
      const body = Buffer.from(`<CompleteMultipartUpload>${parts.join("")}</CompleteMultipartUpload>`);
      const completed = await this.#requests.send({ method: "POST", key, query: { uploadId }, body });
      // The status may be 200 although the upload failed.
      const [code] = xmlElementTexts(completed.body.toString(), "Code");
      if (code !== undefined)
        throw new ObjectStoreError("unavailable", `${this.location} did not complete the upload of ${key}: ${code}`);
    } catch (error) {
      // Parts of an upload that is neither completed nor aborted would be paid for ever.
      await this.#requests.send({ method: "DELETE", key, query: { uploadId } }).catch(() => {});
      throw error;
    }
  }

  async get(key: string, range?: { readonly from: number; readonly to: number }): Promise<Buffer> {
    const headers = range === undefined ? {} : { range: `bytes=${range.from}-${range.to - 1}` };
    const { body } = await this.#requests.send({ method: "GET", key, headers });
    return body;
  }

  async delete(keys: readonly string[]): Promise<void> {
    for (let first = 0; first < keys.length; first += deletedAtOnceMax) {
      const some = keys.slice(first, first + deletedAtOnceMax);
      await Promise.all(some.map((key) => this.#deleteOne(key)));
    }
  }

  async #deleteOne(key: string): Promise<void> {
    try {
      await this.#requests.send({ method: "DELETE", key });
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || error.problem !== "missing") throw error;
    }
  }

  async *list(prefix: string): AsyncIterable<StoredObject> {
    for (let token: string | undefined = ""; token !== undefined;) {
      const more = token === "" ? {} : { "continuation-token": token };
      const query = { "list-type": "2", prefix, ...more };
      const xml: string = (await this.#requests.send({ method: "GET", key: "", query })).body.toString();
      const sizes = xmlElementTexts(xml, "Size");
      for (const [at, key] of xmlElementTexts(xml, "Key").entries()) yield { key, sizeInBytes: Number(sizes[at]) };
      token = xmlElementTexts(xml, "NextContinuationToken")[0] || undefined;
      // A server that only has the first version of ListObjects responds like this.
      if (token === undefined && xmlElementTexts(xml, "IsTruncated")[0] === "true")
        throw new ObjectStoreError(
          "refused",
          `${this.location} returned a truncated list without a continuation token`,
        );
    }
  }
}

function checksumOf(body: Buffer, checksum: Checksum): Record<string, string> {
  if (checksum === "MD5") return { "content-md5": hash("md5", body, "base64") };
  const crc = Buffer.allocUnsafe(4);
  crc.writeUInt32BE(crc32c(body));
  return { "x-amz-checksum-crc32c": crc.toString("base64") };
}
