/** Views with the clock, and rows and times around the end of a month and a change of daylight saving time. */
import { createSimulation } from "@samsa/env/simulated";
import { dayMs, hourMs, timestampOfText } from "../../language/postgresql/expressions/times.ts";
import { TestCircuit } from "./test-circuit.ts";

const columns = "n int, at timestamptz, due date";
export const clockSources: string = `CREATE STREAM s (id int, ${columns}) WITH (KAFKA_TOPIC = 's', FORMAT = 'JSON'); CREATE TABLE t (id int PRIMARY KEY, ${columns});`;

const conditions = [
  "at > now() - interval '1 day'",
  "at BETWEEN now() - interval '2 days' AND CURRENT_TIMESTAMP",
  "now() NOT BETWEEN at AND at + interval '1 hour'",
  "due = CURRENT_DATE",
  "at::date IN (CURRENT_DATE - 1, now()::date + 1)",
  "date_trunc('month', at) = date_trunc('month', now()) - interval '1 month'",
  "now() - at < interval '36 hours'",
  "CURRENT_DATE - due >= n",
  "at IS NULL OR n = 1 OR at::timestamp >= LOCALTIMESTAMP",
  "at >= now() - interval '1 month'",
  "at <= now() - n * interval '1 day'",
  "at AT TIME ZONE 'Europe/Oslo' < now() AT TIME ZONE 'Europe/Oslo'",
  "due <> (now() AT TIME ZONE 'Asia/Kathmandu')::date",
  "at >= date_trunc('day', now(), 'America/New_York')",
  "extract(epoch FROM now() - at) / 3600 < 24",
  "date_part('day', now() - at) = 1",
  "extract(epoch FROM at) * 1000 > extract(epoch FROM now())::bigint * 1000 - 3600000",
  "extract(year FROM at) = extract(year FROM now()) AND extract(month FROM at) = extract(month FROM now())",
  "to_char(at, 'MM-DD') = to_char(now() AT TIME ZONE 'Europe/Oslo', 'MM-DD')",
  "extract(hour FROM at) < extract(hour FROM now())",
  "due >= CURRENT_DATE - extract(dow FROM CURRENT_DATE)::int",
  "coalesce(at, now()) > due + 1",
  "(due, n) > (CURRENT_DATE, 1)",
];

/** Their results are integers and texts. */
export const clockQueries: readonly string[] = [
  ...conditions.map((condition) => `SELECT id FROM t WHERE ${condition}`),
  "SELECT n, max(id), count(DISTINCT due) FROM s WHERE at > now() - interval '1 day' GROUP BY n",
  "SELECT min(id) FILTER (WHERE at > now()), sum(CASE WHEN due = CURRENT_DATE THEN n ELSE 0 END), max(n) FROM s",
  "SELECT CASE WHEN at > now() THEN 'open' WHEN at > now() - interval '1 day' THEN 'late' END, count(*) FROM s GROUP BY 1",
  "SELECT n FROM s GROUP BY n HAVING max(at) < now() + interval '1 day' OR count(*) FILTER (WHERE due = CURRENT_DATE) > 0",
  "SELECT max(id) FROM s GROUP BY due HAVING due >= CURRENT_DATE",
  "SELECT id, CURRENT_DATE - due, extract(day FROM age(CURRENT_DATE, due))::int FROM t",
  "SELECT id FROM s WHERE at > now() ORDER BY at, id LIMIT 2",
  "SELECT DISTINCT ON (n) id FROM s ORDER BY n, at < now(), id",
  "SELECT t.id, count(s.id) FROM t LEFT JOIN s ON s.n = t.n AND s.at > now() AND t.due <= CURRENT_DATE GROUP BY 1",
  "SELECT t.id, s.id FROM t FULL JOIN s ON s.id = t.id AND s.at > now()",
  "SELECT t.id, s.id FROM t, s WHERE s.due > CURRENT_DATE - t.n AND s.n = t.id",
  "SELECT id FROM t WHERE NOT EXISTS (SELECT 1 FROM s WHERE s.n = t.n AND s.at > now())",
  "SELECT id FROM t WHERE EXISTS (SELECT 1 FROM s WHERE s.n = t.n AND s.due = CURRENT_DATE - t.n)",
  "SELECT id, (SELECT max(s.id) FROM s WHERE s.n = t.n AND s.at > now()) FROM t",
  "SELECT t.id, x.id FROM t LEFT JOIN LATERAL (SELECT id FROM s WHERE s.due = CURRENT_DATE - t.n) x ON TRUE",
  "SELECT n FROM (SELECT n, at FROM s UNION ALL SELECT n, at FROM t) x WHERE at > now()",
  "WITH p AS (SELECT CURRENT_DATE - 1 AS first) SELECT id FROM t, p WHERE due >= first",
  "SELECT d::date::text, count(id) FROM generate_series(CURRENT_DATE - 2, CURRENT_DATE, interval '1 day') d LEFT JOIN s ON due = d::date GROUP BY 1",
];

interface ClockNode {
  readonly nowMs: number;
  /** The stream gets each, and the table each with its id modulo 8. */
  readonly rows: readonly (readonly [id: number, n: number, atMs: number | null, day: number])[];
}

/** Some times are those of a row, or a millisecond beside it. */
export function clockSteps(seed: number, count: number): ClockNode[] {
  const { random } = createSimulation({ seed }).world("clock");
  const [start, gridMs] = seed % 2 === 0 ? ["2026-03-27", 6 * hourMs] : ["2026-10-24 22:00", hourMs / 4];
  const startMs = Number(timestampOfText(start, "applied", 3));
  const anyMs = (): number => startMs + random.integer(24) * gridMs;
  const times = Array.from({ length: count - 1 }, () => anyMs() + random.integer(3) - 1).sort(
    (one, other) => one - other,
  );
  let id = 0;
  return [...times, startMs + 40 * dayMs].map((nowMs, step) => ({
    nowMs,
    rows: Array.from({ length: step === 0 ? 8 : random.integer(2) }, () => {
      const atMs = anyMs() - ([0, 0, 1, 30][random.integer(4)] ?? 0) * dayMs;
      return [id++, random.integer(3), id % 7 === 0 ? null : atMs, Math.floor(anyMs() / dayMs)] as const;
    }),
  }));
}

/** Returns the rows after each step. A transaction takes only a few rows, and each is followed by a restart. */
export function runClockView(query: string, steps: readonly ClockNode[]): string[][] {
  const circuit = new TestCircuit(clockSources, query, 3);
  return steps.map(({ nowMs, rows }) => {
    for (const [id, ...values] of rows) {
      circuit.write("s", [id, ...values]);
      circuit.write("t", [id % 8, ...values]);
    }
    return circuit.settle(nowMs);
  });
}
