/** A change event as a row, with the changed fields marked. */

import type { RecordLocation } from "../../../../../server/records/find-record.ts";
import type { RowChangeDto, RowFieldDto } from "../../../../../server/records/row-change.ts";
import { useApi } from "../../../reading.ts";

const marks: Readonly<Record<RowChangeDto["operation"], string>> = {
  insert: "mark good",
  update: "mark warn",
  delete: "mark bad",
  truncate: "mark bad",
  snapshot: "mark",
};

function FieldValue({ field: { value, before } }: { readonly field: RowFieldDto }) {
  if (before === undefined) return value;
  return (
    <mark className="changed-field">
      <del>{before}</del> → {value}
    </mark>
  );
}

/** The changed fields come first, because the line may be cut. */
export function RowChangeLine({ change: { operation, fields } }: { readonly change: RowChangeDto }) {
  const ordered = fields.toSorted((a, b) => Number(a.before === undefined) - Number(b.before === undefined));
  return (
    <>
      <span className={marks[operation]}>{operation}</span>
      {ordered.map((field) => (
        <span key={field.name}>
          {" "}
          <span className="quiet">{field.name}:</span> <FieldValue field={field} />
        </span>
      ))}
    </>
  );
}

export function RowChangeDetails({ change, at }: { readonly change: RowChangeDto; readonly at: RecordLocation }) {
  const { data: compared, state } = useApi("compareRow", change.isCompared ? undefined : at, { refreshMs: false });
  const isFetching = !change.isCompared && state === "loading";
  const { operation, fields, isCompared } = compared ?? change;
  return (
    <section className="row-change">
      <h3>
        Row <span className={marks[operation]}>{operation}</span>
      </h3>
      <table>
        <tbody>
          {fields.map((field) => (
            <tr key={field.name}>
              <th scope="row">{field.name}</th>
              <td>
                <FieldValue field={field} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {isCompared && !change.isCompared && (
        <p className="quiet small">
          {operation === "delete" ? "From" : "Compared with"} the previous record of this key.
        </p>
      )}
      {!isCompared && !isFetching && operation === "delete" && (
        <p className="quiet small">Only the key is shown, because other values of a deletion can be placeholders.</p>
      )}
      {!isCompared && !isFetching && operation === "update" && (
        <p className="quiet small">
          The record lacks the old row, so changed fields are not marked. PostgreSQL sends it with REPLICA IDENTITY
          FULL, and MongoDB with pre-images.
        </p>
      )}
    </section>
  );
}
