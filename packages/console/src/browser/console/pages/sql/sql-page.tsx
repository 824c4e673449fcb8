/** The SQL editor with its results, and the persistent queries. A link can fill the editor, but never runs it. */

import type { EditorView } from "@codemirror/view";
import { useEffect, useMemo, useRef, useState } from "react";
import type { SqlCompletionNames } from "../../../../server/sql-server.ts";
import { CodeEditor } from "../../editor/editor.tsx";
import { findPositionInErrorMessage } from "../../editor/text-position.ts";
import { useConsoleInfo } from "../../parts/cluster-command.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { singleClickButtonProps } from "../../parts/single-click-button.ts";
import { useApi, useRefresh } from "../../reading.ts";
import { PersistentQueries } from "./queries.tsx";
import { buildImportStatement, buildTopicQuery, quoteSqlIdentifier } from "./sql-completions.ts";
import { sqlLanguage } from "./sql-language.ts";
import { SqlResult } from "./sql-result.tsx";
import { useSqlExecution } from "./use-sql-run.ts";
import { RequireSqlServer } from "./with-sql-server.tsx";
import "./sql.css";

/** By user name. Statements may contain passwords, so they are neither in the URL nor in the browser's storage. */
const drafts = new Map<string | null, string>();
const dialects = new Map<string | null, string>();
const namesRefreshMs = 30_000;

export function SqlPage() {
  return (
    <>
      <PageHeading title="SQL" about="Queries over topics, which run once or continue with each new record." />
      <RequireSqlServer>
        <Workspace />
      </RequireSqlServer>
    </>
  );
}

function Workspace() {
  // "Query this topic" needs the streams of this moment.
  const reading = useApi("listSqlNames", {}, { refreshMs: namesRefreshMs, startsEmpty: true });
  const { data: names } = reading;
  if (names === undefined) return <ReadingNotice of={reading} what="the streams and tables" />;
  return (
    <>
      <Statements names={names} />
      <PersistentQueries />
    </>
  );
}

function Statements({ names }: { readonly names: SqlCompletionNames }) {
  const userName = useConsoleInfo().data?.userName ?? null;
  const [search, changeSearch] = useSearchParams();
  const topic = search.get("topic");
  const connector = search.get("import");
  const [text, setText] = useState(() => {
    if (connector !== null) return buildImportStatement(connector);
    return topic === null ? (drafts.get(userName) ?? "") : buildTopicQuery(names, topic);
  });
  const [dialect, setDialect] = useState((connector === null ? dialects.get(userName) : undefined) ?? "postgresql");
  const [fromBeginning, setFromBeginning] = useState(true);
  /** The editor's text at the last run. The position of an error is only valid for it. */
  const [textOfRun, setTextOfRun] = useState<string>();
  const statementsOfRun = useRef<string>(undefined);
  const editor = useRef<EditorView>(null);
  const language = useMemo(() => sqlLanguage(names), [names]);
  const { result, start, stop } = useSqlExecution();
  const refresh = useRefresh();
  const textCount = result?.texts.length ?? 0;
  useEffect(() => {
    if (textCount > 0) void refresh();
  }, [textCount, refresh]);
  const isRunning = result?.status === "running";
  const isWaiting = isRunning && result.columns === null;
  /** Whether the user has tried another text while the last one was waiting. */
  const [isRunRefused, setRunRefused] = useState(false);
  const run = (): void => {
    if (editor.current === null) return;
    // The editor may be a keystroke ahead of `text`.
    const { doc, selection } = editor.current.state;
    const [all, { from, to }] = [doc.toString(), selection.main];
    // Spaces instead of the text before the selection keep the positions of errors.
    const statements = from === to ? all : all.slice(0, from).replaceAll(/[^\n]/g, " ") + all.slice(from, to);
    if (statements.trim() === "") return;
    // A second Ctrl+Enter must not repeat an INSERT that is on its way.
    if (isWaiting) {
      if (statements !== statementsOfRun.current) setRunRefused(true);
      return;
    }
    setRunRefused(false);
    statementsOfRun.current = statements;
    drafts.set(userName, all);
    setTextOfRun(all);
    start({ statements, fromBeginning, dialect });
  };
  const [first] = names.sources;
  return (
    <div className="stack">
      <CodeEditor
        ref={editor}
        label="Statements"
        placeholder={
          first ? `SELECT * FROM ${quoteSqlIdentifier(first.name, names.keywords)} EMIT CHANGES;` : "SHOW TOPICS;"
        }
        value={text}
        change={(changed) => {
          setText(changed);
          drafts.set(userName, changed);
          if (search.size > 0)
            changeSearch((next) => {
              for (const name of ["topic", "import"]) next.delete(name);
            });
        }}
        error={result?.error && textOfRun === text ? findPositionInErrorMessage(result.error, text) : undefined}
        language={language}
        submit={run}
      />
      <div className="actions">
        <button
          type="button"
          className="button main"
          aria-keyshortcuts="Control+Enter"
          {...singleClickButtonProps(run)}
        >
          Run
        </button>
        <button type="button" className="button" disabled={!isRunning} onClick={stop}>
          Stop
        </button>
        {names.hasPostgresql && (
          <label>
            Dialect{" "}
            <select
              className="field"
              value={dialect}
              onChange={({ target }) => {
                setDialect(target.value);
                dialects.set(userName, target.value);
              }}
            >
              <option value="postgresql">PostgreSQL</option>
              <option value="auto">ksqlDB</option>
            </select>
          </label>
        )}
        <label>
          <input type="checkbox" checked={fromBeginning} onChange={({ target }) => setFromBeginning(target.checked)} />{" "}
          Start with the oldest record
        </label>
        <span className="quiet small sql-keys">
          Ctrl+Enter runs the selection, or everything. Tab completes a name.
        </span>
      </div>
      {isRunRefused && (
        <p className="notice warning" role="alert">
          {isWaiting
            ? "Nothing was run, because the previous statement is still waiting. Wait for its result, or stop it."
            : "This is the result of the previous statement. The text in the editor has not run yet."}
        </p>
      )}
      {result !== undefined && <SqlResult result={result} />}
    </div>
  );
}
