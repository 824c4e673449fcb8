/** Checks that a sink's target gets each record. */

import type { SettingDefinitions, SinkConnector, SinkRecord } from "../connector/index.ts";
import { openSink } from "../connector/open-sink.ts";
import {
  type ConnectorCheckOptions,
  ConnectorUnderTest,
  formatFaultyRecordNumbers,
  NumberedTestPayloads,
} from "./checked-connector.ts";

/** The options of `checkSink`. */
export interface SinkCheckOptions extends ConnectorCheckOptions {
  /**
   * Returns everything that the target has stored, a text in any format for each item. The records have the key
   * `{"id":1}` and the value `{"id":1,"text":"…"}`.
   */
  read(): readonly string[] | Promise<readonly string[]>;
  /** The target has each record once, even if it is written again after a failure. False by default. */
  readonly isExactlyOnce?: boolean;
}

interface WriteState {
  /** The next write fails after the sink has stored it, as if the worker had crashed before the commit. */
  failsNext: boolean;
  /** The offset of the last record whose write has resolved. Converters and transforms can change all else. */
  writtenOffset?: number | undefined;
}

/**
 * Runs the sink in a worker through restarts, a repeated write, a large record and a recreated topic. Rejects with the
 * first rule that it breaks.
 */
export async function checkSink<Definitions extends SettingDefinitions>(
  connector: SinkConnector<Definitions>,
  options: SinkCheckOptions,
): Promise<void> {
  const state: WriteState = { failsNext: false };
  await using checked = await ConnectorUnderTest.open(observed(connector as SinkConnector, state), options);
  const texts = new NumberedTestPayloads();
  let producedOffset: number | undefined;
  const produce = async (added: readonly string[]): Promise<void> => {
    await using producer = checked.kafka.producer({ requestBytesMax: 2 ** 30 });
    for (const [at, text] of added.entries()) {
      const id = texts.count - added.length + at;
      const record = { key: JSON.stringify({ id }), value: JSON.stringify({ id, text }) };
      producedOffset = (await producer.send(options.topic, record)).offset;
    }
  };
  const missing = async () =>
    formatFaultyRecordNumbers(texts.compare(await options.read()).missing, "missing or changed");
  const verify = async (): Promise<void> => {
    await checked.eventually(() =>
      state.writtenOffset !== producedOffset ? "It does not write all records." : undefined,
    );
    // The worker commits the offsets when `write` has resolved.
    if (connector.commitsOffsets === true) await checked.eventually(missing);
    else checked.fail(await missing());
    if (options.isExactlyOnce)
      checked.fail(formatFaultyRecordNumbers(texts.compare(await options.read()).doubled, "written twice"));
  };
  await checked.create({ topics: options.topic });
  await produce(texts.create(5));
  await verify();

  checked.rule = "restarts";
  await checked.stop();
  await produce(texts.create(5));
  state.failsNext = true;
  await checked.resume().catch(() => {});
  await checked.eventually(() => (state.failsNext ? "It writes nothing after a restart." : undefined));
  await produce(texts.create(1));
  await verify();

  checked.rule = "large records";
  await produce([...texts.create(1, options.largeRecordBytes ?? 500_000), ...texts.create(1)]);
  await verify();

  checked.rule = "recreated topics";
  await checked.recreateTopic();
  await produce(texts.create(5));
  await verify();
}

function observed(connector: SinkConnector, state: WriteState): SinkConnector {
  const { write, open, ...described } = connector;
  return {
    ...described,
    async open(context) {
      const opened = await openSink(connector, context);
      const observedWrite = async (records: readonly SinkRecord[]): Promise<void> => {
        const lastOffset = records.at(-1)?.offset;
        await opened.write(records);
        if (state.failsNext) {
          state.failsNext = false;
          throw new Error("Simulated failure before the commit, to check that the sink recovers.");
        }
        state.writtenOffset = lastOffset ?? state.writtenOffset;
      };
      return {
        write: observedWrite,
        offsets: async (partitions) => (await opened.offsets?.(partitions)) ?? [],
        onRevoked: (partitions) => opened.onRevoked?.(partitions),
        close: () => opened.close?.(),
      };
    },
  };
}
