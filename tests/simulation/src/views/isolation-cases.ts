/**
 * Interleaved transactions. A line has the session, its statement, and after an arrow its rows or `waits`. Each case
 * begins with the rows (1, 50) and (2, 60), and with a transaction in each session.
 */

const all = "SELECT * FROM stock ORDER BY id";
const set = (id: number, n: number): string => `UPDATE stock SET n = ${n} WHERE id = ${id}`;
const get = (id: number): string => `SELECT n FROM stock WHERE id = ${id}`;
const lines = (...steps: string[]): string => steps.join("\n");

export const isolationCases: Readonly<Record<string, string>> = {
  "G0, a cycle of writes, is prevented": lines(
    `A ${set(1, 51)}`,
    `B ${set(1, 52)} → waits`,
    `A ${set(2, 61)}`,
    "A COMMIT",
    `A ${all} → 1|51 2|61`,
    `B ${set(2, 62)}`,
    "B COMMIT",
    `C ${all} → 1|52 2|62`,
  ),
  "G1a, an aborted read, is prevented": lines(
    `A ${set(1, 99)}`,
    `B ${all} → 1|50 2|60`,
    "A ROLLBACK",
    `B ${all} → 1|50 2|60`,
  ),
  "G1b, an intermediate read, is prevented": lines(
    `A ${set(1, 99)}`,
    `B ${all} → 1|50 2|60`,
    `A ${set(1, 51)}`,
    "A COMMIT",
    `B ${all} → 1|51 2|60`,
  ),
  "G1c, a cycle of reads, is prevented": lines(
    `A ${set(1, 51)}`,
    `B ${set(2, 62)}`,
    `A ${get(2)} → 60`,
    `B ${get(1)} → 50`,
    "A COMMIT",
    "B COMMIT",
  ),
  "OTV, an observed transaction that vanishes, is prevented": lines(
    `A ${set(1, 51)}`,
    `A ${set(2, 59)}`,
    `B ${set(1, 52)} → waits`,
    "A COMMIT",
    `C ${get(1)} → 51`,
    `B ${set(2, 58)}`,
    `C ${get(2)} → 59`,
    "B COMMIT",
    `C ${get(2)} → 58`,
    `C ${get(1)} → 52`,
  ),
  "PMP, a predicate with many preceders, is allowed in a read": lines(
    "A SELECT * FROM stock WHERE n = 70",
    "B INSERT INTO stock VALUES (3, 70)",
    "B COMMIT",
    "A SELECT * FROM stock WHERE n % 7 = 0 → 3|70",
  ),
  "PMP is allowed in a write": lines(
    "A UPDATE stock SET n = n + 10",
    "B DELETE FROM stock WHERE n = 60 → waits",
    "A COMMIT",
    "B SELECT * FROM stock WHERE n = 60 → 1|60",
    "B COMMIT",
  ),
  "P4, a lost update, is allowed": lines(
    `A ${get(1)} → 50`,
    `B ${get(1)} → 50`,
    `A ${set(1, 51)}`,
    `B ${set(1, 51)} → waits`,
    "A COMMIT",
    "B COMMIT",
    `C ${get(1)} → 51`,
  ),
  "G-single, a read skew, is allowed": lines(
    `A ${get(1)} → 50`,
    `B ${get(1)} → 50`,
    `B ${get(2)} → 60`,
    `B ${set(1, 52)}`,
    `B ${set(2, 58)}`,
    "B COMMIT",
    `A ${get(2)} → 58`,
  ),
  "G2-item, a write skew, is allowed": lines(
    `A ${all} → 1|50 2|60`,
    `B ${all} → 1|50 2|60`,
    `A ${set(1, 51)}`,
    `B ${set(2, 61)}`,
    "A COMMIT",
    "B COMMIT",
    `C ${all} → 1|51 2|61`,
  ),
  "G2, a write skew on a predicate, is allowed": lines(
    "A SELECT * FROM stock WHERE n % 7 = 0",
    "B SELECT * FROM stock WHERE n % 7 = 0",
    "A INSERT INTO stock VALUES (3, 70)",
    "B INSERT INTO stock VALUES (4, 77)",
    "A COMMIT",
    "B COMMIT",
    "C SELECT id FROM stock WHERE n % 7 = 0 ORDER BY id → 3 4",
  ),
};

/** Returns the lines with the actual results. A statement waits if it takes longer than `pause`. */
export async function playIsolationCase(
  steps: string,
  sessions: readonly ((text: string) => Promise<string[]>)[],
  pause: () => Promise<void>,
): Promise<string> {
  for (const text of ["DELETE FROM stock", "INSERT INTO stock VALUES (1, 50), (2, 60)"]) await sessions[0]?.(text);
  const last = sessions.map((sql) => sql("BEGIN"));
  const played: string[] = [];
  for (const line of steps.split("\n")) {
    const [step = ""] = line.split(" → ");
    const at = "ABC".indexOf(step[0] ?? "");
    await last[at];
    last[at] = sessions[at]?.(step.slice(2)) ?? Promise.resolve([]);
    const result = (await Promise.race([last[at], pause().then(() => ["waits"])])).join(" ");
    played.push(result === "" ? step : `${step} → ${result}`);
  }
  for (const sql of sessions) await sql("ROLLBACK");
  return played.join("\n");
}
