/** The live queries of the SQL server, the costliest first. Without any, the page does not have this section. */
import { useQuery } from "@tanstack/react-query";
import { formatBytes, formatCount } from "../../../look/format.ts";
import { type ApiResult, callApi } from "../../api.ts";
import { ErrorNotice } from "../../parts/notices.tsx";

type Statement = ApiResult<"listLiveQueries">["statements"][number];

const refreshMs = 3000;
const headings = ["Subscribers", "Load", "Runs", "Time of a run", "Rows read"];

export function LiveQueries() {
  const { data, error } = useQuery({
    queryKey: ["sql", "live queries"],
    queryFn: () => callApi("listLiveQueries", {}),
    refetchInterval: refreshMs,
  });
  if (data === undefined || data.total === 0) return null;
  const { statements, total } = data;
  return (
    <section aria-label="Live queries">
      <h2 className="section">Live queries</h2>
      {error !== null && <ErrorNotice error={error} />}
      <p className="quiet">
        Those of this SQL server, without their values. The load is their share of its time in the last minute.
        {total > statements.length && ` ${formatCount(total - statements.length)} cheaper ones are left out.`}
      </p>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls on a narrow screen */}
      <div className="panel live-statements" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {["Query", ...headings].map((heading) => (
                <th key={heading} scope="col">
                  {heading}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {statements.map((statement) => (
              <StatementRow key={statement.kind + statement.text} statement={statement} />
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function StatementRow({ statement }: { readonly statement: Statement }) {
  const { text, kind, subscribers, load, runs, runMs, rowsRead, refusals, advice } = statement;
  const { temporaryViews = 0, temporaryViewBytes = 0 } = statement;
  return (
    <tr>
      <td>
        <code>{text}</code>
        {refusals > 0 && <p className="mark bad">Refused as too costly: {formatCount(refusals)}</p>}
        {temporaryViews > 0 && (
          <p className="small">
            Temporary views: {formatCount(temporaryViews)}, with {formatBytes(temporaryViewBytes)}
          </p>
        )}
        {advice.map((index) => (
          <p key={index} className="small">
            It would read fewer rows after <code>{index}</code>
          </p>
        ))}
      </td>
      <td>{formatCount(subscribers)}</td>
      {kind === "rows" ? (
        <td colSpan={headings.length - 1} className="quiet">
          It takes the view's changed rows, without runs.
        </td>
      ) : (
        <>
          <td>{(100 * load).toFixed(1)} %</td>
          <td>{formatCount(runs)}</td>
          <td>{runMs.toFixed(1)} ms</td>
          <td>{formatCount(rowsRead)}</td>
        </>
      )}
    </tr>
  );
}
