/** The form for a new connector, or for the settings of one. The worker lists the settings, and checks them. */
import { useEffect, useMemo, useRef, useState } from "react";
import { useLocation } from "wouter";
// biome-ignore lint/style/noRestrictedImports: saving first checks that nobody else has changed the settings
import { callApi, readApi } from "../../api.ts";
import { ClusterCommandSnippet } from "../../parts/cluster-command.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { nameToPathSegment } from "../../parts/name-path.ts";
import { ErrorNotice, type ErrorWithHint, ReadingNotice } from "../../parts/notices.tsx";
import { useApi, useRefresh } from "../../reading.ts";
import "./connectors.css";
import {
  buildConnectorRequest,
  type ConnectorConfig,
  connectorToFormValues,
  findChangedSettings,
} from "./connector-input.ts";
import { isImportable } from "./import-offer.tsx";
import { type ConnectorSetting, SettingField } from "./setting-field.tsx";

/** They have fields of their own. */
const ofForm: ReadonlySet<string> = new Set(["name", "connector.class"]);

interface ConnectorFormProps {
  readonly plugin: string;
  /** Undefined for a new connector. */
  readonly edited?: ConnectorConfig;
}

export function ConnectorForm({ plugin, edited }: ConnectorFormProps) {
  const reading = useApi(
    "checkConnector",
    { connector: "", plugin, settings: {}, passwords: {} },
    { refreshMs: false },
  );
  const { data } = reading;
  if (data === undefined) return <ReadingNotice of={reading} what="its settings" />;
  const settings = data.settings.filter(({ name }) => !ofForm.has(name));
  return <Fields plugin={plugin} settings={settings} edited={edited} />;
}

interface FieldsProps {
  readonly plugin: string;
  readonly settings: readonly ConnectorSetting[];
  readonly edited: ConnectorConfig | undefined;
}

/** A field that is cleared gets its default. */
function withValue(values: Readonly<Record<string, string>>, name: string, value: string): typeof values {
  const { [name]: _, ...others } = values;
  return value === "" ? others : { ...values, [name]: value };
}

function undescribedSetting(name: string): ConnectorSetting {
  const empty = { group: "", documentation: "", value: "", values: [], mistakes: [] };
  return { name, type: "STRING", isRequired: false, isImportant: false, ...empty };
}

/** The worker replaces all settings, so saving would undo what somebody else has changed. */
async function requireUnchangedSettings(opened: ConnectorConfig): Promise<void> {
  const changed = findChangedSettings(opened, await readApi("readConnector", { connector: opened.connector }));
  if (changed.length > 0)
    throw new Error(
      `Nothing was saved, because settings have changed since this form was opened: ${changed.join(", ")}. Reload the page, and edit them again.`,
    );
}

function Fields({ plugin, settings: described, edited }: FieldsProps) {
  const [start] = useState(() => connectorToFormValues(edited, described));
  const undescribed = Object.keys(start.values).filter((key) => !described.some((setting) => setting.name === key));
  const settings = [...described, ...undescribed.map(undescribedSetting)];
  const [name, setName] = useState(start.name);
  const [values, setValues] = useState(start.values);
  const [others, setOthers] = useState(start.others);
  const [checked, setChecked] = useState<readonly ConnectorSetting[]>([]);
  const [refusals, setRefusals] = useState<readonly ErrorWithHint[]>([]);
  const [isBusy, setBusy] = useState(false);
  const [, go] = useLocation();
  const refresh = useRefresh();
  const { input, command, problem } = buildConnectorRequest(
    { name, plugin, values, others, kept: edited?.kept },
    settings,
  );
  const errors = useMemo(() => new Map(checked.map((setting) => [setting.name, setting.mistakes])), [checked]);
  const isFirst = ({ name, isRequired, isImportant, value }: ConnectorSetting): boolean =>
    isRequired || (isImportant && value === "") || start.values[name] !== undefined;
  const more = settings.filter((setting) => !isFirst(setting));
  const withField = new Set(settings.map((setting) => setting.name));
  // The worker reports at `connector.class` what concerns no single setting.
  const otherErrors = checked
    .filter((setting) => !withField.has(setting.name))
    .flatMap(({ name, mistakes }) =>
      mistakes.map((text) => ({ message: name === "connector.class" ? text : `${name}: ${text}` })),
    );
  const form = useRef<HTMLFormElement>(null);
  // The form is longer than the window, so an error would go unseen.
  useEffect(() => {
    if (checked.length === 0 && refusals.length === 0) return;
    const first = form.current?.querySelector<HTMLElement>('[aria-invalid="true"], .form-errors:not(:empty)');
    first?.focus({ preventScroll: true });
    first?.scrollIntoView({ block: "center" });
  }, [checked, refusals]);
  const save = async (): Promise<void> => {
    const found = await callApi("checkConnector", input);
    setChecked(found.settings);
    if (found.settings.some((setting) => setting.mistakes.length > 0)) return;
    if (edited !== undefined) await requireUnchangedSettings(edited);
    const { kept, ...given } = input;
    const refused = await (kept === undefined
      ? callApi("addConnector", given)
      : callApi("editConnector", { ...given, kept }));
    setRefusals(refused);
    if (refused.length > 0) return;
    await refresh("listConnectors");
    // The page of a database's connector offers the next step.
    go(
      edited === undefined && isImportable(plugin)
        ? `/connectors/${nameToPathSegment(input.connector)}`
        : "/connectors",
    );
  };
  const submit = async (): Promise<void> => {
    setBusy(true);
    setRefusals([]);
    await save().catch((error: Error) => setRefusals([error]));
    setBusy(false);
  };
  const fieldsOf = (shown: readonly ConnectorSetting[]) => (
    <div className="settings">
      {shown.map((setting) => (
        <SettingField
          key={setting.name}
          setting={setting}
          value={values[setting.name]}
          isMultiline={/[\r\n]/.test(start.values[setting.name] ?? "")}
          isKept={edited?.kept.includes(setting.name) === true}
          errors={errors.get(setting.name) ?? []}
          change={(value) => setValues((before) => withValue(before, setting.name, value))}
        />
      ))}
    </div>
  );
  return (
    <form
      ref={form}
      className="change new-connector"
      onSubmit={(event) => {
        event.preventDefault();
        if (!isBusy) void submit();
      }}
    >
      {edited === undefined && (
        <LabelledField title="Name">
          <input
            className="field"
            value={name}
            required
            autoComplete="off"
            spellCheck={false}
            onChange={({ target }) => setName(target.value)}
          />
        </LabelledField>
      )}
      {fieldsOf(settings.filter(isFirst))}
      <details open={more.some((setting) => (errors.get(setting.name) ?? []).length > 0) || undefined}>
        <summary>More settings</summary>
        {[...new Set(more.map(({ group }) => group))].map((group) => (
          <section key={group} aria-label={group}>
            <h2>{group}</h2>
            {fieldsOf(more.filter((setting) => setting.group === group))}
          </section>
        ))}
        <LabelledField title="Other settings, one on each line">
          <textarea
            className="field"
            rows={4}
            value={others}
            placeholder="transforms.route.type=RegexRouter"
            spellCheck={false}
            onChange={({ target }) => setOthers(target.value)}
          />
        </LabelledField>
      </details>
      <ClusterCommandSnippet words={command} />
      <div className="form-errors" tabIndex={-1}>
        {[...otherErrors, ...refusals].map((error) => (
          <ErrorNotice key={error.message} error={error} />
        ))}
      </div>
      {problem !== undefined && <p className="notice warning">{problem}</p>}
      <div className="actions">
        <button type="submit" className="button main" disabled={isBusy || problem !== undefined}>
          {isBusy ? "Checking the settings …" : edited === undefined ? "Create the connector" : "Save the settings"}
        </button>
      </div>
    </form>
  );
}
