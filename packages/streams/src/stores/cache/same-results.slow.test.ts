/** The record cache changes no final result, wherever commits, evictions and crashes fall. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json, text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { TaskFixture } from "../../../tools/task-fixture.ts";
import { Builder, hopping, type Stream, session, type Table, type Windowed } from "../../index.ts";

interface Amount {
  n: number;
}
type Amounts = Stream<string, Amount>;

/** The last two have a late record for an expired session after a crash, and one in the last millisecond of a session. */
const seeds = [1, 2, 3, 4, 5, 6, 9, 12, 67, 83];
const types = { key: text, value: json<Amount>() };
const hops = hopping({ sizeMs: 30, advanceMs: 10, graceMs: 5 });
const sessions = session({ gapMs: 8, graceMs: 10 });
const zero = (): Amount => ({ n: 0 });
// These two change the total in place.
const add = (total: Amount, { n }: Amount): Amount => Object.assign(total, { n: total.n + n });
const subtract = (total: Amount, { n }: Amount): Amount => add(total, { n: -n });
const pair = (one: Amount | null, other: Amount | null): Amount => ({ n: 1001 * (one?.n ?? 0) + (other?.n ?? 0) });
const grouped = (stream: Amounts) => stream.filter((value) => value !== null).groupByKey();
const sums = (stream: Amounts) => grouped(stream).reduce(add);
const regrouped = <Key>(table: Table<Key, Amount>) =>
  table
    .groupBy((value) => [String(value.n % 3), value], types)
    .aggregate(zero, add, subtract)
    .filter(({ n }) => n !== 0)
    .toStream();
const named = <Value>(table: Table<Windowed<string>, Value>) =>
  table.toStream().rekey((_, { key, startMs, endMs }) => `${key}@${startMs}-${endMs}`, { key: text });

type Programs = Record<string, (a: Amounts, b: Amounts) => Pick<Amounts, "to">>;

/** Only the last result of each key counts. */
const updating: Programs = {
  "a reduction": (a) => sums(a).toStream(),
  "an aggregate that deletes totals": (a) =>
    grouped(a)
      .aggregate(zero, (total, value) => (total.n > 20 ? (null as never) : add(total, value)))
      .toStream(),
  "a filtered table": (a) =>
    a
      .toTable({ store: "rows" })
      .filter(({ n }) => n > 3)
      .toStream(),
  "an aggregate of a table": (a) => regrouped(a.toTable()),
  "an aggregate of joined tables": (a, b) => regrouped(sums(a).outerJoin(b.toTable(), pair)),
  "a join by foreign key": (a, b) =>
    sums(a)
      .join(b.toTable(), pair, { on: ({ n }) => `k${n % 4}` })
      .toStream(),
  "hopping windows": (a) => named(grouped(a).window(hops).reduce(add)),
  "an aggregate of windows": (a) => regrouped(grouped(a).window(hops).reduce(add)),
  sessions: (a) => named(grouped(a).window(sessions).reduce(add)),
  "sessions without grace": (a) =>
    named(
      grouped(a)
        .window(session({ gapMs: 8, graceMs: 0 }))
        .aggregate(zero, add, add),
    ),
  "cogrouped windows": (a, b) =>
    named(grouped(a).cogroup(add).cogroup(grouped(b), subtract).window(hops).aggregate(zero)),
};

/** Each result counts. */
const appending: Programs = {
  "closed windows": (a) => named(grouped(a).window(hops, { emit: "close" }).reduce(add)),
  "closed sessions": (a) => named(grouped(a).window(sessions, { emit: "close" }).reduce(add)),
  "suppressed windows": (a) => named(grouped(a).window(hops).reduce(add).suppress({ untilWindowCloses: true })),
  "suppressed sessions": (a) => named(grouped(a).window(sessions).reduce(add).suppress({ untilWindowCloses: true })),
  "a delayed table": (a) => sums(a).suppress({ forMs: 20 }).toStream(),
  "a stream that is joined with totals": (a, b) => b.join(sums(a), pair),
  "a stream that is joined with a derived table": (a, b) =>
    b.join(
      sums(a).filter(({ n }) => n > 3, { store: "large" }),
      pair,
    ),
  "windows over updates": (a) =>
    named(grouped(sums(a).toStream()).window(hops, { emit: "close" }).aggregate(zero, add)),
  "joined windows": (a, b) =>
    named(grouped(a).window(hops).reduce(add).join(grouped(b).window(hops).reduce(add), pair)),
};

function resultsOf(program: Programs[string], seed: number, cacheBytes: number): string[] {
  const { random } = createSimulation({ seed }).world("input");
  const builder = new Builder({ ...types, cacheBytes, watermarks: seed % 2 === 0 });
  program(builder.stream("a"), builder.stream("b")).to("out", types);
  const fixture = new TaskFixture(builder.topology, { stopsAtBadRecord: seed % 4 < 2 });
  for (let count = 0, nowMs = 30; count < 200; count++) {
    nowMs += random.integer(30) === 0 ? 50 : random.integer(3);
    const value = random.integer(8) === 0 ? null : { n: 1 + random.integer(9) };
    const timestamp = nowMs - (random.integer(4) === 0 ? random.integer(30) : 0);
    fixture.send(random.integer(3) === 0 ? "b" : "a", `k${random.integer(3)}`, value, timestamp);
    if (random.integer(25) === 0) fixture.commit();
    if (random.integer(100) === 0) fixture.crash();
  }
  fixture.commit();
  return fixture.lines("out");
}

function rowsOf(lines: readonly string[]): string[] {
  const last = new Map(lines.map((line) => [line.split("=")[0], line]));
  return [...last.values()].filter((line) => !line.endsWith("=null")).sort();
}

for (const [name, program] of Object.entries({ ...updating, ...appending }))
  test(`the record cache keeps the results of ${name}`, () => {
    const finalOf = name in updating ? rowsOf : (lines: string[]) => lines.toSorted();
    for (const seed of seeds) {
      const expected = resultsOf(program, seed, 0);
      const isEvicting = seed % 3 === 0;
      const actual = resultsOf(program, seed, isEvicting ? 800 : 1_000_000);
      assert(expected.length > 0);
      assert.deepEqual(finalOf(actual), finalOf(expected), `seed ${seed}`);
      if (name in updating && !isEvicting) assert(actual.length < expected.length, `seed ${seed} saves nothing`);
    }
  });
