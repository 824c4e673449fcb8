/** The field for a setting of a connector, with its description and its validation errors. */
import { useId, useState } from "react";
import type { ApiResult } from "../../api.ts";
import { LineEndPreservingTextArea } from "../../parts/exact-text-area.tsx";

export type ConnectorSetting = ApiResult<"checkConnector">["settings"][number];

const passwordHint =
  // biome-ignore lint/suspicious/noTemplateCurlyInString: that is how secrets are written
  "The worker's REST API shows it as text, unless it is a reference such as ${env:NAME}.";

interface SettingFieldProps {
  readonly setting: ConnectorSetting;
  /** Undefined for the default. It is only empty if it is stored so. */
  readonly value: string | undefined;
  readonly isMultiline: boolean;
  /** The worker has a password, which the page does not know. */
  readonly isKept: boolean;
  readonly errors: readonly string[];
  readonly change: (value: string) => void;
}

export function SettingField({ setting, value, isMultiline, isKept, errors, change }: SettingFieldProps) {
  const id = useId();
  const { name, documentation, isRequired, type } = setting;
  const valid = type === "BOOLEAN" ? ["true", "false"] : setting.values;
  // A list cannot show another stored value, such as a reference.
  const [hasList] = useState(valid.length > 0 && (value === undefined || valid.includes(value)));
  const shared = { id, value: value ?? "", "aria-describedby": `${id}-about`, "aria-invalid": errors.length > 0 };
  const field = {
    ...shared,
    className: "field",
    onChange: ({ target }: { readonly target: { readonly value: string } }) => change(target.value),
  };
  return (
    <div className="setting">
      <label htmlFor={id}>
        <code>{name}</code>
        {isRequired && <span className="quiet"> required</span>}
      </label>
      {isMultiline ? (
        <LineEndPreservingTextArea {...shared} change={change} />
      ) : hasList ? (
        <select {...field}>
          <option value="">{setting.value === "" ? "" : `default: ${setting.value}`}</option>
          {valid.map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
      ) : (
        <input
          {...field}
          type={type === "PASSWORD" ? "password" : "text"}
          placeholder={isKept ? "unchanged" : value === "" ? "set to an empty text" : setting.value}
          autoComplete={type === "PASSWORD" ? "new-password" : "off"}
          spellCheck={false}
        />
      )}
      <p id={`${id}-about`} className="quiet small">
        {documentation}
      </p>
      {type === "PASSWORD" && <p className="quiet small">{passwordHint}</p>}
      {errors.map((validationError) => (
        <p key={validationError} className="mistake" role="alert">
          {validationError}
        </p>
      ))}
    </div>
  );
}
