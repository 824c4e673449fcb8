/**
 * Prints the branch coverage of the decoders (all generated read functions, and the Reader) with golden vectors, random
 * messages, truncated messages, misplaced tags and mutated frames. Exits with code 1 if it is below 95%. Branches are
 * V8's: every block and function that it counts separately.
 */
import { type Profiler, Session } from "node:inspector/promises";
import * as fc from "fast-check";
import { isFlexibleVersion } from "../generator/schema.ts";
import { ProtocolError } from "../src/protocol-error.ts";
import { Reader } from "../src/reader.ts";
import { type AnyMessage, loadAllMessageCodecs, type SchemaAndCodec } from "./all-codecs.ts";
import { arbitraryMessage } from "./arbitrary-messages.ts";
import { FrameMutator, loadFrameCorpus, SeededRandomIntegers } from "./frame-corpus.ts";
import { encodeBySchema } from "./schema-encoder.ts";

const requiredPercent = 95;
const seed = 20261;
const samplesPerVersion = 24;
const mutatedFrames = 300_000;
/** Messages are truncated at each of their first bytes, up to this number. */
const cutBytesMax = 120;
const tagsMax = 12;

let decodings = 0;

function decode({ codec }: Pick<SchemaAndCodec, "codec">, version: number, bytes: Buffer): AnyMessage | undefined {
  decodings++;
  try {
    return codec.decode(new Reader(bytes), version);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return undefined;
  }
}

async function decodeVersion(each: SchemaAndCodec, version: number): Promise<void> {
  const { schema } = each;
  for (const message of await fc.sample(arbitraryMessage(schema, version), { numRuns: samplesPerVersion, seed })) {
    const bytes = encodeBySchema(schema, version, message);
    decode(each, version, bytes);
    for (let cut = 0; cut < Math.min(cutBytesMax, bytes.length); cut++) decode(each, version, bytes.subarray(0, cut));
    if (isFlexibleVersion(schema, version)) decodeWithTags(each, version, message);
  }
}

/** Adds known and unknown tags to structs and versions that may not have them, with values that may not fit. */
function decodeWithTags(each: SchemaAndCodec, version: number, message: AnyMessage): void {
  for (let tag = 0; tag < tagsMax; tag++) {
    for (const value of [Buffer.alloc(0), Buffer.of(0), Buffer.of(1, 0)]) {
      const unknownTaggedFields = new Map([[tag, value]]);
      decode(each, version, encodeBySchema(each.schema, version, message, { unknownTaggedFields }));
    }
  }
}

async function exercise(): Promise<void> {
  const codecs = await loadAllMessageCodecs();
  for (const each of codecs.values()) {
    decode(each, each.schema.versions.highest + 1, Buffer.alloc(0));
    for (let { lowest: version } = each.schema.versions; version <= each.schema.versions.highest; version++) {
      await decodeVersion(each, version);
    }
  }
  const corpus = await loadFrameCorpus();
  for (const frame of corpus) decode(frame, frame.version, frame.bytes.subarray(frame.bodyStart));
  const numbers = new SeededRandomIntegers(seed);
  const mutator = new FrameMutator(numbers, corpus);
  for (let index = 0; index < mutatedFrames; index++) {
    const frame = corpus[index % corpus.length];
    if (frame === undefined) throw new Error("no corpus");
    decode(frame, frame.version, mutator.mutate(frame.bytes.subarray(frame.bodyStart), 0));
  }
}

interface FileCoverage {
  readonly file: string;
  branches: number;
  uncovered: string[];
}

const isDecoding = (name: string): boolean => /^(read|default)[A-Z]|^decode$/.test(name);

function summarize(result: readonly Profiler.ScriptCoverage[]): FileCoverage[] {
  const files: FileCoverage[] = [];
  for (const { url, functions } of result) {
    const file = /packages\/protocol\/(src\/(?:messages\/.*|reader|structs)\.ts)$/.exec(url)?.[1];
    if (file === undefined) continue;
    const coverage: FileCoverage = { file, branches: 0, uncovered: [] };
    for (const { functionName, ranges } of functions) {
      if (file !== "src/reader.ts" && !isDecoding(functionName)) continue;
      coverage.branches += ranges.length;
      for (const { startOffset, count } of ranges) {
        if (count === 0) coverage.uncovered.push(`${functionName} at ${startOffset}`);
      }
    }
    files.push(coverage);
  }
  return files;
}

async function measured(run: () => Promise<void>): Promise<readonly Profiler.ScriptCoverage[]> {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  await run();
  const { result } = await session.post("Profiler.takePreciseCoverage");
  session.disconnect();
  return result;
}

Error.stackTraceLimit = 0;
const files = summarize(await measured(exercise));
const branches = files.reduce((sum, file) => sum + file.branches, 0);
const uncovered = files.reduce((sum, file) => sum + file.uncovered.length, 0);
const percent = (100 * (branches - uncovered)) / branches;
for (const file of files.filter((each) => each.uncovered.length > 0)) {
  console.log(
    `  ${file.file}: ${file.uncovered.length} of ${file.branches} not reached: ${file.uncovered.slice(0, 4).join(", ")}`,
  );
}
console.log(
  `decoders: ${branches - uncovered} of ${branches} branches in ${files.length} files, ${percent.toFixed(2)}%`,
);
console.log(`(${decodings} decodings; at least ${requiredPercent}% required)`);
process.exitCode = percent >= requiredPercent && files.length > 280 ? 0 : 1;
