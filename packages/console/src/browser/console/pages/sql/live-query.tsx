/** One live query: why it is slow, its figures, and its plan, sources and SQL. */
import type { ReactNode } from "react";
import { Link } from "wouter";
import { formatBytes, formatCount, formatDuration } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";
import { CopyButton } from "../../parts/copy-button.tsx";
import { MetricList } from "../../parts/figures.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { currentMs } from "../flow/flow-picture.tsx";

type Statement = ApiResult<"listLiveQueries">["statements"][number];
type PlanSteps = Statement["plan"];
type Spread = Statement["recent"]["runMs"];

interface StatementProps {
  readonly statement: Statement;
}

interface LiveQueryProps extends StatementProps {
  readonly showsServer: boolean;
  readonly isOpen: boolean;
}

const marks = {
  failed: ["mark bad", "Failed"],
  loading: ["mark warn", "Loading"],
  live: ["mark good", "Live"],
  closed: ["mark", "Closed"],
} as const;

const formatTime = (ms: number): string => (ms < 10 ? `${ms.toFixed(1)} ms` : formatDuration(ms));
const counted = (count: number, noun: string): string => `${formatCount(count)} ${noun}${count === 1 ? "" : "s"}`;

export function LiveQuery({ statement, showsServer, isOpen }: LiveQueryProps) {
  const { names, text, state, stateMs, subscribers, inputs, server, kind } = statement;
  const [className, label] = marks[state];
  const facts = [
    state === "closed" ? `${formatDuration(stateMs)} ago` : counted(subscribers, "subscriber"),
    inputs > 1 && `${formatCount(inputs)} different inputs`,
    showsServer && `on ${server}`,
  ];
  return (
    <article className="panel stack live-query" aria-label={names.join(", ") || "Without a name"}>
      <header>
        <h2>{names.join(", ") || <code>{text || "An invalid text"}</code>}</h2>
        <span className={className}>{label}</span>
        <span className="quiet small">{facts.filter(Boolean).join(" · ")}</span>
      </header>
      <Findings statement={statement} />
      {kind !== "unplanned" && <Figures statement={statement} />}
      <details open={isOpen}>
        <summary>{kind === "unplanned" ? "SQL" : "Plan, sources and SQL"}</summary>
        <Details statement={statement} />
      </details>
    </article>
  );
}

function Findings({ statement: { findings, advice } }: StatementProps) {
  return findings.map(({ code, message }, at) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: a message changes with its figures
    <div key={at} className={`notice ${code === "failed" ? "trouble" : "warning"}`}>
      <p>{message}</p>
      {code === "missing-index" && <Advice advice={advice} />}
    </div>
  ));
}

function Advice({ advice }: Pick<Statement, "advice">) {
  return advice.map((index) => (
    <p key={index} className="command">
      <code>{index}</code>
      <CopyButton text={() => index} label={`Copy ${index}`} />
    </p>
  ));
}

function figureOf(spread: Spread, format: (value: number) => string): ReactNode {
  if (spread === null) return "–";
  const [median, max] = [format(spread.median), format(spread.max)];
  return (
    <>
      {median} {max !== median && <span className="about">up to {max}</span>}
    </>
  );
}

function Figures({ statement: { recent, kind, load } }: StatementProps) {
  const ofRuns = kind === "runs" && { "Share of the server": `${(100 * load).toFixed(1)} %` };
  const values = {
    "First result": figureOf(recent.firstResultMs, formatTime),
    "Delay of a change": figureOf(recent.delayMs, formatTime),
    [kind === "runs" ? "Run" : "Load"]: figureOf(recent.runMs, formatTime),
    "Rows read": figureOf(recent.rowsRead, formatCount),
    "Rows returned": figureOf(recent.rowsReturned, formatCount),
    ...ofRuns,
  };
  return <MetricList values={values} />;
}

function Details({ statement }: StatementProps) {
  const { text, plan, sources, advice, findings } = statement;
  const hasShownAdvice = findings.some(({ code }) => code.endsWith("-index"));
  return (
    <div className="stack">
      {plan.length > 0 && <Plan steps={plan} />}
      {sources.length > 0 && <Sources sources={sources} />}
      {notesOf(statement).map((note) => (
        <p key={note.slice(0, 12)} className="quiet">
          {note}
        </p>
      ))}
      {!hasShownAdvice && advice.length > 0 && (
        <>
          <p className="quiet">As its tables grow, it needs an index:</p>
          <Advice advice={advice} />
        </>
      )}
      {text !== "" && <pre className="code-block">{text}</pre>}
    </div>
  );
}

function notesOf(statement: Statement): string[] {
  const { kind, runs, recent, temporaryViews, temporaryViewBytes, lastFailure, state } = statement;
  const { sourceDelayMs, waitMs } = recent;
  const wait = waitMs ? `, and then waits ${formatTime(waitMs.median)} for its run` : "";
  return [
    sourceDelayMs && `A change reaches its sources in ${formatTime(sourceDelayMs.median)}${wait}.`,
    kind === "runs" && `It has had ${counted(runs, "run")}.`,
    kind === "rows" && "After its load, it takes the view's changed rows without runs.",
    temporaryViews > 0 &&
      `It is kept as ${counted(temporaryViews, "temporary view")} of ${formatBytes(temporaryViewBytes)}.`,
    lastFailure &&
      state !== "failed" &&
      `It last failed ${formatDuration(lastFailure.agoMs)} ago. ${lastFailure.message}`,
  ].filter((note) => typeof note === "string");
}

/** The first step has the least depth. */
function Plan({ steps }: { readonly steps: PlanSteps }) {
  const starts = steps.flatMap(({ depth }, at) => (depth === steps[0]?.depth ? at : []));
  return (
    <ul className="live-plan" aria-label={steps[0]?.depth === 0 ? "Plan" : undefined}>
      {starts.map((start, at) => {
        const [step, ...inputs] = steps.slice(start, starts[at + 1]);
        return (
          <li key={start}>
            {step?.text} {step?.isFullScan && <span className="mark warn">full scan</span>}
            {inputs.length > 0 && <Plan steps={inputs} />}
          </li>
        );
      })}
    </ul>
  );
}

function Sources({ sources }: { readonly sources: Statement["sources"] }) {
  return (
    <table>
      <thead>
        <tr>
          {["Source", "Rows read", "At most", "Complete up to"].map((heading) => (
            <th key={heading} scope="col">
              {heading}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {sources.map(({ name, rowsRead, behindMs }) => (
          <tr key={name}>
            <td>
              <Link href={`/views/${nameToPathSegment(name)}`}>{name}</Link>
            </td>
            <td>{rowsRead ? formatCount(rowsRead.median) : "–"}</td>
            <td>{rowsRead ? formatCount(rowsRead.max) : "–"}</td>
            <td>{behindMs === null ? "Loading" : behindMs < currentMs ? "Now" : `${formatDuration(behindMs)} ago`}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
