/** For tests: a session in a time zone, with tables that PostgreSQL can build from the same text. */
import { sqlStateOf } from "../common/parser/sql-state.ts";
import { queryFinalRows } from "./final-rows.ts";
import { openTestService, runStatements } from "./open-test-service.ts";

/** The times are near the changes of the clocks in Oslo, New York and on Lord Howe Island. */
export const zoneSample = `
  CREATE TABLE sample (id int PRIMARY KEY, at timestamptz, ts timestamp, dt date, ats timestamptz[]);
  INSERT INTO sample VALUES (1, '2026-03-28 23:30:15.25+00', '2026-10-25 02:30', '2026-03-29', '{"2026-03-08 06:59+00",NULL}');
  CREATE TABLE times (id int PRIMARY KEY, at timestamptz, ts timestamp, dt date);
  INSERT INTO times VALUES (1, '2026-03-29 00:00', '2026-03-29 00:00', '2026-03-29'),
    (2, '2026-03-28 23:30', '2026-03-29 02:30', '2026-03-28'), (3, '2026-03-29 03:30', '2026-03-30 00:00', '2026-03-30');`;

/** Returns a function that gives the text of an expression over `sample` as JSON, or the SQLSTATE of its error. */
export function openZoneSample(zone: string): (expression: string) => Promise<string> {
  const service = openTestService();
  runStatements(service, `SET 'samsa.sql.dialect' = 'postgresql'; SET TIME ZONE '${zone}'; ${zoneSample}`);
  return async (expression) => {
    service.problems.length = 0;
    try {
      const { rows } = await queryFinalRows(service, `SELECT (${expression})::text FROM sample`);
      const [problem] = service.problems;
      return problem === undefined ? JSON.stringify(rows[0]?.[0]) : sqlStateOf(problem.cause);
    } catch (error) {
      return sqlStateOf(error);
    }
  };
}
