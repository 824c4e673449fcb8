/** Marks a record that lacks large values because its row was gone when the source queried them. A later record deletes it. */
export const supersededHeaderName = "__samsa.superseded";

/** Row sinks do not report the values that such a record lacks. A task reports it if its transforms may keep the row. */
export const hasSupersededHeader = (record: { readonly headers: readonly { readonly key: string }[] }): boolean =>
  record.headers.some(({ key }) => key === supersededHeaderName);
