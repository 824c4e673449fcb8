/** The order in which a poll reads its files: rotated files by their age, and then the others by their names. */
import type { ListedFile } from "../file-glob.ts";
import type { FileReader } from "../file-reader.ts";
import { possibleOriginalNames, stripRotationSuffix } from "./rotated-names.ts";

export function inReadingOrder(readings: readonly FileReader[], files: ReadonlyMap<string, ListedFile>): FileReader[] {
  const logs = new Set(
    readings.filter(({ isRotated, filename }) => isRotated || filename.endsWith(".log")).map(({ origin }) => origin),
  );
  // A pattern also finds rotated files that were never seen under their original names.
  const hasRotatedName = (filename: string): boolean => {
    // winston-daily-rotate-file continues app.log in app.log.1, so that file is the newer one.
    const first = files.get(stripRotationSuffix(filename));
    if (first !== undefined && first.size > 0 && first.modifiedMs < (files.get(filename)?.modifiedMs ?? 0))
      return false;
    const isOriginal = (name: string): boolean =>
      logs.has(name) || (filename.startsWith(name) && (name.endsWith(".log") || files.has(name)));
    return possibleOriginalNames(filename).some(isOriginal);
  };
  const byId = Map.groupBy(files.values(), ({ id }) => id);
  const keyed = readings.map((reading) => {
    const { filename, isRotated, isMissing } = reading;
    const ageMs = isRotated || hasRotatedName(filename) ? files.get(filename)?.modifiedMs : Number.MAX_SAFE_INTEGER;
    // A link such as current.log takes the place of a target with a later name.
    const aliases = reading.id === undefined ? [] : (byId.get(reading.id) ?? []);
    const lastName = aliases.reduce((last, each) => (each.filename > last ? each.filename : last), filename);
    // app.10.log follows app.9.log.
    const name = lastName.replace(/\d+(?=\.log(?:\.\d+)?$)|(?<=\.)\d+(?=\.jsonl$|$)/g, (digits) =>
      digits.padStart(20, "0"),
    );
    return { reading, ageMs: isMissing ? 0 : (ageMs ?? 0), name };
  });
  return keyed.sort((a, b) => a.ageMs - b.ageMs || (a.name < b.name ? -1 : 1)).map(({ reading }) => reading);
}
