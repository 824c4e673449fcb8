/** Users and permissions: who may do what, the users with a SCRAM password, and all ACLs. */

import { useState } from "react";
import { useCanModifyCluster } from "../../parts/change-dialog.tsx";
import { PageHeading } from "../../parts/heading.tsx";
import { ErrorNotice, ReadingNotice } from "../../parts/notices.tsx";
import { useApi } from "../../reading.ts";
import "./access.css";
import { AddAclsForm } from "./add-rules.tsx";
import { type AclForm, emptyAclForm } from "./new-rules.ts";
import { PermissionCheckForm } from "./permission-check.tsx";
import { AclsSection } from "./rules.tsx";
import { UsersSection } from "./users.tsx";

const refreshMs = 10_000;

export function AccessPage() {
  const rules = useApi("listRules", {}, { refreshMs });
  const [added, setAdded] = useState<AclForm>();
  const mayChange = useCanModifyCluster();
  return (
    <>
      <PageHeading title="Users and permissions" about="Who can log in, and what the cluster's ACLs allow them.">
        {mayChange && rules.data && (
          <button type="button" className="button main" onClick={() => setAdded(emptyAclForm)}>
            Add ACLs
          </button>
        )}
      </PageHeading>
      {rules.state === "unknown" ? (
        // Users and questions take the same permission.
        <ErrorNotice error={rules.error} />
      ) : (
        <>
          {rules.state === "outdated" && <ReadingNotice of={rules} what="the ACLs" />}
          <PermissionCheckForm allow={mayChange ? setAdded : undefined} />
          <UsersSection rules={rules.data ?? []} />
          <AclsSection rules={rules.data} />
        </>
      )}
      {added !== undefined && <AddAclsForm form={added} close={() => setAdded(undefined)} />}
    </>
  );
}
