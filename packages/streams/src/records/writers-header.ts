/**
 * The header that names the applications through which a result has passed, the earliest first. Their tasks work at
 * different speeds, so the order of such records in a partition says nothing about their event times.
 */
import type { HeaderToWrite } from "@samsa/protocol/records";

type Headers = readonly HeaderToWrite[];

const headerName = "samsa.writers";
/** The names are committed with each offset, whose metadata is limited. The latest writers are kept. */
const writersLengthMax = 600;
const namesPattern = /^[\w.-]{1,249}(?:,[\w.-]{1,249})*$/;

/** Returns the names with commas between them, or undefined if the record has no valid header. */
export function writersOf(headers: Headers): string | undefined {
  const value = headers.findLast(isWritersHeader)?.value;
  if (value == null) return undefined;
  if (typeof value !== "string" && last.bytes.equals(value)) return last.writers;
  const bytes = Buffer.from(value);
  const text = bytes.toString();
  last = { bytes, writers: text.length <= writersLengthMax && namesPattern.test(text) ? text : undefined };
  return last.writers;
}

/** Nearly every record has the header of the record before it. */
let last: { readonly bytes: Buffer; readonly writers: string | undefined } = { bytes: Buffer.of(), writers: undefined };

/** Returns the names of both lists, each name once. */
export function joinWriters(earlier: string | undefined, later: string): string {
  if (earlier === undefined || earlier === later) return later;
  const [before, added] = [earlier.split(","), later.split(",")];
  if (added.every((name) => before.includes(name))) return earlier;
  const names = [...before.filter((name) => !added.includes(name)), ...added];
  while (names.join().length > writersLengthMax) names.shift();
  return names.join();
}

/** Adds one application to the header of its results. */
export class WritersHeader {
  readonly #applicationId: string;
  #earlier: string | undefined;
  #headers: Headers;

  constructor(applicationId: string) {
    this.#applicationId = applicationId;
    this.#headers = [{ key: headerName, value: Buffer.from(applicationId) }];
  }

  /** `earlier` are the writers of the application's input. */
  addTo(headers: Headers, earlier: string | undefined): Headers {
    if (earlier !== this.#earlier) {
      this.#earlier = earlier;
      this.#headers = [{ key: headerName, value: Buffer.from(joinWriters(earlier, this.#applicationId)) }];
    }
    return headers.length === 0
      ? this.#headers
      : [...headers.filter((each) => !isWritersHeader(each)), ...this.#headers];
  }
}

function isWritersHeader({ key }: HeaderToWrite): boolean {
  return key === headerName;
}
