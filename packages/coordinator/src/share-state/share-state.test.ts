/** Share partition state as transcripts (`testdata/*.txt`; runtime/test-bed.ts describes the format). */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { MessageCodec } from "@samsa/protocol";
import type { CoordinatorOperation } from "../runtime/coordinator-operation.ts";
import { CoordinatorTestBed, type TranscriptOperation } from "../runtime/test-bed.ts";
import { deleteShareState } from "./delete-state.ts";
import { initializeShareState } from "./initialize-state.ts";
import { readShareState } from "./read-state.ts";
import { readShareStateSummary } from "./read-summary.ts";
import { ShareCoordinatorState } from "./share-state.ts";
import { type ShareStateRecord, shareStateRecordSerde } from "./share-state-record.ts";
import { writeShareState } from "./write-state.ts";

const defaults = {
  ...{ groupId: "g", topicId: "t".padEnd(22, "A"), partition: 0 },
  ...{ stateEpoch: 1, leaderEpoch: 0, startOffset: -1, finishedCount: 0, batches: [] },
};

/** Requests in transcripts may omit fields that have a default. */
const request: MessageCodec<unknown> = {
  ...{ name: "request", apiKey: -1, type: "data", lowestVersion: 0, highestVersion: 0, flexibleFrom: 0 },
  encode: (writer, _version, given) => writer.string(JSON.stringify(given), "request"),
  decode: (reader) => ({ ...defaults, ...JSON.parse(reader.string("request")) }),
};

type Operation<Request, Response> = CoordinatorOperation<ShareCoordinatorState, ShareStateRecord, Request, Response>;

/** Shows error codes as names. */
function transcript<Request, Response>(
  operation: Operation<Request, Response>,
): TranscriptOperation<ShareCoordinatorState, ShareStateRecord> {
  const formatted = (response: unknown) => (typeof response === "number" ? { errorCode: response } : response);
  const whole: Operation<Request, unknown> = {
    handle(state, given, context) {
      const result = operation.handle(state, given, context);
      return { ...result, response: formatted(result.response) };
    },
    refuse: (given, error, context) => formatted(operation.refuse(given, error, context)),
  };
  return { operation: whole, request };
}

const operations = {
  initialize: transcript(initializeShareState),
  read: transcript(readShareState),
  summary: transcript(readShareStateSummary),
  write: transcript(writeShareState),
  delete: transcript(deleteShareState),
};

function bed(): CoordinatorTestBed<ShareCoordinatorState, ShareStateRecord> {
  const coordinator = new CoordinatorTestBed<ShareCoordinatorState, ShareStateRecord>({
    serde: shareStateRecordSerde,
    needsCommittedLog: true,
    createState: (services) =>
      new ShareCoordinatorState(services, {
        settings: () => ({ updatesPerSnapshot: 2, coldSnapshotIntervalMs: 300_000, pruneIntervalMs: 300_000 }),
        deleteRecordsBefore: (offset) => coordinator.note(`records before ${offset} are deleted`),
      }),
    operations,
  });
  coordinator.setTopics({ t: 2 });
  return coordinator;
}

const transcripts = join(import.meta.dirname, "testdata");
for (const file of readdirSync(transcripts)) {
  test(`the share coordinator matches the transcript: ${file.replace(".txt", "").replaceAll("-", " ")}`, async () => {
    const path = join(transcripts, file);
    const transcript = readFileSync(path, "utf8");
    const played = await bed().play(transcript);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, played);
    else assert.equal(played, transcript);
  });
}

test("the share state of a topic that was deleted while no coordinator ran is removed when a coordinator loads it", async () => {
  const coordinator = bed();
  await coordinator.play('initialize a {"startOffset":0}');
  coordinator.runtime.end(0);
  coordinator.setTopics({});
  assert.match(await coordinator.play("restart"), /log: \{"type":"ShareSnapshot",.*"value":null\}/);
});
