/** The rows of a table that have changed last, as its topic has them. */

import { ErrorNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";

const refreshMs = 5000;

export function NewestRows({ topic, isLatest }: { readonly topic: string; readonly isLatest: boolean }) {
  const { data: rows = [], error } = useApi("readNewestRows", { topic, isLatest }, { refreshMs });
  if (error !== null) return <ErrorNotice error={error} />;
  if (rows.length === 0) return null;
  const names = [...new Set(rows.flatMap((row) => row.map(({ name }) => name)))];
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it
    <section className="newest-rows" aria-label="Newest rows" tabIndex={0}>
      <h2>Newest rows</h2>
      <p className="quiet small">They are read from the topic, so the table may not have them yet.</p>
      <table>
        <thead>
          <tr>
            {names.map((name) => (
              <th key={name}>{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, at) => (
            // biome-ignore lint/suspicious/noArrayIndexKey: rows may be equal, and have no state
            <tr key={at}>
              {names.map((name) => (
                <td key={name}>
                  {row.find((cell) => cell.name === name)?.text ?? <span className="quiet">NULL</span>}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
