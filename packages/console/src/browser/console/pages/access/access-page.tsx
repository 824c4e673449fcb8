/** Users and permissions: who may do what, the users with a SCRAM password, and all ACLs. */
import { useQuery } from "@tanstack/react-query";
import { useState } from "react";
import { callApi } from "../../api.ts";
import { useMayChange } from "../../parts/change-dialog.tsx";
import { Heading } from "../../parts/heading.tsx";
import { ErrorNotice } from "../../parts/notices.tsx";
import "./access.css";
import { AddRules } from "./add-rules.tsx";
import { emptyForm, type RuleForm } from "./new-rules.ts";
import { PermissionCheck } from "./permission-check.tsx";
import { Rules } from "./rules.tsx";
import { Users } from "./users.tsx";

export function AccessPage() {
  const rules = useQuery({ queryKey: ["rules"], queryFn: () => callApi("listRules", {}) });
  const [added, setAdded] = useState<RuleForm>();
  const mayChange = useMayChange();
  return (
    <>
      <Heading title="Users and permissions" about="Who can log in, and what the cluster's ACLs allow them.">
        {mayChange && rules.data && (
          <button type="button" className="button main" onClick={() => setAdded(emptyForm)}>
            Add ACLs
          </button>
        )}
      </Heading>
      {rules.error !== null ? (
        // Users and questions take the same permission.
        <ErrorNotice error={rules.error} />
      ) : (
        <>
          <PermissionCheck allow={mayChange ? setAdded : undefined} />
          <Users rules={rules.data ?? []} />
          <Rules rules={rules.data} />
        </>
      )}
      {added !== undefined && <AddRules form={added} close={() => setAdded(undefined)} />}
    </>
  );
}
