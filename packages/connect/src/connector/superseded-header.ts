/** Marks a record that lacks large values because its row was gone when the source queried them. A later record deletes it. */
export const supersededHeaderName = "__samsa.superseded";
