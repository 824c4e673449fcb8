/** A subject: one of its versions, the difference to another one, and its compatibility level. */

import { useState } from "react";
import { Link } from "wouter";
import { type ApiResult, callApi } from "../../api.ts";
import { ConfirmChangeDialog, useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { CopyButton } from "../../parts/copy-button.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { resourceNameFromUrl } from "../../parts/name-path.ts";
import { ErrorNotice, ReadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { useApi } from "../../reading.ts";
import { RequireRegistry, SchemaDiff, schemaTypeLabels, subjectPagePath, useSchema } from "./registry-parts.tsx";
import { formatSchema } from "./schema-text.ts";

const levels: Readonly<Record<string, string>> = {
  BACKWARD: "A new version must read the records of the previous one.",
  BACKWARD_TRANSITIVE: "A new version must read the records of all earlier ones.",
  FORWARD: "The previous version must read the records of a new one.",
  FORWARD_TRANSITIVE: "All earlier versions must read the records of a new one.",
  FULL: "A new version and the previous one must read each other's records.",
  FULL_TRANSITIVE: "A new version and all earlier ones must read each other's records.",
  NONE: "Any valid schema is accepted, even if consumers then cannot read the records.",
};

export function SubjectPage() {
  const subject = resourceNameFromUrl();
  return (
    <RequireRegistry>
      <Subject key={subject} subject={subject} />
    </RequireRegistry>
  );
}

const refreshMs = 10_000;

function Subject({ subject }: { readonly subject: string }) {
  const reading = useApi("describeSubject", { subject }, { refreshMs });
  const { data, refetch } = reading;
  const mayChange = useCanModifyCluster();
  const [level, setLevel] = useState<string>();
  return (
    <>
      <PageHeading title={subject} about={data && <About {...data} />}>
        {mayChange && data !== undefined && (
          <>
            <button type="button" className="button" onClick={() => setLevel(data.compatibility)}>
              Compatibility …
            </button>
            <Link className="button main" href={`${subjectPagePath(subject)}/new`}>
              New version
            </Link>
          </>
        )}
      </PageHeading>
      <ReadingNotice of={reading} what="the subject" />
      {data !== undefined && <Versions subject={subject} versions={data.versions} />}
      {level !== undefined && (
        <ConfirmChangeDialog
          title={`The compatibility level of ${subject}`}
          command={["schemas", "level", subject, level]}
          action="Set the level"
          change={() => callApi("setCompatibility", { subject, level })}
          done={() => {
            setLevel(undefined);
            void refetch();
          }}
          close={() => setLevel(undefined)}
        >
          <LabelledField title="Level">
            <select className="field" value={level} onChange={({ target }) => setLevel(target.value)}>
              {Object.keys(levels).map((each) => (
                <option key={each}>{each}</option>
              ))}
            </select>
          </LabelledField>
          <p>{levels[level]}</p>
        </ConfirmChangeDialog>
      )}
    </>
  );
}

function About({ topic, compatibility }: ApiResult<"describeSubject">) {
  return (
    <>
      {topic === null ? (
        "No topic has the name of this subject."
      ) : (
        <>
          Used by the topic <Link href={`/topics/${topic}`}>{topic}</Link>.
        </>
      )}{" "}
      <span className="mark">{compatibility}</span> {levels[compatibility]}
    </>
  );
}

function Versions({ subject, versions }: { readonly subject: string; readonly versions: readonly number[] }) {
  const [search, change] = useSearchParams();
  const chosen = (name: string) => versions.find((each) => String(each) === search.get(name));
  const version = chosen("version") ?? versions.at(-1) ?? 1;
  const other = search.has("compare") ? chosen("compare") : versions.findLast((each) => each < version);
  const [{ data, error }, compared] = [useSchema(subject, version), useSchema(subject, other)];
  const options = versions.toReversed().map((each) => (
    <option key={each} value={each}>
      Version {each}
    </option>
  ));
  const show = (value: string): void =>
    change((next) => {
      next.set("version", value);
      next.delete("compare");
    });
  return (
    <div className="stack">
      <div className="actions">
        <select className="field" aria-label="Version" value={version} onChange={({ target }) => show(target.value)}>
          {options}
        </select>
        {versions.length > 1 && (
          <label>
            compared with{" "}
            <select
              className="field"
              value={other ?? ""}
              onChange={({ target }) => change((next) => next.set("compare", target.value))}
            >
              <option value="">nothing</option>
              {options}
            </select>
          </label>
        )}
        {data !== undefined && (
          <>
            <span className="quiet">
              {schemaTypeLabels[data.schemaType]}, id {data.id}
            </span>
            <CopyButton text={() => formatSchema(data.schema)} label="Copy the schema" />
          </>
        )}
      </div>
      {[error, compared.error].map((each) => each !== null && <ErrorNotice key={each.message} error={each} />)}
      {data !== undefined &&
        (compared.data === undefined ? (
          <pre className="code-block">{formatSchema(data.schema)}</pre>
        ) : (
          <SchemaDiff older={withReferences(compared.data)} newer={withReferences(data)} />
        ))}
      {data?.references.map(({ name, subject: referenced, version: at }) => (
        <p key={name}>
          <code>{name}</code> refers to{" "}
          <Link href={`${subjectPagePath(referenced)}?version=${at}`}>
            {referenced} version {at}
          </Link>
          .
        </p>
      ))}
    </div>
  );
}

/** Two versions may differ only in their references. */
function withReferences({ schema, references }: ApiResult<"readSchema">): string {
  const lines = references.map(({ name, subject, version }) => `// ${name}: ${subject} version ${version}`);
  return [...lines, formatSchema(schema)].join("\n");
}
