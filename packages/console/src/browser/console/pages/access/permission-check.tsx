/** The question whether a user may do something, with the ACL that decides. The question is part of the URL. */

import type { ApiInput, ApiResult } from "../../api.ts";
import { ClusterCommandSnippet } from "../../parts/cluster-command.tsx";
import { LabelledField } from "../../parts/labelled.tsx";
import { ReadingNotice } from "../../parts/notices.tsx";
import { useSearchParams } from "../../parts/search-params.ts";
import { useApi } from "../../reading.ts";
import {
  type AclOperation,
  type AclResourceType,
  aclOperationArgument,
  aclOperations,
  clusterResourceName,
  formatAcl,
  formatOperationOnResource,
  principalToUserName,
  resourceTypeLabels,
  userNameToPrincipal,
} from "./format-acl.ts";
import { type AclForm, emptyAclForm } from "./new-rules.ts";

type AccessRequest = ApiInput<"explainAccess">;
type Explained = ApiResult<"explainAccess">;

interface FormProps {
  /** Opens the form that allows it; undefined if the console may only read. */
  readonly allow: ((form: AclForm) => void) | undefined;
}

const refreshMs = 10_000;

/** A permission for all operations is one for each of them. */
const checkedOperations = aclOperations.filter((each): each is AclOperation => each !== "ALL");

const has = <Key extends string>(object: Readonly<Record<Key, string>>, key: string): key is Key =>
  Object.hasOwn(object, key);

export function PermissionCheckForm({ allow }: FormProps) {
  const [search, changeSearch] = useSearchParams();
  const textOf = (name: string, defaultValue = ""): string => search.get(name) ?? defaultValue;
  const [user, does, on, name] = [textOf("user"), textOf("does", "READ"), textOf("on", "TOPIC"), textOf("name")];
  const operation = checkedOperations.find((each) => each === does) ?? "READ";
  const resourceType: AclResourceType = has(resourceTypeLabels, on) ? on : "TOPIC";
  const resourceName = resourceType === "CLUSTER" ? clusterResourceName : name.trim();
  const requested: AccessRequest = { principal: userNameToPrincipal(user), operation, resourceType, resourceName };
  const isWhole = user.trim() !== "" && resourceName !== "";
  const reading = useApi("explainAccess", isWhole ? requested : undefined, { refreshMs });
  const { data } = reading;
  const field = (key: string) => ({
    className: "field",
    onChange: ({ target }: { readonly target: { readonly value: string } }) =>
      changeSearch((next) => next.set(key, target.value)),
  });
  return (
    <section className="question panel" aria-labelledby="question">
      <h2 id="question">Check permissions</h2>
      <div className="question-fields">
        <LabelledField title="User name">
          <input {...field("user")} value={user} placeholder="alice" autoComplete="off" spellCheck={false} />
        </LabelledField>
        <LabelledField title="Operation">
          <select {...field("does")} value={operation}>
            {checkedOperations.map((each) => (
              <option key={each} value={each}>
                {aclOperationArgument(each)}
              </option>
            ))}
          </select>
        </LabelledField>
        <LabelledField title="Resource type">
          <select {...field("on")} value={resourceType}>
            {Object.entries(resourceTypeLabels).map(([each, words]) => (
              <option key={each} value={each}>
                {words}
              </option>
            ))}
          </select>
        </LabelledField>
        {resourceType !== "CLUSTER" && (
          <LabelledField title="Resource name">
            <input {...field("name")} value={name} placeholder="orders" autoComplete="off" spellCheck={false} />
          </LabelledField>
        )}
      </div>
      {isWhole && <ReadingNotice of={reading} what="the answer" />}
      {data !== undefined && (
        <Decision requested={requested} explained={data} allow={allow && (() => allow(formFor(requested)))} />
      )}
    </section>
  );
}

/** Consuming and producing take more than one ACL. */
function formFor({ principal, operation, resourceType, resourceName: name }: AccessRequest): AclForm {
  const userName = principalToUserName(principal);
  // "everybody", or a name with a colon, would be read as another principal.
  const user = userNameToPrincipal(userName) === principal ? userName : principal;
  const form = { ...emptyAclForm, user, name, operation, resourceType };
  const isOfRecords = resourceType === "TOPIC" && (operation === "READ" || operation === "WRITE");
  return { ...form, task: !isOfRecords ? "other" : operation === "READ" ? "consume" : "produce" };
}

interface DecisionProps {
  readonly requested: AccessRequest;
  readonly explained: Explained;
  readonly allow: (() => void) | undefined;
}

function Decision({ requested, explained, allow }: DecisionProps) {
  const { isAllowed, because, rule, elsewhere, mayBeSuperUser } = explained;
  const { principal, operation, resourceType, resourceName } = requested;
  const response = isAllowed === null ? "That depends" : isAllowed ? "Yes" : "No";
  const reason = {
    "super-user": "The user is in the brokers' super.users, so no ACL applies.",
    rule: "This ACL decides:",
    "no-rule-allows": "No ACL allows it.",
    "no-rule": "There is no ACL for it.",
    "no-authorizer": "The cluster has no authorizer, so all operations are allowed.",
  }[because];
  const resource =
    resourceType === "CLUSTER" ? "cluster" : `${resourceType.toLowerCase().replaceAll("_", "-")}:${resourceName}`;
  return (
    <div className="decision" role="status">
      <p>
        <strong className={isAllowed === true ? "yes" : "no"}>{response}</strong>: {principalToUserName(principal)}{" "}
        {isAllowed === false ? "may not" : "may"} {formatOperationOnResource(operation, requested)}. {reason}
        {isAllowed !== true &&
          mayBeSuperUser &&
          " That holds unless the user is in super.users, which this cluster does not reveal."}
        {isAllowed === null && " If the brokers' allow.everyone.if.no.acl.found is true, it is allowed."}
      </p>
      {rule !== null && <p className="rule">{formatAcl(rule)}</p>}
      {elsewhere.map(({ host, isAllowed: isAllowedThere, rule: other }) => (
        <p key={host}>
          From {host}, {principalToUserName(principal)} {isAllowedThere === true ? "may" : "may not"}
          {other !== null && <>: {formatAcl(other)}</>}.
        </p>
      ))}
      {isAllowed !== true && rule === null && allow !== undefined && (
        <button type="button" className="button" onClick={allow}>
          Allow it
        </button>
      )}
      <ClusterCommandSnippet words={["acls", "explain", principal, aclOperationArgument(operation), resource]} />
    </div>
  );
}
