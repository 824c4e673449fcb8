/** The editor for a new version of a subject, or for a new subject. The registry checks the schema while it is typed. */
import { useQuery, useQueryClient } from "@tanstack/react-query";
import { useEffect, useState } from "react";
import { useLocation } from "wouter";
import type { NewSchema, SchemaCheckResult } from "../../../../server/schema-registry.ts";
import { callApi } from "../../api.ts";
import { CodeEditor } from "../../editor/editor.tsx";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { ErrorNotice, LoadingNotice } from "../../parts/notices.tsx";
import { RequireRegistry, SchemaDiff, schemaTypeLabels, subjectPagePath, useSchema } from "./registry-parts.tsx";
import { formatSchema, locateJsonPointer, locateSchemaError, type SchemaError } from "./schema-text.ts";

const typingPauseMs = 300;
const fileNames = { AVRO: "schema.avsc", JSON: "schema.json", PROTOBUF: "schema.proto" } as const;
const example =
  '{\n  "type": "record",\n  "name": "Order",\n  "fields": [\n    { "name": "id", "type": "long" }\n  ]\n}';

export function NewSubjectPage() {
  return (
    <>
      <PageHeading title="Register a schema" about="The subject for the values of the topic orders is orders-value." />
      <RequireRegistry>
        <SchemaForm first={{ subject: "", schemaType: "AVRO", schema: example, references: [] }} />
      </RequireRegistry>
    </>
  );
}

export function NewVersionPage() {
  const subject = resourceNameFromUrl();
  return (
    <>
      <PageHeading title={`New version of ${subject}`} about="The registry checks the schema while you type." />
      <RequireRegistry>
        <NewVersion key={subject} subject={subject} />
      </RequireRegistry>
    </>
  );
}

function NewVersion({ subject }: { readonly subject: string }) {
  const { data, error } = useSchema(subject, "latest");
  if (data === undefined)
    return error === null ? <LoadingNotice what="the latest version" /> : <ErrorNotice error={error} />;
  const { schemaType, references, version } = data;
  return (
    <SchemaForm first={{ subject, schemaType, references, schema: formatSchema(data.schema) }} baseVersion={version} />
  );
}

function useAfterPause<Value>(value: Value): Value {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), typingPauseMs);
    return () => clearTimeout(timer);
  }, [value]);
  return settled;
}

/** For a new subject, `first` has no subject and there is no `baseVersion`. */
function SchemaForm({ first, baseVersion }: { readonly first: NewSchema; readonly baseVersion?: number }) {
  const [draft, setDraft] = useState(first);
  const { subject, schemaType, schema } = draft;
  const isNewSubject = first.subject === "";
  const isChanged = isNewSubject ? subject !== "" : schema !== first.schema;
  const checked = useAfterPause(draft);
  const { data, error } = useQuery({
    queryKey: ["schema-check", checked],
    queryFn: ({ signal }) => callApi("checkSchema", checked, signal),
    enabled: isChanged && checked === draft,
    gcTime: 0,
  });
  const check = isChanged && checked === draft ? data : undefined;
  const invalid =
    check?.outcome === "invalid" ? locateSchemaError(check.messages.join(" "), schema, schemaType) : undefined;
  // Other pointers lead into the earlier version.
  const ofNewSchema = check?.messages.find((message) => message.includes("reader: new schema"));
  const position = invalid?.position ?? locateJsonPointer(ofNewSchema ?? "", schema);
  const [isConfirming, setConfirming] = useState(false);
  const isReady = useCanModifyCluster() && check?.outcome === "compatible";
  return (
    <div className="stack">
      {isNewSubject && (
        <div className="side-by-side schema-names">
          <LabelledField title="Subject">
            <input
              className="field"
              value={subject}
              onChange={({ target }) => setDraft({ ...draft, subject: target.value.trim() })}
            />
          </LabelledField>
          <LabelledField title="Type">
            <select
              className="field"
              value={schemaType}
              onChange={({ target }) => setDraft({ ...draft, schemaType: target.value as typeof schemaType })}
            >
              {Object.entries(schemaTypeLabels).map(([value, title]) => (
                <option key={value} value={value}>
                  {title}
                </option>
              ))}
            </select>
          </LabelledField>
        </div>
      )}
      <CodeEditor
        label="Schema"
        value={schema}
        change={(text) => setDraft({ ...draft, schema: text })}
        error={position}
        submit={() => setConfirming(isReady)}
      />
      <div className="schema-check">
        {error !== null && <ErrorNotice error={error} />}
        <div role="status">
          {!isChanged && <p className="quiet">{isNewSubject ? "Enter the subject." : "This is the latest version."}</p>}
          {isChanged && error === null && <CheckResult check={check} invalid={invalid} />}
        </div>
        <button type="button" className="button main" disabled={!isReady} onClick={() => setConfirming(true)}>
          Register …
        </button>
      </div>
      {isConfirming && (
        <Register
          draft={draft}
          base={baseVersion === undefined ? undefined : { version: baseVersion, schema: first.schema }}
          close={() => setConfirming(false)}
        />
      )}
    </div>
  );
}

interface CheckResultProps {
  readonly check: SchemaCheckResult | undefined;
  readonly invalid: SchemaError | undefined;
}

function CheckResult({ check, invalid }: CheckResultProps) {
  if (check === undefined) return <p className="quiet">Checking …</p>;
  if (invalid !== undefined) {
    const { position, message } = invalid;
    return (
      <p>
        <span className="mark bad">Invalid</span> {position && `Line ${position.line}, column ${position.column}: `}
        {message}
      </p>
    );
  }
  if (check.outcome === "compatible")
    return (
      <p>
        <span className="mark good">Compatible</span> The registry accepts this schema.
      </p>
    );
  return (
    <>
      <span className="mark bad">Not compatible</span>
      {check.messages.map((message) => (
        <p key={message}>{message}</p>
      ))}
    </>
  );
}

interface RegisterProps {
  readonly draft: NewSchema;
  /** The version that the editor has started with. */
  readonly base: { readonly version: number; readonly schema: string } | undefined;
  readonly close: () => void;
}

/** Otherwise the new version would undo changes that its difference does not show. */
async function requireLatestVersion(subject: string, expected: number): Promise<void> {
  const { version } = await callApi("readSchema", { subject, version: "latest" });
  if (version !== expected)
    throw new Error(
      `The schema has changed: the latest version is now ${version}, but your edit is based on version ${expected}. Copy your changes, and reload the page.`,
    );
}

function Register({ draft, base, close }: RegisterProps) {
  const { subject, schemaType, schema, references } = draft;
  const [, go] = useLocation();
  const queries = useQueryClient();
  const referenceOptions = references.flatMap((each) => [
    "--reference",
    `${each.name}=${each.subject}:${each.version}`,
  ]);
  return (
    <ConfirmChangeDialog
      title={`Register this version of ${subject}?`}
      command={["schemas", "register", subject, fileNames[schemaType], ...referenceOptions]}
      action="Register"
      change={async () => {
        if (base !== undefined) await requireLatestVersion(subject, base.version);
        const { version } = await callApi("registerSchema", draft);
        for (const key of ["schemas", "listSubjects", "describeSubject"]) queries.removeQueries({ queryKey: [key] });
        go(`${subjectPagePath(subject)}?version=${version}`, { replace: true });
        return [];
      }}
      done={close}
      close={close}
    >
      {base !== undefined && <SchemaDiff older={base.schema} newer={formatSchema(schema)} />}
    </ConfirmChangeDialog>
  );
}
