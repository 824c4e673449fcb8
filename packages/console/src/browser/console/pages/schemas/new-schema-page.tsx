/** The editor for a new version of a subject, or for a new subject. The registry checks the schema while it is typed. */

import { useState } from "react";
import { useLocation } from "wouter";
import type { NewSchema } from "../../../../server/schema-registry.ts";
// biome-ignore lint/style/noRestrictedImports: a registration first checks that its base is still the latest version
import { type ApiResult, callApi, readApi } from "../../api.ts";
import { CodeEditor } from "../../editor/editor.tsx";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { ErrorNotice, ReadingNotice } from "../../parts/notices.tsx";
import { useAfterPause } from "../../parts/use-after-pause.ts";
import { useApi, useRefresh } from "../../reading.ts";
import { RequireRegistry, SchemaDiff, schemaTypeLabels, subjectPagePath, useSchema } from "./registry-parts.tsx";
import { formatSchema, locateJsonPointer, locateSchemaError, type SchemaError } from "./schema-text.ts";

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
  const reading = useSchema(subject, "latest");
  const { data } = reading;
  if (data === undefined) return <ReadingNotice of={reading} what="the latest version" />;
  const { schemaType, references, version } = data;
  return (
    <SchemaForm first={{ subject, schemaType, references, schema: formatSchema(data.schema) }} baseVersion={version} />
  );
}

/** For a new subject, `first` has no subject and there is no `baseVersion`. */
function SchemaForm({ first, baseVersion }: { readonly first: NewSchema; readonly baseVersion?: number }) {
  const [draft, setDraft] = useState(first);
  const { subject, schemaType, schema } = draft;
  const isNewSubject = first.subject === "";
  const isChanged = isNewSubject ? subject !== "" : schema !== first.schema;
  const checked = useAfterPause(draft);
  const [isConfirming, setConfirming] = useState(false);
  // While the dialog is open, the version that it has compared with must stay its base.
  const options = { startsEmpty: true, ...(isConfirming && { refreshMs: false as const }) };
  const { data: check, error } = useApi("checkSchema", isChanged && checked === draft ? checked : undefined, options);
  const invalid =
    check?.outcome === "invalid" ? locateSchemaError(check.messages.join(" "), schema, schemaType) : undefined;
  // Other pointers lead into the earlier version.
  const ofNewSchema = check?.messages.find((message) => message.includes("reader: new schema"));
  const position = invalid?.position ?? locateJsonPointer(ofNewSchema ?? "", schema);
  const isReady =
    useCanModifyCluster() && error === null && check?.outcome === "compatible" && check.sameVersion === null;
  const base = baseVersion === undefined ? check?.latest : { version: baseVersion, schema: first.schema };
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
          {isNewSubject && base != null && (
            <p>
              <span className="mark warn">Exists</span> {subject} has version {base.version} already.
            </p>
          )}
        </div>
        <button type="button" className="button main" disabled={!isReady} onClick={() => setConfirming(true)}>
          Register …
        </button>
      </div>
      {isConfirming && base !== undefined && <Register draft={draft} base={base} close={() => setConfirming(false)} />}
    </div>
  );
}

interface CheckResultProps {
  readonly check: ApiResult<"checkSchema"> | undefined;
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
  if (check.sameVersion !== null)
    return (
      <p>
        <span className="mark warn">Registered</span> This is version {check.sameVersion} already, so the registry would
        add no version.
      </p>
    );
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
  /** The version that the difference is shown to; null for a new subject. */
  readonly base: { readonly version: number; readonly schema: string } | null;
  readonly close: () => void;
}

/** Otherwise the new version would undo changes that its difference does not show. */
async function requireLatestVersion(draft: NewSchema, expected: number | undefined): Promise<void> {
  const version = (await readApi("checkSchema", draft)).latest?.version;
  if (version === expected) return;
  const change =
    expected === undefined
      ? `The subject ${draft.subject} has been created meanwhile.`
      : `The schema has changed: the latest version is now ${version ?? "deleted"}, but your edit is based on version ${expected}.`;
  throw new Error(`${change} Copy your changes, and reload the page.`);
}

function Register({ draft, base, close }: RegisterProps) {
  const { subject, schemaType, schema, references } = draft;
  const [, go] = useLocation();
  const refresh = useRefresh();
  const referenceOptions = references.flatMap((each) => [
    "--reference",
    `${each.name}=${each.subject}:${each.version}`,
  ]);
  return (
    <ConfirmChangeDialog
      title={`Register this version of ${subject}?`}
      command={["schemas", "register", subject, "/dev/stdin", "--type", schemaType, ...referenceOptions]}
      commandInput={schema}
      losses={
        base === null ? undefined : (
          <>
            <p>
              This replaces version {base.version} as the latest one, so producers that use the latest version write
              with these changes:
            </p>
            <SchemaDiff older={formatSchema(base.schema)} newer={formatSchema(schema)} />
          </>
        )
      }
      action="Register"
      change={async () => {
        await requireLatestVersion(draft, base?.version);
        const { version } = await callApi("registerSchema", draft);
        await refresh("listSubjects", "describeSubject");
        go(`${subjectPagePath(subject)}?version=${version}`, { replace: true });
        return [];
      }}
      done={close}
      close={close}
    />
  );
}
