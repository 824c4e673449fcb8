/**
 * The search field: a text, a key, or conditions such as `total > 100 and city = Oslo`. Conditions are recognised by
 * themselves, and an error in them is shown at its position.
 */
import { type FormEvent, type KeyboardEvent, type RefObject, useState } from "react";
// biome-ignore lint/style/noRestrictedImports: the syntax is checked when the form is submitted
import { type ApiResult, readApi } from "../../../api.ts";
import { looksLikeFieldFilter, type RecordSearch, type RecordSearchKind, searchKindLabels } from "./search-query.ts";

interface SearchFormProps {
  readonly search: RecordSearch | undefined;
  readonly input: RefObject<HTMLInputElement | null>;
  readonly find: (search: RecordSearch | undefined) => void;
  /** Moves the focus to the list. */
  readonly goToList: () => void;
}

type FilterSyntaxError = NonNullable<ApiResult<"checkFilter">>;

export function SearchForm({ search, input, find, goToList }: SearchFormProps) {
  const [written, setText] = useState(search?.text ?? "");
  const [kind, setKind] = useState<RecordSearchKind>();
  const [validationError, setValidationError] = useState<FilterSyntaxError>();
  const [shown, setShown] = useState(search);
  // Another search came from elsewhere, such as a key in a record. The field keeps its focus.
  if (search !== shown) {
    setShown(search);
    setText(search?.text ?? "");
    setKind(undefined);
  }
  const run = async (chosen: RecordSearchKind | undefined): Promise<void> => {
    // What was copied often ends with a space.
    const text = written.trim();
    setText(text);
    setValidationError(undefined);
    const guessed = chosen ?? (looksLikeFieldFilter(text) ? "fields" : search?.kind === "key" ? "key" : "text");
    // Another search for the same text stays what it was.
    const next = { text, kind: chosen === undefined && search?.text === text ? search.kind : guessed };
    // If the server does not respond, the search says so, and waits for it.
    const found =
      next.kind === "fields" && text !== "" ? await readApi("checkFilter", { filter: text }).catch(() => null) : null;
    if (found === null) return find(text === "" ? undefined : next);
    setValidationError(found);
    input.current?.focus();
    input.current?.setSelectionRange(found.start, found.end);
  };
  const steer = (event: KeyboardEvent): void => {
    if (event.key === "Escape") {
      setText("");
      setValidationError(undefined);
      find(undefined);
    } else if (event.key === "ArrowDown") {
      event.preventDefault();
      goToList();
    }
  };
  return (
    <search className="search-form">
      <form
        onSubmit={(event: FormEvent) => {
          event.preventDefault();
          void run(kind);
        }}
      >
        <select
          className="field"
          aria-label="Where to search"
          value={kind ?? search?.kind ?? "text"}
          onChange={({ currentTarget }) => {
            const chosen = currentTarget.value as RecordSearchKind;
            setKind(chosen);
            if (written !== "") void run(chosen);
          }}
        >
          {(Object.keys(searchKindLabels) as RecordSearchKind[]).map((each) => (
            <option key={each} value={each}>
              {searchKindLabels[each]}
            </option>
          ))}
        </select>
        <input
          ref={input}
          className="field"
          type="search"
          maxLength={1000}
          placeholder="Search: ORD-12345, or total > 100 and city = Oslo"
          aria-label="Search keys, values and headers"
          aria-keyshortcuts="/"
          aria-invalid={validationError !== undefined}
          value={written}
          onChange={({ currentTarget }) => setText(currentTarget.value)}
          onKeyDown={steer}
        />
      </form>
      {validationError !== undefined && <FilterErrorNotice text={written} error={validationError} />}
    </search>
  );
}

function FilterErrorNotice({
  text,
  error: { start, end, message },
}: {
  readonly text: string;
  readonly error: FilterSyntaxError;
}) {
  return (
    <p className="search-mistake" role="alert">
      <code>
        {text.slice(0, start)}
        <mark>{text.slice(start, end) || "…"}</mark>
        {text.slice(end)}
      </code>{" "}
      {message.charAt(0).toUpperCase()}
      {message.slice(1)}
    </p>
  );
}
