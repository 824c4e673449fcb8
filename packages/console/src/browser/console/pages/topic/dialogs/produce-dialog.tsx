/** Produces a record: a new one, or an edited copy of an existing one. */
import { findShapeDifference } from "@samsa/values/json-shape";
import { type FormEvent, type Ref, useEffect, useRef, useState } from "react";
import { Link } from "wouter";
// biome-ignore lint/style/noRestrictedImports: a record is written with the schemas of that moment
import { callApi, readApi } from "../../../api.ts";
import { ClusterCommandSnippet, useConsoleInfo } from "../../../parts/cluster-command.tsx";
import { Dialog } from "../../../parts/dialog.tsx";
import { LineEndPreservingTextArea } from "../../../parts/exact-text-area.tsx";
import { ErrorNotice } from "../../../parts/notices.tsx";
import { formatRecordLocation, type RecordLocation } from "../address.ts";
import {
  buildProduceCommand,
  changeDraftPartKind,
  type DraftKeyOrValue,
  draftPartToInput,
  emptyRecordDraft,
  encodeDraftPart,
  findDraftJsonError,
  followsTopic,
  type RecordDraft,
  withoutEmptyHeaders,
  withTopicSchemas,
} from "./draft.ts";
import { useNewestValues } from "./newest-values.ts";
import { TopicNameInput } from "./topic-field.tsx";
import { MissingSchemaWarning, useSubjects } from "./topic-schemas.tsx";

interface ProduceDialogProps {
  readonly topic: string;
  readonly partitions: number;
  readonly draft?: RecordDraft | undefined;
  readonly close: () => void;
  /** Opens the record that was produced. */
  readonly show: (location: RecordLocation) => void;
}

export function ProduceDialog({ topic, partitions, draft: given = emptyRecordDraft, close, show }: ProduceDialogProps) {
  const [draft, setDraft] = useState<RecordDraft>(given);
  const [to, setTo] = useState(topic);
  const [written, setWritten] = useState<RecordLocation & { readonly topic: string; readonly warning?: string }>();
  const [error, setError] = useState<Error>();
  const [isSending, setSending] = useState(false);
  /** Broken or unusual JSON, or a text while the schemas are unknown, is only written when the button is used again. */
  const [isWarned, setWarned] = useState(false);
  const valueField = useRef<HTMLTextAreaElement>(null);
  useEffect(() => valueField.current?.focus(), []);
  const change = (changes: Partial<RecordDraft>): void => {
    setDraft({ ...draft, ...changes });
    setWarned(false);
  };
  const { hasSchemas, registryAddress } = useConsoleInfo().data ?? {};
  const subjects = useSubjects();
  const shown = withTopicSchemas(draft, to, subjects);
  const newest = useNewestValues(topic, partitions);
  const validationError = findDraftJsonError(shown.value);
  const mistake =
    validationError !== undefined
      ? `Line ${validationError.line}, column ${validationError.column} of the JSON: ${validationError.message}.`
      : findShapeDifference(to === topic && followsTopic(shown.value) ? newest : [], shown.value.text);
  const command = buildProduceCommand(withoutEmptyHeaders(shown), to, registryAddress);
  /** The schemas may not have arrived yet. */
  const complete = async (): Promise<RecordDraft> => {
    if (!hasSchemas || isWarned || ![draft.key, draft.value].some(followsTopic)) return shown;
    const current = await readApi("listSubjects", {}).catch(({ message }: Error) => {
      setWarned(true);
      throw new Error(`It is unknown whether ${to} has a schema: ${message}`);
    });
    return withTopicSchemas(draft, to, current);
  };
  const fieldOf = (part: "key" | "value") => ({
    part: draft[part],
    kind: shown[part].kind,
    subject: subjects.find((subject) => subject === `${to}-${part}`),
    change: (changed: DraftKeyOrValue) => change({ [part]: changed }),
  });
  const send = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    // Ctrl+Enter also submits while the button is disabled.
    if (isSending) return;
    setError(undefined);
    setWritten(undefined);
    if (mistake !== undefined && !isWarned) {
      setWarned(true);
      valueField.current?.focus();
      if (validationError !== undefined)
        valueField.current?.setSelectionRange(validationError.at, validationError.at + 1);
      return;
    }
    setSending(true);
    try {
      const input = inputOf(to, withoutEmptyHeaders(await complete()), to === topic);
      setWritten({ ...(await callApi("produceRecord", input)), topic: to });
    } catch (refused) {
      setError(Error.isError(refused) ? refused : new Error(String(refused)));
    }
    setSending(false);
  };
  return (
    <Dialog title="Write a record" close={close}>
      <form
        className="produce"
        onSubmit={(event) => void send(event)}
        onKeyDown={({ key, ctrlKey, metaKey, currentTarget }) => {
          if (key === "Enter" && (ctrlKey || metaKey)) currentTarget.requestSubmit();
        }}
      >
        <PartField name="Key" {...fieldOf("key")} />
        <PartField name="Value" rows={8} field={valueField} {...fieldOf("value")} />
        {mistake !== undefined && (isWarned || draft.value.text !== "") && (
          <p className={isWarned ? "json-mistake warned" : "json-mistake"} role={isWarned ? "alert" : undefined}>
            {mistake}
          </p>
        )}
        <Headers headers={draft.headers} change={(headers) => change({ headers })} />
        <div className="produce-place">
          <div className="produce-line">
            Topic
            <TopicNameInput
              topic={to}
              change={(name) => {
                setTo(name);
                // Another topic may have fewer partitions.
                change({ partition: undefined });
              }}
            />
          </div>
          <label className="produce-line">
            Partition
            <select
              className="field"
              value={draft.partition ?? ""}
              onChange={({ currentTarget: { value } }) =>
                change({ partition: value === "" ? undefined : Number(value) })
              }
            >
              <option value="">chosen by the key</option>
              {Array.from({ length: to === topic ? partitions : 0 }, (_, partition) => (
                // biome-ignore lint/suspicious/noArrayIndexKey: a partition is its number
                <option key={partition}>{partition}</option>
              ))}
            </select>
          </label>
        </div>
        {error !== undefined && <ErrorNotice error={error} />}
        {written?.warning !== undefined && (
          <p className="json-mistake warned" role="alert">
            The record may be wrong: {written.warning}.
          </p>
        )}
        <div className="actions">
          <button type="submit" className="button main" disabled={isSending} title="Ctrl+Enter">
            {isSending ? "Writing …" : isWarned ? "Write it as it is" : "Write"}
          </button>
          <button type="button" className="button" onClick={close}>
            Close
          </button>
          {written !== undefined && (
            <span role="status">
              It has offset {written.offset} in partition {written.partition}.{" "}
              {written.topic === topic ? (
                <button type="button" className="button small" onClick={() => show(written)}>
                  Show it
                </button>
              ) : (
                <Link href={`/topics/${encodeURIComponent(written.topic)}?record=${formatRecordLocation(written)}`}>
                  Show it
                </Link>
              )}
            </span>
          )}
        </div>
        {command !== undefined && <ClusterCommandSnippet input={command.input} words={command.words} />}
      </form>
    </Dialog>
  );
}

function inputOf(topic: string, { partition, key, value, headers }: RecordDraft, isOwnTopic: boolean) {
  return {
    topic,
    ...(partition !== undefined && { partition }),
    key: requireValidHex("key", draftPartToInput(key, isOwnTopic)),
    value: requireValidHex("value", draftPartToInput(value, isOwnTopic)),
    headers: headers.map(({ name, value }) => ({
      name,
      value: requireValidHex(`header ${name}`, encodeDraftPart(value)),
    })),
  };
}

function requireValidHex<Encoded>(name: string, encoded: Encoded | undefined): Encoded {
  if (encoded === undefined)
    throw new Error(`The ${name} is not valid hex: it needs two digits from 0 to f for each byte.`);
  return encoded;
}

interface PartFieldProps {
  readonly name: string;
  readonly part: DraftKeyOrValue;
  /** How the part is written to this topic. */
  readonly kind: DraftKeyOrValue["kind"];
  /** Undefined if the topic has no schema for the part. */
  readonly subject: string | undefined;
  readonly rows?: number;
  readonly field?: Ref<HTMLTextAreaElement>;
  readonly change: (part: DraftKeyOrValue) => void;
}

function PartField({ name, part, kind, subject, rows, field, change }: PartFieldProps) {
  const isNull = part.kind === "null";
  const hasSchemas = useConsoleInfo().data?.hasSchemas === true;
  return (
    <div className="produce-part">
      <div className="produce-line">
        <strong>{name}</strong>
        <select
          className="field small"
          aria-label={`${name} is`}
          value={kind}
          onChange={({ currentTarget }) =>
            change({ ...changeDraftPartKind(part, currentTarget.value as DraftKeyOrValue["kind"]), isKindChosen: true })
          }
        >
          <option value="text">Text</option>
          <option value="hex">Hex</option>
          {hasSchemas && <option value="schema">JSON by schema</option>}
          <option value="null">Null</option>
        </select>
        {kind === "schema" && <span className="quiet small">{subject}</span>}
      </div>
      <LineEndPreservingTextArea
        ref={field}
        aria-label={name}
        {...(rows !== undefined && { rows })}
        placeholder={isNull ? "null" : "empty"}
        value={isNull ? "" : part.text}
        change={(text) => change({ ...part, kind: isNull ? "text" : part.kind, text })}
      />
      {subject !== undefined && kind === "text" && <MissingSchemaWarning subject={subject} />}
    </div>
  );
}

interface HeadersProps {
  readonly headers: RecordDraft["headers"];
  readonly change: (headers: RecordDraft["headers"]) => void;
}

function Headers({ headers, change }: HeadersProps) {
  return (
    <div className="produce-part">
      {headers.map(({ name, value }, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: headers have no other identity, and a name may come twice
        <div key={at} className="produce-line">
          <LineEndPreservingTextArea
            aria-label="Header's name"
            placeholder="Header"
            value={name}
            change={(text) => change(headers.with(at, { name: text, value }))}
            // A line break that is typed into a name is an error.
            onKeyDown={(event) => event.key === "Enter" && event.preventDefault()}
          />
          {value.kind === "hex" && <span className="quiet small">Hex</span>}
          <LineEndPreservingTextArea
            aria-label="Header's value"
            placeholder={value.kind === "null" ? "null" : "Value"}
            value={value.text}
            change={(text) =>
              change(headers.with(at, { name, value: { kind: value.kind === "hex" ? "hex" : "text", text } }))
            }
          />
          <button
            type="button"
            className="button small"
            aria-label="Remove the header"
            onClick={() => change(headers.toSpliced(at, 1))}
          >
            ✕
          </button>
        </div>
      ))}
      <div>
        <button
          type="button"
          className="button small"
          onClick={() => change([...headers, { name: "", value: { kind: "text", text: "" } }])}
        >
          Add a header
        </button>
      </div>
    </div>
  );
}
