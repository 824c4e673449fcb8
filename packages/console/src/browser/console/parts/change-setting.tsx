/** The dialog that changes one setting. If the new value deletes records, the dialog says which ones. */
import { useState } from "react";
import { parseSettingValue } from "../../look/amounts.ts";
import { formatBytes, formatDuration } from "../../look/format.ts";
import { type ApiInput, type ApiResult, callApi } from "../api.ts";
import { useApi } from "../reading.ts";
import { ConfirmChangeDialog } from "./change-dialog.tsx";
import { CountReason, RecordCount } from "./count.tsx";
import { LabelledField } from "./labelled.tsx";
import { findMissingUnit, findRetentionLosses, type RetentionLoss } from "./retention-change.ts";
import { buildAlterConfigCommand, formatConfigValue, isConfigOverridden } from "./settings.ts";

type Resource = ApiInput<"describeSettings">;
type Setting = ApiResult<"describeSettings">[number];

interface ChangeSettingProps {
  readonly resource: Resource;
  readonly setting: Setting;
  /** All settings of the resource. */
  readonly settings: readonly Setting[];
  readonly done: () => void;
  readonly close: () => void;
}

export function ChangeSetting({ resource, setting, settings, done, close }: ChangeSettingProps) {
  const [value, setValue] = useState(setting.value ?? "");
  const [isInherited, setInherited] = useState(false);
  // "14d" and "1 GB" are for users; the brokers only know numbers.
  const requested = isInherited ? null : parseSettingValue(setting.name, value);
  const input = { ...resource, setting: setting.name, value: requested };
  // The field of a hidden value is empty, and must not overwrite it.
  const isChanged = isInherited || requested !== (setting.value ?? "");
  const problem = isChanged && !isInherited ? findMissingUnit(setting.name, value) : undefined;
  const inWords = formatConfigValue({ ...setting, value: requested });
  const before = Object.fromEntries(settings.map(({ name, value }) => [name, value]));
  const after = { ...before, [setting.name]: requested ?? setting.inherited };
  const losses = problem === undefined ? findRetentionLosses(before, after) : [];
  return (
    <ConfirmChangeDialog
      title={setting.name}
      command={buildAlterConfigCommand(input)}
      action="Change the setting"
      {...(losses.length > 0 && {
        losses: losses.map((loss) => <Loss key={loss.kind} resource={resource} loss={loss} />),
        confirmedBy:
          resource.type === "topic" ? { kind: "topic", name: resource.name } : { kind: "setting", name: setting.name },
      })}
      isReady={isChanged && problem === undefined}
      change={() => callApi("changeSetting", input)}
      done={done}
      close={close}
    >
      {setting.documentation && <p>{setting.documentation}</p>}
      {!setting.hasEffect && <p>Samsa stores this setting, but it has no effect.</p>}
      <LabelledField title="Value">
        <input
          className="field"
          value={value}
          disabled={isInherited}
          autoComplete="off"
          spellCheck={false}
          onChange={({ target }) => setValue(target.value)}
        />
      </LabelledField>
      {problem !== undefined && <p role="status">{problem}</p>}
      {requested !== null && requested !== value && (
        <p className="quiet">
          That is <code>{requested}</code>
          {inWords && `: ${inWords}`}.
        </p>
      )}
      {isConfigOverridden(setting, resource) && (
        <label>
          <input type="checkbox" checked={isInherited} onChange={({ target }) => setInherited(target.checked)} /> Remove
          the override: then {setting.inherited === null ? "the default" : <code>{setting.inherited}</code>} applies
        </label>
      )}
    </ConfirmChangeDialog>
  );
}

function describeLoss(loss: RetentionLoss): string {
  switch (loss.kind) {
    case "age":
      return `Records older than ${formatDuration(loss.ms)} are deleted permanently.`;
    case "default age":
      return "Records older than the brokers' retention are deleted permanently. That is 7 days, unless the brokers have another.";
    case "size":
      return `Each partition keeps about ${formatBytes(loss.bytes)}. Its older records are deleted permanently.`;
    case "compaction":
      return "Only the newest record of each key stays. The earlier ones are deleted permanently.";
    case "remote":
      return "The records in remote storage are deleted permanently.";
  }
}

function Loss({ resource: { type, name }, loss }: { readonly resource: Resource; readonly loss: RetentionLoss }) {
  return (
    <>
      <p>
        {describeLoss(loss)} {type === "broker" && "That applies to every topic without its own setting."}
      </p>
      {type === "topic" && loss.kind === "age" && <ExpiringRecords topic={name} retentionMs={loss.ms} />}
      {type === "topic" && loss.kind === "size" && <TopicSize topic={name} />}
    </>
  );
}

function ExpiringRecords(input: ApiInput<"countExpiringRecords">) {
  const { data, error } = useApi("countExpiringRecords", input);
  const count = error === null ? data : ({ kind: "unknown", reason: error.message } as const);
  if (count === undefined) return <p className="quiet">Counting the records …</p>;
  return (
    <>
      <p>
        Now that deletes{" "}
        <strong>
          <RecordCount count={count} />
        </strong>
        .
      </p>
      <CountReason count={count} />
    </>
  );
}

function TopicSize({ topic }: { readonly topic: string }) {
  const { data } = useApi("readTopicSizes", {});
  const bytes = data?.partial.includes(topic) ? undefined : data?.topics.find(({ name }) => name === topic)?.bytes;
  return bytes !== undefined && <p>Now the whole topic has {formatBytes(bytes)} on disk.</p>;
}
