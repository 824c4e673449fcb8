/**
 * The guarantees for state machines, tested with a register that requests write to, on a log that can be slow, full or
 * broken.
 */
import assert from "node:assert";
import { mock, test } from "node:test";
import { errorCode } from "@samsa/protocol";
import type { CoordinatorOperation } from "./coordinator-operation.ts";
import type { CoordinatorServices, CoordinatorState, ProducerIdAndEpoch, ReplayContext } from "./coordinator-state.ts";
import type { RecordSerde } from "./record-serde.ts";
import { CoordinatorTestBed } from "./test-bed.ts";

const serde: RecordSerde<string> = {
  encode: (record) => ({ key: Buffer.from("text"), value: Buffer.from(record) }),
  decode: (_key, value) => value?.toString(),
};

class Texts implements CoordinatorState<string> {
  readonly all: string[] = [];
  readonly pending = new Map<number, string[]>();
  readonly services: CoordinatorServices<string>;

  constructor(services: CoordinatorServices<string>) {
    this.services = services;
  }

  replay(record: string, { producer }: ReplayContext): void {
    if (producer === undefined) this.all.push(record);
    else this.pending.set(producer.producerId, [...(this.pending.get(producer.producerId) ?? []), record]);
  }

  endTransaction({ producerId }: ProducerIdAndEpoch, isCommitted: boolean): void {
    if (isCommitted) this.all.push(...(this.pending.get(producerId) ?? []));
    this.pending.delete(producerId);
  }

  loaded(): void {}
  metadataChanged(): void {}
}

type Response = readonly string[] | number;

const write: CoordinatorOperation<Texts, string, string, Response> = {
  handle: (state, text) => ({ records: [text], response: [...state.all, text] }),
  refuse: (_text, error) => error,
};

const read: CoordinatorOperation<Texts, string, void, Response> = {
  handle: (state) => ({ records: [], response: [...state.all] }),
  refuse: (_request, error) => error,
};

function bed(options: { readonly needsCommittedLog?: boolean } = {}): CoordinatorTestBed<Texts, string> {
  return new CoordinatorTestBed({ serde, createState: (services) => new Texts(services), operations: {}, ...options });
}

test("a coordinator rejects requests while it loads its partition, and then serves the loaded state", async () => {
  const coordinator = bed();
  assert.strictEqual(await coordinator.run(read, undefined), errorCode.COORDINATOR_LOAD_IN_PROGRESS);
  await coordinator.pass();
  void coordinator.run(write, "a");
  void coordinator.run(write, "b");
  await coordinator.pass();
  coordinator.restart();
  await coordinator.pass();
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["a", "b"]);
});

test("a coordinator responds to reads and writes only after its earlier records are committed", async () => {
  const coordinator = bed();
  await coordinator.pass();
  const responses: Response[] = [];
  void coordinator.run(write, "a").then((response) => responses.push(response));
  void coordinator.run(read, undefined).then((response) => responses.push(response));
  await undefined;
  assert.deepStrictEqual(responses, []);
  await coordinator.pass();
  assert.deepStrictEqual(responses, [["a"], ["a"]]);
});

test("a coordinator request fails if its records are not replicated within the commit timeout", async () => {
  const coordinator = bed();
  await coordinator.pass();
  coordinator.log.isAlone = true;
  const responses: Response[] = [];
  void coordinator.run(write, "a").then((response) => responses.push(response));
  await coordinator.pass(3000);
  void coordinator.run(read, undefined).then((response) => responses.push(response));
  await coordinator.pass(1900);
  assert.deepStrictEqual(responses, []);
  await coordinator.pass(200);
  assert.deepStrictEqual(responses, [errorCode.COORDINATOR_NOT_AVAILABLE]);
  await coordinator.pass(3000);
  assert.deepStrictEqual(responses, [errorCode.COORDINATOR_NOT_AVAILABLE, errorCode.COORDINATOR_NOT_AVAILABLE]);
});

test("a new coordinator loads uncommitted records and serves requests without waiting for their commit", async () => {
  const coordinator = bed();
  await coordinator.pass();
  coordinator.log.isAlone = true;
  void coordinator.run(write, "a");
  await coordinator.pass();
  coordinator.restart();
  await coordinator.pass();
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["a"]);
});

test("a new coordinator that requires a committed log serves only read-only requests until its log is committed", async () => {
  const coordinator = bed({ needsCommittedLog: true });
  await coordinator.pass();
  coordinator.log.isAlone = true;
  void coordinator.run(write, "a");
  await coordinator.pass();
  coordinator.restart();
  await coordinator.pass();
  assert.strictEqual(await coordinator.run(read, undefined), errorCode.COORDINATOR_LOAD_IN_PROGRESS);
  assert.deepStrictEqual(await coordinator.run({ ...read, isReport: true }, undefined), ["a"]);
});

test("when an append is rejected, a coordinator fails a client's request but retries its own writes", async () => {
  const coordinator = bed();
  await coordinator.pass();
  void coordinator.run(write, "a");
  await coordinator.pass();
  const reads = mock.method(coordinator.log, "read").mock;
  coordinator.log.refusal = errorCode.NOT_ENOUGH_REPLICAS;
  assert.strictEqual(await coordinator.run(write, "b"), errorCode.COORDINATOR_NOT_AVAILABLE);
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["a"]);
  const ownWork: CoordinatorOperation<Texts, string, void, Response> = {
    handle: ({ services }) => {
      services.perform(() => ({ records: ["own"], response: undefined }));
      return { records: [], response: [] };
    },
    refuse: (_request, error) => error,
  };
  await coordinator.run(ownWork, undefined);
  await coordinator.pass(2500);
  coordinator.log.refusal = errorCode.NONE;
  await coordinator.pass(1000);
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["a", "own"]);
  assert.strictEqual(reads.callCount(), 0);
});

test("a failed coordinator write is rolled back, and the requests that waited for that write fail", async () => {
  const coordinator = bed();
  await coordinator.pass();
  coordinator.log.failing = errorCode.KAFKA_STORAGE_ERROR;
  const response = coordinator.run(write, "lost");
  await coordinator.pass();
  assert.strictEqual(await response, errorCode.NOT_COORDINATOR);
  assert.deepStrictEqual(await coordinator.run(read, undefined), []);
});

test("a coordinator rejects records that its log cannot accept, without affecting other requests", async () => {
  const coordinator = bed();
  await coordinator.pass();
  const tooLong = "x".repeat(coordinator.log.batchBytesMax);
  assert.strictEqual(await coordinator.run(write, tooLong), errorCode.UNKNOWN_SERVER_ERROR);
  assert.deepStrictEqual(await coordinator.run(read, undefined), []);
});

test("a coordinator request whose response is still pending gets NOT_COORDINATOR when the coordinator closes", async () => {
  const coordinator = bed();
  await coordinator.pass();
  const never: CoordinatorOperation<Texts, string, void, Response> = {
    handle: () => ({ records: [], response: new Promise(() => {}) }),
    refuse: (_request, error) => error,
  };
  const response = coordinator.run(never, undefined);
  coordinator.runtime.close();
  assert.strictEqual(await response, errorCode.NOT_COORDINATOR);
});

test("a coordinator timer writes records, is replaced by a timer with the same key, and is canceled on resignation", async () => {
  const coordinator = bed();
  await coordinator.pass();
  const schedule: CoordinatorOperation<Texts, string, string, Response> = {
    handle: (state, text) => {
      state.services.schedule("timer", 100, () => ({ records: [text], response: undefined }));
      return { records: [], response: [] };
    },
    refuse: (_text, error) => error,
  };
  await coordinator.run(schedule, "first");
  await coordinator.pass(50);
  await coordinator.run(schedule, "second");
  await coordinator.pass(70);
  assert.deepStrictEqual(await coordinator.run(read, undefined), []);
  await coordinator.pass(50);
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["second"]);
  await coordinator.run(schedule, "third");
  coordinator.restart();
  await coordinator.pass(200);
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["second"]);
});

test("a coordinator applies transactional records at their commit marker, both live and after a restart", async () => {
  const coordinator = bed();
  await coordinator.pass();
  const producer = { producerId: 7, producerEpoch: 0 };
  const offer: CoordinatorOperation<Texts, string, string, Response> = {
    handle: (_state, text) => ({ records: [text], response: [], producer }),
    refuse: (_text, error) => error,
  };
  void coordinator.run(offer, "kept");
  await coordinator.pass();
  assert.deepStrictEqual(await coordinator.run(read, undefined), []);
  await coordinator.play(`marker ${JSON.stringify({ ...producer, isCommitted: true })}`);
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["kept"]);
  void coordinator.run(offer, "thrown away");
  await coordinator.pass();
  await coordinator.play(`marker ${JSON.stringify({ ...producer, isCommitted: false })}`);
  coordinator.restart();
  await coordinator.pass();
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["kept"]);
});

test("a coordinator's response waits for its own records, even if an earlier transaction marker is committed", async () => {
  const coordinator = bed();
  await coordinator.pass();
  const responses: Response[] = [];
  void coordinator.run(write, "behind").then((response) => responses.push(response));
  // It was appended earlier, so it is written first.
  coordinator.runtime.markerWritten(0, { producerId: 7, producerEpoch: 0 }, true)();
  await undefined;
  assert.deepStrictEqual(responses, []);
  await coordinator.pass();
  assert.deepStrictEqual(responses, [["behind"]]);
});

test("a coordinator's read waits for the commit of an earlier transaction marker, but not of later records", async () => {
  const coordinator = bed();
  await coordinator.pass();
  const responses: Response[] = [];
  const committed = coordinator.runtime.markerWritten(0, { producerId: 7, producerEpoch: 0 }, true);
  void coordinator.run(read, undefined).then((response) => responses.push(response));
  const later = coordinator.runtime.markerWritten(0, { producerId: 8, producerEpoch: 0 }, true);
  void coordinator.run(write, "text");
  await coordinator.pass();
  assert.deepStrictEqual(responses, []);
  committed();
  await coordinator.pass();
  assert.deepStrictEqual(responses, [[]]);
  later();
});

test("records that are still being written when a coordinator loads become part of the loaded state", async () => {
  const coordinator = bed();
  await coordinator.pass();
  void coordinator.run(write, "late");
  coordinator.restart();
  await coordinator.pass();
  assert.deepStrictEqual(await coordinator.run(read, undefined), ["late"]);
});
