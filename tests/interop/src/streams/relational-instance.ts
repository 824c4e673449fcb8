/**
 * An instance of the application that RelationalSmokeTest of Kafka Streams verifies: articles with the number of their
 * comments, and comments with the beginning of their article. Values are forwarded as bytes with a suffix.
 */
import { bytes, int16, int32 } from "@samsa/client";
import { Builder } from "@samsa/streams";
import { runInstance } from "./run-instance.ts";

/** An article's text starts after its key, its timestamp and the length of the text. */
const textAt = 16;
const prefixLength = 10;
const values = { key: int32, value: bytes };

const builder = new Builder();
const articles = builder.table("in-article", values);
const comments = builder.table("in-comment", values);
const counts = comments.groupBy((comment) => [articleOf(comment), 1], { key: int32, value: int16 }).count();
articles.leftJoin(counts, withCount, values).toStream().to("out-augmented-article");
// After a kill, a comment that precedes its article can get a tombstone, which the driver cannot read. The filter of a
// stored table drops only tombstones that delete nothing, so a wrong deletion still fails the test.
comments
  .join(articles, withPrefix, { ...values, on: articleOf, store: "augmented" })
  .filter(() => true)
  .toStream()
  .to("out-augmented-comment");

/** The article's key is at the end of a comment. */
function articleOf(comment: Uint8Array): number {
  return Buffer.from(comment).readInt32BE(comment.length - 4);
}

function withCount(article: Uint8Array, count: number | null): Uint8Array {
  const behind = Buffer.alloc(8);
  behind.writeBigInt64BE(BigInt(count ?? 0));
  return Buffer.concat([article, behind]);
}

function withPrefix(comment: Uint8Array, article: Uint8Array): Uint8Array {
  const prefix = article.subarray(textAt, textAt + prefixLength);
  const length = Buffer.alloc(4);
  length.writeInt32BE(prefix.length);
  return Buffer.concat([comment, length, prefix]);
}

await runInstance(builder);
