/** The formats of files, and their detection from file names. */

export const fileFormats = ["lines", "json", "csv"] as const;
export type FileFormat = (typeof fileFormats)[number];

export function resolveFileFormat(setting: string, path: string): FileFormat {
  const named = fileFormats.find((format) => format === setting.toLowerCase());
  if (named !== undefined) return named;
  if (/\.(?:csv|tsv|tab)$/i.test(path)) return "csv";
  return /\.(?:json|jsonl|ndjson)$/i.test(path) ? "json" : "lines";
}

export function parseDelimiter(setting: string): string | undefined {
  if (setting === "auto") return undefined;
  return setting === "tab" || setting === String.raw`\t` ? "\t" : setting;
}

export function validateDelimiterSetting(setting: string): string | undefined {
  const isValid = setting === "auto" || setting === "tab" || setting === String.raw`\t` || setting.length === 1;
  return isValid ? undefined : `${setting} is not a valid delimiter: expected one character, auto or tab.`;
}
