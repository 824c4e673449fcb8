/** Whether the registry has a schema for a topic's keys or values. Consumers that use it stop at a record without one. */

import { useConsoleInfo } from "../../../parts/cluster-command.tsx";
import { useApi } from "../../../reading.ts";

/** Empty until they are known, and without a registry. */
export function useSubjects(): readonly string[] {
  const hasSchemas = useConsoleInfo().data?.hasSchemas === true;
  return useApi("listSubjects", hasSchemas ? {} : undefined).data ?? [];
}

export function MissingSchemaWarning({ subject }: { readonly subject: string }) {
  return (
    <p className="json-mistake warned" role="status">
      The schema {subject} is not used. Consumers that expect it cannot read such a record.
    </p>
  );
}
