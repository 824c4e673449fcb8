/** The settings of a Java connector, in the terms of the connector that replaces it. */
import type { SettingError, SettingRules } from "../../connector/index.ts";
import type { StringMap } from "../../storage/configurations.ts";
import type { Transform } from "../../transforms/index.ts";

export interface SettingsTranslation {
  /** They replace the given settings of the same name. */
  readonly settings: StringMap;
  /** The given settings that the translation has read. */
  readonly translated: readonly string[];
  readonly errors: readonly SettingError[];
  readonly rules?: SettingRules;
  /** Runs after the user's transforms, for what the Java connector does with records itself. */
  readonly transform?: Transform;
}

/** A login in the URL has precedence. */
export function withLogin(url: URL, user: string | undefined, password: string | undefined): string {
  const result = new URL(url);
  if (user && result.username === "") result.username = encodeURIComponent(user);
  if (password && result.password === "") result.password = encodeURIComponent(password);
  return result.href;
}
