/**
 * Writes random topologies as data, one per line, each with records for its topics: `make-graphs.ts COUNT [SEED
 * [RECORDS]]`. RecordGraphs.java adds the results of Kafka Streams.
 */
import { createSimulation } from "@samsa/env/simulated";
import { unlimited } from "../src/dsl/aggregations/windows.ts";
import type { UntilTime } from "../src/dsl/suppress.ts";
import type {
  RecordedAggregationCall,
  RecordedDslCall,
  TestMapperName,
  TestPredicateName,
  WindowDefinition,
} from "../src/testing/recorded-graph.ts";

const tests: readonly TestPredicateName[] = ["hasValue", "hasA", "short", "keyA"];
const maps: readonly TestMapperName[] = ["same", "twice", "first", "key", "dropA", "both"];
const foreignKeys: readonly TestMapperName[] = ["first", "first", "key", "dropA"];
const keys = ["a", "a", "b", "c", null];
const values = ["a", "ba", "cab", "d", "efgh", null];
const windows: readonly WindowDefinition[] = [
  { sizeMs: 10, advanceMs: 10, graceMs: 0 },
  { sizeMs: 8, advanceMs: 3, graceMs: 4 },
  { differenceMs: 6, graceMs: 0 },
  { differenceMs: 9, graceMs: 5 },
  { gapMs: 4, graceMs: 0 },
  { gapMs: 5, graceMs: 6 },
];
const joinWindows: readonly Pick<Extract<RecordedDslCall, { withinMs: unknown }>, "withinMs" | "graceMs">[] = [
  { withinMs: { beforeMs: 5, afterMs: 5 }, graceMs: 0 },
  { withinMs: { beforeMs: 4, afterMs: 4 }, graceMs: 6 },
  { withinMs: { beforeMs: 0, afterMs: 9 }, graceMs: 2 },
  { withinMs: { beforeMs: 7, afterMs: 1 }, graceMs: 0 },
  { withinMs: { beforeMs: -2, afterMs: 8 }, graceMs: 3 },
  { withinMs: { beforeMs: 0, afterMs: 0 }, graceMs: 5 },
  { withinMs: { beforeMs: 5, afterMs: 5 } },
  { withinMs: { beforeMs: 0, afterMs: 8 } },
  { withinMs: { beforeMs: 8, afterMs: -2 } },
  { withinMs: { beforeMs: 0, afterMs: 0 } },
];
const callsMax = 8;

const [count = "1", seed = "1", recordsPerGraph = "12"] = process.argv.slice(2);
const { random } = createSimulation({ seed: Number(seed) }).world("graphs");

function oneOf<Item>(items: readonly Item[]): Item {
  return items[random.integer(items.length)] as Item;
}

/**
 * Totals that are emitted when their windows close. Kafka Streams needs its caches for them, and caches hide updates,
 * so such a topology has nothing else.
 */
function closingGraph(): { readonly calls: readonly RecordedDslCall[]; readonly topics: ReadonlySet<string> } {
  const how: RecordedAggregationCall = { op: oneOf(["count", "reduce", "aggregate"]), store: "kept" };
  const calls: readonly RecordedDslCall[] = [
    { op: "stream", topic: "in0" },
    { op: oneOf(["mapValues", "rekey"]), from: 0, fn: oneOf(maps) },
    // Without caches, as in sliding windows, Kafka Streams loses totals whose retention is too short.
    { op: "window", from: 1, windows: oneOf(windows), how, emit: "close", retentionMs: 1000 },
    { op: "to", from: 2, topic: "out0" },
  ];
  return { calls, topics: new Set(["in0"]) };
}

class RandomGraph {
  readonly calls: RecordedDslCall[] = [];
  readonly topics = new Set<string>();
  /** The indexes of the streams that the calls have returned. */
  readonly #streams: number[] = [];
  readonly #tables: number[] = [];
  readonly #globals: number[] = [];
  #streamCount = 0;
  #names = 0;

  constructor() {
    this.#stream({ op: "stream", topic: this.#input("in0"), ...this.#name() });
    const size = 2 + random.integer(callsMax - 1);
    while (this.calls.length < size) oneOf([this.#onStream, this.#onStream, this.#onTable]).call(this);
    for (const from of this.#tables.slice(-2)) this.#stream({ op: "toStream", from });
    for (const [number, from] of this.#streams.slice(-3).entries())
      this.#add({ op: "to", from, topic: `out${number}` }, [undefined]);
  }

  #onStream(): void {
    const from = oneOf(this.#streams);
    const fn = oneOf(maps);
    const test = oneOf(tests);
    const how = Array.from({ length: 1 + random.integer(2) }, () => this.#total());
    const steps: readonly (() => void)[] = [
      () => this.#stream({ op: "stream", topic: this.#input(oneOf(["in0", "in1"])) }),
      () => this.#stream({ op: "filter", from, fn: test, ...this.#name() }),
      () => this.#stream({ op: "mapValues", from, fn, ...this.#name() }),
      () => this.#stream({ op: oneOf(["flatMapValues", "map", "flatMap"]), from, fn }),
      () => this.#stream({ op: "rekey", from, fn, ...this.#name() }),
      () => this.#stream({ op: "peek", from }),
      () => this.#stream({ op: "merge", from, other: oneOf(this.#streams) }),
      () => this.#join(from),
      () => this.#lookUp(from),
      () => {
        const op = oneOf(["streamJoin", "streamLeftJoin", "streamOuterJoin"] as const);
        const other = oneOf(this.#streams);
        this.#stream({ op, from, other, ...oneOf(joinWindows), ...this.#name(), ...this.#store() });
      },
      () => this.#stream({ op: "window", from, windows: oneOf(windows), how: this.#total(), ...this.#held() }),
      () => {
        const other = oneOf(this.#streams);
        const group = oneOf([{}, { group: `group${this.#names++}` }]);
        const cogroup = { from, other, ...group, ...this.#name(), ...this.#store() };
        if (random.integer(2) === 0) this.#table({ op: "cogroup", ...cogroup });
        else
          this.#stream({ op: "cogroupWindow", ...cogroup, windows: oneOf([...windows, unlimited({ startMs: 10 })]) });
      },
      () => this.#add({ op: "split", from, fn: test, ...this.#name() }, [this.#streams, this.#streams, this.#streams]),
      () => this.#stream({ op: "repartition", from, ...this.#name(), ...oneOf([{}, { partitions: 3 }]) }),
      () => this.#add({ op: oneOf(["forEach", "print", "toByLength"]), from }, [undefined]),
      () => this.#table({ op: "toTable", from, ...this.#name(), ...this.#store() }),
      () =>
        this.#add(
          { op: "group", from, ...this.#name(), how },
          how.map(() => this.#tables),
        ),
      () =>
        this.#add(
          { op: "group", from, fn, ...this.#name(), how },
          how.map(() => this.#tables),
        ),
    ];
    oneOf(steps)();
  }

  #join(from: number): void {
    if (this.#tables.length === 0) this.#onTable();
    this.#stream({ op: oneOf(["join", "leftJoin"]), from, table: oneOf(this.#tables), ...this.#name() });
  }

  #lookUp(from: number): void {
    if (this.#globals.length === 0 || random.integer(3) === 0) {
      const topic = this.#input(`global${this.#names++}`);
      this.#add({ op: "globalTable", topic, ...this.#name(), ...this.#store() }, [this.#globals]);
    }
    const fn = oneOf(foreignKeys);
    this.#stream({ op: oneOf(["lookUp", "leftLookUp"]), from, global: oneOf(this.#globals), fn, ...this.#name() });
  }

  #onTable(): void {
    const topic = `table${this.#names++}`;
    if (this.#tables.length === 0 || random.integer(4) === 0) {
      this.#table({ op: "table", topic: this.#input(topic), ...this.#name(), ...this.#store() });
      return;
    }
    const from = oneOf(this.#tables);
    const steps: readonly (() => void)[] = [
      () => this.#stream({ op: "toStream", from }),
      () =>
        this.#table({
          op: oneOf(["tableJoin", "tableLeftJoin", "tableOuterJoin"]),
          from,
          other: oneOf(this.#tables),
          ...this.#name(),
          ...this.#store(),
        }),
      () => {
        const how = Array.from({ length: 1 + random.integer(2) }, () => this.#total());
        this.#add(
          { op: "regroup", from, fn: oneOf(maps), ...this.#name(), how },
          how.map(() => this.#tables),
        );
      },
      () => this.#table({ op: "suppress", from, how: this.#untilTime() }),
      () =>
        this.#table({
          op: oneOf(["foreignJoin", "foreignLeftJoin"]),
          from,
          other: oneOf(this.#tables),
          fn: oneOf(foreignKeys),
          ...this.#name(),
          ...this.#store(),
        }),
      () => this.#table({ op: "tableFilter", from, fn: oneOf(tests), ...this.#store() }),
      () => this.#table({ op: "tableMapValues", from, fn: oneOf(maps), ...this.#store() }),
    ];
    oneOf(steps)();
  }

  #stream(call: RecordedDslCall): void {
    this.#add(call, [this.#streams]);
  }

  #table(call: RecordedDslCall): void {
    this.#add(call, [this.#tables]);
  }

  #add(call: RecordedDslCall, results: readonly (number[] | undefined)[]): void {
    this.calls.push(call);
    for (const result of results) result?.push(this.#streamCount++);
    if (results[0] === undefined) this.#streamCount++;
  }

  #input(topic: string): string {
    this.topics.add(topic);
    return topic;
  }

  /** Windows are emitted after each change, when they close, or after a delay. */
  #held(): Pick<Extract<RecordedDslCall, { op: "window" }>, "suppress"> {
    return oneOf([{}, { suppress: { untilWindowCloses: true, ...this.#name() } }, { suppress: this.#untilTime() }]);
  }

  #untilTime(): UntilTime {
    const room = oneOf([{}, {}, { maxRecords: 2 }, { maxBytes: 150 }]);
    return { forMs: oneOf([0, 5, 12]), ...room, ...this.#name() };
  }

  #total(): RecordedAggregationCall {
    return { op: oneOf(["count", "reduce", "aggregate"]), ...this.#store() };
  }

  /** Ends in a letter, because the names of branches are this name with digits appended. */
  #name(): { name?: string } {
    return random.integer(4) === 0 ? { name: `name${this.#names++}x` } : {};
  }

  #store(): { store?: string } {
    return random.integer(3) === 0 ? { store: `store${this.#names++}` } : {};
  }
}

for (let made = 0; made < Number(count); made++) {
  const { calls, topics } = random.integer(8) === 0 ? closingGraph() : new RandomGraph();
  let now = 0;
  const input = Array.from({ length: Number(recordsPerGraph) }, (_, index) => {
    // Occasionally the time jumps.
    if (random.integer(12) === 0) now += 40;
    now += 3;
    const timestamp = Math.max(0, now - random.integer(8));
    const header = random.integer(3) === 0 ? [`h${index}`] : [];
    return [oneOf([...topics]), oneOf(keys), oneOf(values), timestamp, ...header];
  });
  const optimize =
    random.integer(4) === 0 ? { optimize: [oneOf(["merge-repartitions", "single-store-self-join"])] } : {};
  console.log(JSON.stringify({ graph: calls, input, ...optimize }));
}
