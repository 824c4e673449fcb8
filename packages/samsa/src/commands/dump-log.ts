/**
 * `samsa dump-log`: Kafka's kafka-dump-log.sh, with its options and its output format. As in Kafka, mismatches go to
 * standard error at the end. The exit code is 1 if a file cannot be read; mismatches alone leave it 0.
 */
import { resolve } from "node:path";
import { resolveFromCallerDirectory, StartError } from "@samsa/commands/calling";
import { type BufferPool, createBufferPool, createRealWorld, FileSystemError, silentLogger } from "@samsa/env";
import { portablePath } from "@samsa/env/platform";
import {
  LogVerificationReport,
  logSuffix,
  offsetIndexSuffix,
  snapshotSuffix,
  timeIndexSuffix,
  transactionIndexSuffix,
  verifyLogFilesAtPath,
} from "@samsa/log/inspect";
import { groupRecords, shareRecords, transactionRecords } from "@samsa/protocol/coordinator-records";
import { createCoordinatorRecordFormatter } from "../dump-log/coordinator-record-formatter.ts";
import { checkpointSuffix, dumpBatches, type OffsetGaps } from "../dump-log/dump-batches.ts";
import {
  dumpOffsetIndex,
  dumpTimeIndex,
  dumpTransactionIndex,
  type IndexMismatches,
  type TimeIndexErrors,
} from "../dump-log/dump-indexes.ts";
import { type DumpContext, DumpError, fileNameOf } from "../dump-log/dump-options.ts";
import { dumpProducerSnapshot } from "../dump-log/dump-producers.ts";
import { formatRemoteLogRecord } from "../dump-log/format-remote-log-record.ts";
import { LineWriter } from "../dump-log/line-writer.ts";
import { formatMetadataRecord, formatPlainRecord, type RecordFormatter } from "../dump-log/record-contents.ts";
import { formatVerificationReport } from "../dump-log/verify-report.ts";

export interface DumpLogOptions {
  readonly files: string;
  readonly printDataLog?: true;
  readonly deepIteration?: true;
  readonly indexSanityCheck?: true;
  readonly verifyIndexOnly?: true;
  readonly clusterMetadataDecoder?: true;
  readonly skipRecordMetadata?: true;
  readonly maxMessageSize: number;
  readonly maxBytes: number;
  readonly offsetsDecoder?: true;
  readonly transactionLogDecoder?: true;
  readonly shareGroupStateDecoder?: true;
  readonly remoteLogMetadataDecoder?: true;
  readonly keyDecoderClass?: string | true;
  readonly valueDecoderClass?: string | true;
}

const noLimit = 0x7fffffff;
const poolBytesMax = 64 * 1024 * 1024;

function newPool(): BufferPool {
  return createBufferPool({ bytesMax: poolBytesMax });
}

interface Findings {
  readonly mismatches: Map<string, IndexMismatches>;
  readonly timeErrors: Map<string, TimeIndexErrors>;
  readonly gaps: Map<string, OffsetGaps>;
}

/** `--verify`. Returns the exit code. */
export async function verifyLogs(paths: readonly string[]): Promise<number> {
  const writer = new LineWriter();
  const world = createRealWorld({ logger: silentLogger });
  try {
    const found = new LogVerificationReport();
    for (const path of paths) {
      const report = await verifyLogFilesAtPath(
        { world, pool: newPool() },
        portablePath(resolve(resolveFromCallerDirectory(path))),
      );
      if (report === undefined) found.wrongFile(path, "found nothing to check");
      else found.add(report.found);
      if (report?.isStopped === false)
        writer.line(
          `${path}: the broker is running or was not stopped cleanly; an incomplete batch at the end is only reported as a note`,
        );
    }
    for (const line of formatVerificationReport(found)) writer.line(line);
    return found.problems.length === 0 ? 0 : 1;
  } catch (error) {
    if (!(error instanceof FileSystemError)) throw error;
    writer.stderr(error.message);
    return 1;
  } finally {
    writer.flush();
  }
}

/** Returns the exit code. Throws `StartError`. */
export async function dumpLog(options: DumpLogOptions): Promise<number> {
  refuseUnbuilt(options);
  const writer = new LineWriter();
  const decodeContents = decoderOf(options);
  const printsRecords = options.printDataLog === true || decodeContents !== formatPlainRecord;
  const tools: DumpContext = {
    files: createRealWorld({ logger: silentLogger }).files,
    pool: newPool(),
    print: (line) => writer.line(line),
    options: {
      printsRecords,
      isDeep: printsRecords || options.deepIteration === true,
      skipsRecordMetadata: options.skipRecordMetadata === true,
      decodeContents,
      indexSanityOnly: options.indexSanityCheck === true,
      verifyIndexOnly: options.verifyIndexOnly === true,
      messageBytesMax: options.maxMessageSize,
      bytesMax: options.maxBytes === noLimit ? Number.POSITIVE_INFINITY : options.maxBytes,
    },
  };
  const findings: Findings = { mismatches: new Map(), timeErrors: new Map(), gaps: new Map() };
  try {
    for (const file of options.files.split(",")) await dumpFile(file, tools, findings, writer);
    printFindings(findings, writer);
    return 0;
  } catch (error) {
    if (!(error instanceof DumpError || error instanceof FileSystemError)) throw error;
    writer.stderr(error.message);
    return 1;
  } finally {
    writer.flush();
  }
}

/** If several decoders are requested, the first one in Kafka's order is used. */
function decoderOf(options: DumpLogOptions): RecordFormatter {
  if (options.offsetsDecoder === true) return createCoordinatorRecordFormatter(groupRecords);
  if (options.transactionLogDecoder === true) return createCoordinatorRecordFormatter(transactionRecords);
  if (options.clusterMetadataDecoder === true) return formatMetadataRecord;
  if (options.remoteLogMetadataDecoder === true) return formatRemoteLogRecord;
  if (options.shareGroupStateDecoder === true) return createCoordinatorRecordFormatter(shareRecords);
  return formatPlainRecord;
}

function refuseUnbuilt(options: DumpLogOptions): void {
  if (options.keyDecoderClass !== undefined || options.valueDecoderClass !== undefined)
    throw new StartError(
      "--key-decoder-class and --value-decoder-class are not supported: Java classes cannot be loaded. Keys and values are printed as UTF-8.",
    );
}

async function dumpFile(given: string, tools: DumpContext, findings: Findings, writer: LineWriter): Promise<void> {
  // The path is printed as Java normalizes it.
  const shown = given.replace(/\/+/g, "/").replace(/(.)\/$/, "$1");
  tools.print(`Dumping ${shown}`);
  const name = fileNameOf(portablePath(shown));
  const path = portablePath(resolveFromCallerDirectory(shown));
  const absolute = resolve(path);
  const print = (line: string): void => tools.print(line.startsWith(path) ? shown + line.slice(path.length) : line);
  const own = { ...tools, print };
  switch (name.slice(Math.max(0, name.lastIndexOf(".")))) {
    case logSuffix:
    case checkpointSuffix:
      note(findings.gaps, absolute, await dumpBatches(path, tools));
      break;
    case offsetIndexSuffix:
      note(findings.mismatches, absolute, await dumpOffsetIndex(path, own));
      break;
    case timeIndexSuffix:
      findings.timeErrors.set(absolute, await dumpTimeIndex(path, own));
      break;
    case snapshotSuffix:
      if (!(await dumpProducerSnapshot(path, tools))) writer.stderr(`${shown}: the snapshot is corrupt`);
      break;
    case transactionIndexSuffix:
      await dumpTransactionIndex(path, tools);
      break;
    default:
      writer.stderr(`Ignoring unknown file ${shown}`);
  }
}

function note(noted: Map<string, Map<number, number>>, path: string, pairs: Map<number, number>): void {
  if (pairs.size > 0) noted.set(path, new Map([...(noted.get(path) ?? []), ...pairs]));
}

function printFindings({ mismatches, timeErrors, gaps }: Findings, writer: LineWriter): void {
  for (const [path, pairs] of mismatches) {
    writer.stderr(`Mismatches in :${path}`);
    for (const [indexed, found] of [...pairs].sort(([left], [right]) => right - left))
      writer.stderr(`  Index offset: ${indexed}, log offset: ${found}`);
  }
  printTimestampErrors(timeErrors, writer);
  for (const [path, pairs] of gaps) {
    writer.stderr(`Non-consecutive offsets in ${path}`);
    for (const [first, second] of [...pairs].sort(([left], [right]) => left - right))
      writer.stderr(`  ${first} is followed by ${second}`);
  }
}

function printTimestampErrors(timeErrors: ReadonlyMap<string, TimeIndexErrors>, writer: LineWriter): void {
  for (const [path, { mismatched }] of timeErrors) {
    if (mismatched.length > 0) writer.stderr(`Found timestamp mismatch in :${path}`);
    for (const { indexed, found } of mismatched)
      writer.stderr(`  Index timestamp: ${indexed}, log timestamp: ${found}`);
  }
  for (const [path, { outOfOrder }] of timeErrors) {
    if (outOfOrder.length > 0) writer.stderr(`Found out of order timestamp in :${path}`);
    for (const { indexed, previous } of outOfOrder)
      writer.stderr(`  Index timestamp: ${indexed}, Previously indexed timestamp: ${previous}`);
  }
  for (const [path, { notFound }] of timeErrors) {
    if (notFound.length > 0) writer.stderr(`The following indexed offsets are not found in :${path}`);
    for (const { indexed, found } of notFound) writer.stderr(`Indexed offset: ${indexed}, found log offset: ${found}`);
  }
}
