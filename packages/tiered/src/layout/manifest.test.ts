/** The manifests that Aiven's plug-in wrote, and ours. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readTieredFixtureFiles } from "../testing/recorded-files.ts";
import { formatSegmentManifest, parseSegmentManifest } from "./manifest.ts";

test("a remote segment's manifest gives the byte ranges of all chunks and indexes", () => {
  const files = readTieredFixtureFiles();
  const manifests = [...files.keys()].filter((name) => name.endsWith(".rsm-manifest"));
  assert.equal(manifests.length, 17);
  for (const name of manifests) {
    const { chunks, indexes } = parseSegmentManifest(files.get(name)?.toString() ?? "");
    const sizeOf = (suffix: string) => files.get(name.replace(/rsm-manifest$/, suffix))?.length;
    assert.equal(chunks.rangeOf(chunks.count - 1).to, sizeOf("log"), name);
    assert.equal(Math.max(...[...indexes.values()].map(({ to }) => to)), sizeOf("indexes"), name);
  }
});

test("remote segment manifests are written in the format of Aiven's tiered storage plug-in", () => {
  const files = readTieredFixtureFiles();
  const name = [...files.keys()].find((each) => each.includes("/00000000000000000284-") && each.endsWith("manifest"));
  const theirs = JSON.parse(files.get(name ?? "")?.toString() ?? "") as Record<string, unknown>;
  const indexes = new Map(
    (["offset", "timestamp", "producerSnapshot", "leaderEpoch"] as const).map((index, at) => [
      index,
      Buffer.alloc([24, 60, 56, 14][at] ?? 0),
    ]),
  );
  const ours = formatSegmentManifest(
    {
      partition: { topic: "orders", topicId: "k6EFdqF1SeSUB4lpgtoMyw", partition: 0 },
      ...{ id: "xrD4nxuVRc2F5uBXhC7pTg", startOffset: 284, endOffset: 461, maxTimestamp: 1767226061000, brokerId: 1 },
      ...{ createdMs: 1797898020346, sizeInBytes: 5980, hasAbortedTransactions: false },
      epochs: [
        { epoch: 0, startOffset: 284 },
        { epoch: 2, startOffset: 400 },
      ],
    },
    indexes,
  );
  const chunkIndex = {
    ...{ type: "fixed", originalChunkSize: 4194304, originalFileSize: 5980 },
    ...{ transformedChunkSize: 4194304, finalTransformedChunkSize: 5980 },
  };
  assert.equal(ours, JSON.stringify({ ...theirs, chunkIndex }));
  assert.equal(parseSegmentManifest(ours).chunks.rangeOf(0).to, 5980);
});

test("an invalid remote segment manifest is rejected", () => {
  const sizes = { originalChunkSize: 10, originalFileSize: 25, transformedChunkSize: 10, finalTransformedChunkSize: 5 };
  const manifest = (changes: object) =>
    JSON.stringify({ version: "1", chunkIndex: { type: "fixed", ...sizes }, segmentIndexes: {}, ...changes });
  assert.equal(parseSegmentManifest(manifest({})).chunks.count, 3);
  for (const text of ["", "{}", "null", manifest({ version: "2" }), manifest({ chunkIndex: null })]) {
    assert.throws(() => parseSegmentManifest(text), { name: "ProtocolError" }, text);
  }
  assert.throws(() => parseSegmentManifest(manifest({ chunkIndex: { ...sizes, originalChunkSize: 0 } })), /chunkIndex/);
  const packed = { ...sizes, type: "variable", transformedChunks: "KLUv/SAPeQAAAAAAAwAAAmgBADIAAAIj" };
  assert.equal(parseSegmentManifest(manifest({ chunkIndex: packed })).chunks.rangeOf(2).to, 616 + 616 + 50 + 547);
  assert.throws(() => parseSegmentManifest(manifest({ chunkIndex: { ...packed, originalFileSize: 35 } })), /4 chunks/);
});
