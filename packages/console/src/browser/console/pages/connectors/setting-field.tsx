/** The field for a setting of a connector, with its description and its mistakes. */
import { useId } from "react";
import type { ApiResult } from "../../api.ts";

export type ConnectorSetting = ApiResult<"checkConnector">["settings"][number];

const passwordHint =
  // biome-ignore lint/suspicious/noTemplateCurlyInString: that is how secrets are written
  "The worker's REST API shows it as text, unless it is a reference such as ${env:NAME}.";

interface SettingFieldProps {
  readonly setting: ConnectorSetting;
  /** Empty for the default. */
  readonly value: string;
  /** The worker has a password, which the page does not know. */
  readonly isKept: boolean;
  readonly mistakes: readonly string[];
  readonly change: (value: string) => void;
}

export function SettingField({ setting, value, isKept, mistakes, change }: SettingFieldProps) {
  const id = useId();
  const { name, documentation, isRequired, type } = setting;
  const values = type === "BOOLEAN" ? ["true", "false"] : setting.values;
  const field = {
    ...{ id, className: "field", value, "aria-describedby": `${id}-about`, "aria-invalid": mistakes.length > 0 },
    onChange: ({ target }: { readonly target: { readonly value: string } }) => change(target.value),
  };
  return (
    <div className="setting">
      <label htmlFor={id}>
        <code>{name}</code>
        {isRequired && <span className="quiet"> required</span>}
      </label>
      {values.length > 0 ? (
        <select {...field}>
          <option value="">{setting.value === "" ? "" : `default: ${setting.value}`}</option>
          {values.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      ) : (
        <input
          {...field}
          type={type === "PASSWORD" ? "password" : "text"}
          placeholder={isKept ? "unchanged" : setting.value}
          autoComplete={type === "PASSWORD" ? "new-password" : "off"}
          spellCheck={false}
        />
      )}
      <p id={`${id}-about`} className="quiet small">
        {documentation}
      </p>
      {type === "PASSWORD" && <p className="quiet small">{passwordHint}</p>}
      {mistakes.map((validationError) => (
        <p key={validationError} className="mistake" role="alert">
          {validationError}
        </p>
      ))}
    </div>
  );
}
